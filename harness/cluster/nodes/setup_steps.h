// Decides when the steps of a target's `setup` run. Pure; any thread.

#pragma once

#include <span>

#include "harness/spec/target/probe_spec.h"

namespace ordeal::harness {

// The steps up to the last each-start step. The first-ready steps among them cannot wait for readiness, which follows
// the each-start steps: a vault must be initialized before it is unsealed, and unsealed before it is ready.
inline std::span<const SetupStep> steps_before_readiness(std::span<const SetupStep> steps) {
  while (!steps.empty() && steps.back().when != SetupStep::When::each_start) steps = steps.first(steps.size() - 1);
  return steps;
}

}  // namespace ordeal::harness
