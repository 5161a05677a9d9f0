// The operations of one search, arranged along their returns.  Pure; any thread, once built.
//
// Drops operations that provably cannot help, and gives every open one a slot, so that a configuration is a few bits.

#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "checker/linearizability/problem/problem.h"

namespace ordeal::checker {

struct Timeline {
  // The return of a required operation, with the operations that are open then (itself included).
  struct Return {
    std::uint32_t position = 0;
    std::uint32_t operation = 0;
    std::uint32_t open_begin = 0, open_end = 0;  // into `open`
  };

  // What the rules ask about a state. The numbers are positions of events. 0 stands for never: an operation that was
  // called at position 0 is open at every return that matters to it, and is found there.
  struct StateFacts {
    std::uint32_t last_needed_call = 0;          // the last call of a required operation that needs it
    std::uint32_t last_made_call = 0;            // the last call of a required operation that makes it
    std::vector<std::uint32_t> optional_makers;  // as indices into `optional`
    std::vector<std::uint32_t> optional_needers;
  };

  std::vector<PreparedOperation> operations;  // those that are left, required and optional
  std::vector<std::uint32_t> given;           // for each: its index in the problem
  std::vector<std::uint32_t> slots;           // for each required one
  // Indices into `operations`; equal ones stand together, in the order of their calls.
  std::vector<std::uint32_t> optional;
  // Into `optional`: where each class of equal ones begins, and at last the end.
  std::vector<std::uint32_t> class_begin;
  std::vector<Return> returns;
  std::vector<std::uint32_t> open;
  std::vector<StateFacts> facts;  // for each state; unused if an operation transforms
  std::uint32_t slot_count = 0;
  std::uint32_t last_forbidding_return = 0;  // the last return of a failed cas that observes the state
  bool transforms = false;                   // some operation's result depends on the state
  StateId initial = 0;
  bool too_large = false;  // `open` exceeded its bound, and the rest is incomplete

  std::span<const std::uint32_t> open_at(const Return& at) const {
    return std::span(open).subspan(at.open_begin, at.open_end - at.open_begin);
  }
  std::size_t bytes() const;
};

struct LayoutOptions {
  bool merge_states = true;  // replace states that no operation asks about by a single one
  std::size_t memory_limit = std::numeric_limits<std::size_t>::max();
};

Timeline lay_out(const Problem& problem, const LayoutOptions& options = {});

}  // namespace ordeal::checker
