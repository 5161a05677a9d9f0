// Tests whether a target works in deterministic mode, by running a short plan twice. Main thread only.

#pragma once

#include <string>

#include "harness/study/target/check_target.h"

namespace ordeal::harness {

std::string check_determinism(const TargetCheck& check);  // a sentence for the user

}  // namespace ordeal::harness
