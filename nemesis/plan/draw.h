// Random draws that give the same results with every standard library. Pure; one thread at a time.
//
// The standard fixes the sequence of std::mt19937_64, but not that of std::uniform_int_distribution and std::shuffle.
// So a draw takes 64 bits from the engine, multiplies them by the bound, and keeps the upper half of the 128-bit
// product: below(6) of 0x8000000000000000 is 3. The bias is below bound / 2^64, too small to matter.

#pragma once

#include <algorithm>
#include <cassert>
#include <chrono>
#include <cstdint>
#include <random>
#include <utility>
#include <vector>

namespace ordeal::nemesis {

class Draw {
 public:
  explicit Draw(std::uint64_t seed) : engine_(seed) {}

  // 0 <= result < bound; `bound` must be at least 1.
  std::uint64_t below(std::uint64_t bound) {
    __extension__ using Wide = unsigned __int128;
    return static_cast<std::uint64_t>((Wide{engine_()} * bound) >> 64);
  }

  // least <= result <= most
  std::chrono::nanoseconds between(std::chrono::nanoseconds least, std::chrono::nanoseconds most) {
    const auto span = static_cast<std::uint64_t>((most - least).count());
    return least + std::chrono::nanoseconds(static_cast<std::int64_t>(below(span + 1)));
  }

  // The same for whole numbers; `least` if `most` is smaller.
  int between(int least, int most) {
    return least + static_cast<int>(below(static_cast<std::uint64_t>(std::max(most - least, 0)) + 1));
  }

  // least <= result <= most. Every doubling of `least` is equally likely, so that 20 ms come as often as 2 s. Draws a
  // doubling and then a number within it, since logarithms differ between libraries.
  std::chrono::nanoseconds spread(std::chrono::nanoseconds least, std::chrono::nanoseconds most) {
    assert(least.count() > 0 && least <= most);
    std::vector<std::chrono::nanoseconds> begins{least};
    while (begins.back() <= most / 2) begins.push_back(begins.back() * 2);
    if (begins.size() > 1 && begins.back() == most) begins.pop_back();  // it would contain nothing but its start
    const std::chrono::nanoseconds begin = begins[below(begins.size())];
    return between(begin, begin <= most / 2 ? begin * 2 : most);
  }

  bool heads() { return below(2) == 0; }

  // A seed for another Draw. Only 53 bits, since some readers of JSON lose the others.
  std::uint64_t next_seed() { return below(std::uint64_t{1} << 53); }

  // `items` must not be empty.
  const auto& one_of(const auto& items) { return items[below(items.size())]; }

  // Fisher-Yates shuffle.
  template <typename T>
  void shuffle(std::vector<T>& items) {
    for (std::size_t left = items.size(); left > 1; --left) std::swap(items[left - 1], items[below(left)]);
  }

 private:
  std::mt19937_64 engine_;
};

}  // namespace ordeal::nemesis
