// What the kinds of faults that strike nodes have in common. Pure; any thread.

#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "nemesis/plan/description.h"
#include "nemesis/plan/draw.h"
#include "nemesis/plan/range.h"
#include "nemesis/plan/selector.h"

namespace ordeal::nemesis {

inline constexpr About struck_nodes{.name = "targets",
                                    .in_schedule = "target",
                                    .noun = "target",
                                    .example = "[one, leader, [n1, n3]]",
                                    .help = "Nodes to affect"};

// For faults that may strike one program of a node instead of all its processes. The target's file names the programs.
inline constexpr About struck_programs{
    .name = "programs",
    .in_schedule = "program",
    .noun = "program",
    .example = "[server, sentinel]",
    .help = "Affect one of these programs instead of the whole node: names from the target file, or [any]"};
inline constexpr std::string_view any_program = "any";  // in a plan: each of those that the target names

// So that a name needs no quotes in any file.
inline bool is_program_name(std::string_view text) {
  constexpr std::string_view letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  return text.find_first_of(letters) == 0 &&
         text.find_first_not_of(std::string(letters) + "0123456789-_") == std::string_view::npos;
}

inline std::vector<Demand> demands_of_programs(const std::vector<std::string>& programs, std::string whose) {
  if (programs.empty()) return {};
  return {{Ability::programs, std::move(whose)}};
}

// Replaces one long kill or pause by several short ones, within the time that the long one would have lasted.
struct Repeat {
  int times = 1;  // the maximum
  DurationRange down, up;
  bool operator==(const Repeat&) const = default;

  // How a swarm varies it.
  void vary(Draw& draw) {
    if (draw.below(4) == 0) times = draw.between(2, 12);
  }
};
inline constexpr About repeated{.name = "repeat", .most = 1000};

}  // namespace ordeal::nemesis
