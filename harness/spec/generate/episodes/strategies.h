// The parts of strategies that other strategies use. random_script.h declares their whole scripts. Pure; one thread.

#pragma once

#include "harness/spec/generate/model/cluster_model.h"

namespace ordeal::harness::generate {

// grammar.cc
script::Script grammar_script(std::uint64_t seed, std::uint64_t turn, const Capabilities& capabilities);
void random_episode(ClusterModel& model, bool is_first);  // the caller verifies the recovery
void episode(ClusterModel& model, Activity first);        // the caller verifies the recovery
void fall_behind(ClusterModel& model, Activity recovery);
void diverge(ClusterModel& model, Activity recovery);
void perform(ClusterModel& model, Activity activity);

// themes.cc
std::ptrdiff_t count_themes(const Capabilities& capabilities);  // that the target supports
// Returns nullopt if the target supports no theme.
std::optional<script::Script> theme_at(std::uint64_t seed, std::uint64_t turn, const Capabilities& capabilities);

// alternating_majorities.cc
void alternating_majorities(ClusterModel& model);

}  // namespace ordeal::harness::generate
