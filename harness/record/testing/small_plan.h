// For tests: a plan of three nodes that are killed now and then.

#pragma once

#include "harness/spec/plan/plan.h"

namespace ordeal::harness {

inline Plan plan_of_three() {
  Plan plan;
  plan.name = "test";
  plan.nodes = 3;
  plan.nemesis.faults.push_back({.what = nemesis::KillSpec{}, .lasting = {}});
  return plan;
}

}  // namespace ordeal::harness
