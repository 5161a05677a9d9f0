// A fact about a failure that tells one kind of bug from another. Plain values; any thread.

#pragma once

#include <string>

#include "harness/record/results/run_failure.h"

namespace ordeal::harness {

struct SeenCircumstance {
  Circumstance circumstance{};
  std::string sentence{};  // what was seen; empty: the report has it already
};

}  // namespace ordeal::harness
