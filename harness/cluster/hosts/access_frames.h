// Carries captured values between the harness and the agents. Pure; any thread.

#pragma once

#include "harness/cluster/hosts/frames.h"
#include "harness/cluster/nodes/cluster_access.h"

namespace ordeal::harness {

// `direction` is "do" towards an agent, and "event" towards the harness.
inline boost::json::object captured_fields(const char* direction, const CapturedValue& value) {
  return {{direction, "captured"},
          {"node", value.node},
          {"name", value.name},
          {"value", value.value},
          {"secret", value.secret ? 1 : 0}};
}

inline CapturedValue captured_in(const Frame& frame) {
  return {frame.text("node"), frame.text("name"), frame.text("value"), frame.number("secret") > 0};
}

}  // namespace ordeal::harness
