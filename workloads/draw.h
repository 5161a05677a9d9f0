// Draws numbers and keys from a generator's random stream. Pure.

#pragma once

#include <algorithm>
#include <cstdint>
#include <random>

namespace ordeal::workloads {

// Uniform in [0, bound), by multiply-shift, since the distributions of <random> differ between standard libraries.
inline std::uint64_t below(std::mt19937_64& engine, std::uint64_t bound) {
  __extension__ using Wide = unsigned __int128;
  return static_cast<std::uint64_t>((Wide{engine()} * bound) >> 64);
}

// Whether a kind of operation is drawn, which comes `share` times for every `others` times that it does not.
inline bool is_drawn(std::mt19937_64& engine, int share, int others) {
  const auto own = static_cast<std::uint64_t>(share);
  return below(engine, own + static_cast<std::uint64_t>(others)) < own;
}

// One of the `most` highest numbers below `count`.
inline std::uint64_t among_newest(std::mt19937_64& engine, std::uint64_t count, std::uint64_t most) {
  return count - 1 - below(engine, std::min(count, most));
}

// Which of `count` keys an operation is for: the first one in `hot` percent of the cases, else any of them.
inline std::uint64_t drawn_key(std::mt19937_64& engine, std::uint64_t count, int hot) {
  if (hot > 0 && below(engine, 100) < static_cast<std::uint64_t>(hot)) return 0;
  return below(engine, count);
}

}  // namespace ordeal::workloads
