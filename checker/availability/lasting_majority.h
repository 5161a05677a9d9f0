// Since when has some majority of the voters been whole, that is, all of it running and each node hearing each other?
// Pure; any thread.
//
// The idea: a minority of the voters may be left out. Leave out what was struck last, then what was struck before that,
// and so on. The first thing that can no longer be left out tells since when the remaining nodes have been whole.
//
//   five voters, so that two may be left out     n2 paused now, n1 back since 12, link n3-n4 back since 9
//     n2 is left out, n1 is left out             {n3, n4, n5} has been whole since 9
//     (n3 instead of n1 leaves {n1, n4, n5}, whole since 12 only)
//
// For a struck link either end may be left out, so both are tried. With many nodes that takes too long; then only the
// end with more struck links is left out. That may miss an older majority, but never invents one.

#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace ordeal::checker {

using Epoch = std::uint32_t;  // a moment; larger is later
inline constexpr Epoch not_now = std::numeric_limits<Epoch>::max();

// Since when each node and link has been whole; not_now: it is struck. What is not listed has been whole since epoch 0.
struct Wholeness {
  std::map<std::size_t, Epoch> nodes;
  std::map<std::pair<std::size_t, std::size_t>, Epoch> links;  // in both directions; the smaller number first
};

struct LastingMajority {
  Epoch since = 0;
  std::vector<std::size_t> nodes;  // the members; at least a majority
  bool operator==(const LastingMajority&) const = default;
};

constexpr std::size_t majority_size(std::size_t voters) {
  return voters / 2 + 1;
}

// The majority that has been whole for longest; nullopt: none is whole now.
std::optional<LastingMajority> lasting_majority(const Wholeness& whole, const std::vector<std::size_t>& voters);

}  // namespace ordeal::checker
