// Reconstructs the linearization that a path through the depth-first search stands for.  Not thread-safe.

#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace ordeal::checker {

// Must be told every step of the path. A hidden operation (rule 3 of depth_first.cc) is placed after the steps that had
// been taken when it became hideable: directly before the one that overwrites it, or after the one that wrote the same.
class Placement {
 public:
  explicit Placement(std::size_t slots) : hideable_since_(slots) {}

  void place(std::uint32_t operation) { in_the_open_.push_back(operation); }
  void may_hide(std::uint32_t slot) { hideable_since_[slot] = in_the_open_.size(); }
  void hide(std::uint32_t slot, std::uint32_t operation) { hidden_.emplace_back(hideable_since_[slot], operation); }

  std::vector<std::uint32_t> order() {
    std::sort(hidden_.begin(), hidden_.end());
    std::vector<std::uint32_t> order;
    auto next = hidden_.begin();
    for (std::size_t taken = 0; taken <= in_the_open_.size(); ++taken) {
      for (; next != hidden_.end() && next->first == taken; ++next) order.push_back(next->second);
      if (taken < in_the_open_.size()) order.push_back(in_the_open_[taken]);
    }
    return order;
  }

 private:
  std::vector<std::size_t> hideable_since_;  // for each slot: how many operations had been placed by then
  std::vector<std::uint32_t> in_the_open_;
  std::vector<std::pair<std::size_t, std::uint32_t>> hidden_;
};

}  // namespace ordeal::checker
