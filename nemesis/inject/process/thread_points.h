// Presents each turn of a simulated node's thread as a point (point.h). Any thread of a simulation.

#pragma once

#include <thread>

#include "nemesis/inject/point.h"

namespace ordeal::nemesis {

// Calls the listener from the returned thread, until that is stopped.
std::jthread watch_thread_points(PointListener listener);

}  // namespace ordeal::nemesis
