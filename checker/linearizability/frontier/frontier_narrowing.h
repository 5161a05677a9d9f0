// Narrows a frontier that became too wide: keeps the best configurations, or merges several into one.  Pure.

#pragma once

#include <cstddef>

#include "checker/linearizability/frontier/frontier_shelf.h"

namespace ordeal::checker {

// Low is good: few optional operations were used, and few choices were forced.
template <std::size_t Words>
int score(const FrontierConfiguration<Words>& c, const OpenOperations& open);

// Keeps the `width` best ones in their order. There must be more than `width`.
template <std::size_t Words>
void keep_the_best(Shelf<Words>& shelf, std::size_t width, const OpenOperations& open);

// Rule 9 of frontier.cc, for the configurations from `first` on. There must be more than `width` of them.
template <std::size_t Words>
void merge(Shelf<Words>& shelf, std::size_t first, std::size_t width, const OpenOperations& open);

}  // namespace ordeal::checker
