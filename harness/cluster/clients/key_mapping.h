// Maps the keys of workloads to keys that the target accepts. Two keys never get the same result. Any thread.
//
//   key      alphanumeric   integer
//   7        7              7
//   3.172    3z2e172        1000000000, 1000000001, ... in the order of first use in this process

#pragma once

#include <string>

#include "harness/spec/target/client_templates.h"

namespace ordeal::harness {

std::string mapped_key(const std::string& key, KeyFormat format);

}  // namespace ordeal::harness
