// The scripts of a sweep: one short script, run again and again with a disturbance at another point. Pure; any thread.
//
//   kill: {as: f1, nodes: F}                                                 the prepared state: F falls behind
//   bulk: {at: L, writes: 90}
//   power-failure: {as: f2, nodes: F, when: {file-operation: rename snap}}   the disturbance
//   heal: f1                                                                 the activity, which may end in any way
//   cut: {as: c3, between: L, and: [F, G]}                                   the proof: F votes, leads and restarts
//   heal: f2

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/spec/generate/disturbance.h"

namespace ordeal::harness::generate {

struct SweptScript {
  std::string name;
  script::Script script;
  std::size_t first_step = 0;  // of the activity, which lasts to the end of the script
  script::Names voters{};      // bound before that step: the leader first, and absent nodes last
  std::string subject{};       // the node whose state was prepared, if any
};

// One for each prepared state and activity that the target supports.
std::vector<SweptScript> short_scripts(std::uint64_t seed, const Capabilities& capabilities);

// For crash images: fewer scripts, which may write much more. Those that change the most kinds of files come first.
std::vector<SweptScript> image_scripts(std::uint64_t seed, const Capabilities& capabilities);

// The activity is everything after the first election.
SweptScript as_swept(script::Script script);

// The points of each later disturbance count from the point of the one before. There must be at least one.
script::Script disturbed(const SweptScript& swept, const std::vector<Disturbance>& disturbances,
                         const Capabilities& capabilities);

}  // namespace ordeal::harness::generate
