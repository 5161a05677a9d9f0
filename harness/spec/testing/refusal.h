// For tests: how a configuration is refused.

#pragma once

#include <functional>
#include <string>

#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {

// The message of the ConfigError that `read` throws; "accepted" if it throws none.
inline std::string refusal_by(const std::function<void()>& read) {
  try {
    read();
    return "accepted";
  } catch (const ConfigError& error) {
    return error.what();
  }
}

}  // namespace ordeal::harness
