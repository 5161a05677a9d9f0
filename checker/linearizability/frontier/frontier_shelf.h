// The configurations of a frontier, and sets of them.  Pure; one thread a set.

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "checker/linearizability/frontier/open_operations.h"

namespace ordeal::checker {

// `Words` (0, 1, 4 or 16) words hold the counts of used optional operations, as bit fields.
template <std::size_t Words>
struct FrontierConfiguration {
  std::uint64_t linearized = 0;  // one bit for each open operation, at its slot
  std::uint64_t hideable = 0;
  StateId state = 0;
  std::uint32_t duties = 0;  // within a block: what the next step must do
  [[no_unique_address]] std::array<std::uint64_t, Words> used = {};

  bool operator==(const FrontierConfiguration&) const = default;
  std::uint64_t used_of(const Outline::Class& k) const {
    if constexpr (Words == 0) {
      return 0;
    } else {
      return used[k.word] >> k.shift & k.mask;
    }
  }
};

// Rule 8 of frontier.cc. Counts are compared a word at a time: a field of y with its free bit set, minus that of x,
// keeps the free bit exactly if x's field is not larger. (Always inlined: a walk does this more than anything else, and
// mostly the answer is no at once.)
template <std::size_t Words>
[[gnu::always_inline]] inline bool covers(const FrontierConfiguration<Words>& x, const FrontierConfiguration<Words>& y,
                                          const OpenOperations& open) {
  if (x.state != y.state || (x.duties & ~y.duties) != 0) return false;
  const std::uint64_t more_in_x = x.linearized & ~y.linearized, more_in_y = y.linearized & ~x.linearized;
  if ((more_in_x & ~open.observers()) != 0 || (more_in_y & (open.observers() | open.cas())) != 0) return false;
  if (((more_in_y | y.hideable) & ~x.hideable) != 0) return false;
  if constexpr (Words > 0) {
    const Outline& outline = open.outline();
    for (std::size_t i = 0; i < outline.words; ++i) {
      if ((((y.used[i] | outline.guards[i]) - x.used[i]) & outline.guards[i]) != outline.guards[i]) return false;
    }
  }
  return true;
}

// A set of configurations of which none covers another; in the order of their arrival.
template <std::size_t Words>
class Shelf {
 public:
  using Configuration = FrontierConfiguration<Words>;

  std::vector<Configuration> items;  // only the first `size` are valid; the memory of the others is kept for reuse
  std::size_t size = 0;

  void clear() {
    size = 0;
    next_.clear();
  }
  // Must be called after changing items or their order, with the number that is left.
  void changed(std::size_t left) {
    size = left;
    next_.clear();
  }
  // Adds it without comparing it with the others.
  void append(const Configuration& c) {
    if (size == items.size()) items.resize(size < 16 ? 32 : 2 * size);
    items[size++] = c;
  }
  // False: one in the set covers it. Not every covered one is noticed: if there are many, only some are compared.
  bool add(const Configuration& c, const OpenOperations& open);
  std::size_t bytes() const {
    return items.capacity() * sizeof(Configuration) + 4 * (heads_.capacity() + next_.capacity() + twins_.capacity());
  }

 private:
  std::size_t bucket(const Configuration& c, const OpenOperations& open) const;
  std::size_t hash(const Configuration& c, const OpenOperations& open) const;
  bool is_there(const Configuration& c, const OpenOperations& open) const;
  void link(std::uint32_t item, const OpenOperations& open);

  // Hash tables, used once there are many:
  std::vector<std::uint32_t> heads_, next_;  // chains of those that may cover each other
  std::vector<std::uint32_t> twins_;         // chains of equal ones
};

}  // namespace ordeal::checker
