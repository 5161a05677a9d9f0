// Random numbers that depend only on the seed, on the name of their stream and on their position in it. Each thread,
// process and link has a stream of its own, so an event in one does not shift the numbers of the others. Changing the
// seed changes the future of all streams. Pure; one thread.

#pragma once

#include <algorithm>
#include <cstring>
#include <string>

#include "simulator/model/agenda.h"

namespace ordeal::simulator {

// The finalizer of SplitMix64, applied to a pair.
constexpr std::uint64_t mix(std::uint64_t state, std::uint64_t value) {
  std::uint64_t bits = state + (value + 1) * 0x9e3779b97f4a7c15;
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return bits ^ bits >> 31;
}

// Uniform between `least` and `usual`, except that one in `rarity` reaches up to `most`.
struct Latency {
  Time least, usual, most;
  std::uint64_t rarity;
};

class RandomStream {
 public:
  explicit RandomStream(const std::uint64_t* seed, std::uint64_t name = 0) : seed_(seed), name_(name) {}

  RandomStream child(std::uint64_t name) const { return RandomStream(seed_, mix(name_, name)); }

  std::uint64_t next() { return mix(mix(name_, *seed_), position_++); }
  bool one_in(std::uint64_t times) { return next() % times == 0; }
  Time duration(const Latency& latency) {
    const Time range = (one_in(latency.rarity) ? latency.most : latency.usual) - latency.least;
    return latency.least + Time(next() % static_cast<std::uint64_t>(range.count() + 1));
  }
  std::string bytes(std::size_t size) {
    std::string result(size, '\0');
    for (std::size_t at = 0; at < size; at += sizeof(std::uint64_t)) {
      const std::uint64_t word = next();
      std::memcpy(&result[at], &word, std::min(sizeof word, size - at));
    }
    return result;
  }

 private:
  const std::uint64_t* seed_;  // must outlive the stream
  std::uint64_t name_, position_ = 0;
};

}  // namespace ordeal::simulator
