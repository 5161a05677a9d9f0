// A plan with everything that a run of it needs. Anything that makes the plan impossible for its target is found here,
// before a run starts. Any thread.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/batch/import/calibrator.h"
#include "harness/config/plan.h"
#include "harness/config/target.h"

namespace ordeal::harness {

struct FittedPlan {
  Plan plan{};      // with its seed, and with the choices of a swarm drawn from it
  Target target{};  // as its file defines it
  std::string target_yaml{};
  std::filesystem::path binary{};  // the nodes' program
  std::string calibration{};       // the value of --calibration that repeats the run
  Plan open_plan{};                // before the seed has made its choices
};

// `seed` takes precedence over the plan's; if there is neither, one is drawn. `binary` replaces the target's program,
// unless it is empty. Only a plan that leaves its faults or workload open makes the calibrator measure. Throws
// ConfigError.
FittedPlan fitted_plan(const std::filesystem::path& file, const std::vector<std::string>& overrides,
                       std::optional<std::uint64_t> seed, const std::string& binary, Calibrator* calibrator = nullptr);

std::uint64_t drawn_seed();

}  // namespace ordeal::harness
