// The kinds of YAML files that users write. Any thread.

#pragma once

#include "harness/campaign/campaign.h"
#include "harness/campaign/summary/known_failures.h"
#include "harness/spec/script/scenario.h"

namespace ordeal::harness {

struct FileKind {
  std::string_view name;
  const Shape& (*shape)();
};

inline constexpr FileKind file_kinds[] = {{"plan", plan_shape},
                                          {"target", target_shape},
                                          {"scenario", script::scenario_shape},
                                          {"campaign", campaign_shape},
                                          {"known-failures", known_failures_shape}};

}  // namespace ordeal::harness
