// What is known of a register's history once its operations are grouped by the value that they wrote or saw: a stage
// for each write, and blocks of stages that stand together. zones.cc explains both.  Plain values; any thread.

#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "checker/linearizability/problem/budget.h"
#include "checker/linearizability/problem/problem.h"

namespace ordeal::checker::zones {

// A position plus one, so that there is a moment before all of them.
using Moment = std::uint32_t;
inline constexpr Moment before_all = 0;
inline constexpr Moment never = std::numeric_limits<Moment>::max();

using StageId = std::uint32_t;
inline constexpr StageId no_stage = std::numeric_limits<StageId>::max();
inline constexpr StageId several = no_stage - 1;  // instead of a stage: several operations make this state
inline constexpr std::uint32_t nobody = std::numeric_limits<std::uint32_t>::max();

struct Stage {
  std::uint32_t writer = nobody;  // nobody: it is the initial value
  Moment first_return = never;
  Moment last_call = before_all;
  StageId next = no_stage;  // the stage whose writer is a cas from this value
  bool seen = false;        // it must be part of every linearization
  bool follows = false;     // its writer is a cas
};

struct Block {
  StageId first = no_stage;
  Moment first_return = never;
  Moment last_call = before_all;
};

// When the operations happened, as far as the events before `cut` tell.
struct Times {
  std::span<const PreparedOperation> operations;
  std::uint32_t cut;

  Moment called(std::uint32_t i) const { return operations[i].called + 1; }
  Moment returned(std::uint32_t i) const {
    const std::uint32_t position = operations[i].returned;
    return position >= cut || position == PreparedOperation::forever ? never : position + 1;
  }
  bool optional(std::uint32_t i) const { return returned(i) == never; }
};

// Thrown within a judgement to end it without an answer.
struct NotApplicable {
  std::string_view reason;
  Budget::Exceeded exceeded = Budget::Exceeded::nothing;
};
inline void spend(Budget& budget, std::size_t bytes) {
  const Budget::Exceeded exceeded = budget.spend(bytes);
  if (exceeded != Budget::Exceeded::nothing)
    throw NotApplicable{.reason = "the budget was exhausted", .exceeded = exceeded};
}

// Two blocks that must precede each other; nullopt: there are none, so the blocks have an order. zones.cc explains how
// it finds them. Sorts the blocks, of which there must be one, by their first return.
std::optional<std::pair<Block, Block>> find_contradiction(std::vector<Block>& blocks);

}  // namespace ordeal::checker::zones
