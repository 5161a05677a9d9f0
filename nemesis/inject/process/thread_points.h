// Presents each turn of a simulated node's thread as a point (point.h). Any thread of a simulation.

#pragma once

#include <string>
#include <string_view>
#include <thread>

#include "nemesis/inject/point.h"

namespace ordeal::nemesis {

// A log line identifies a place in the server's code, usually between a decision and its effect. Words with digits are
// left out, because they differ between runs: "12:00:01 n2 won term 7" becomes "prints won term".
std::string name_of_output(std::string_view output);
inline bool is_output(std::string_view name) {
  return name.starts_with("prints");
}

// Calls the listener from the returned thread, until that is stopped.
std::jthread watch_thread_points(PointListener listener);

}  // namespace ordeal::nemesis
