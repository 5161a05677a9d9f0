// Pairs events with their calls, and distributes them to shares of the keys.  Not thread-safe.
//
//   Pairing pairing(vocabulary, {});
//   pairing.add(events, shares);         // key k is in the share k mod shares.size()
//   ... work on shares, on any threads ...
//
// Checks of single keys have only this in common: each process does one operation at a time, and some calls are open.
// So that is determined once for all keys, and then the checks can run in parallel. As nobody can predict which event
// comes next, there is no branch that depends on it.

#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "checker/streaming/open_calls.h"
#include "checker/streaming/paired_events.h"

namespace ordeal::checker {

class Pairing {
 public:
  static constexpr std::size_t most_shares = 16;
  // `vocabulary` is used in error messages, and must outlive this object. `events_between_horizons`: how often horizons
  // are reported; 0: as often as it costs little. That never changes a verdict.
  explicit Pairing(const Vocabulary& vocabulary, std::uint64_t events_between_horizons = 0)
      : open_(vocabulary), between_horizons_(events_between_horizons) {}

  // Adds all events but the calls of reads to `shares`. Their number must be a power of two, and always the same. (The
  // first event of a key is never left out.) Throws MalformedHistory like pair_operations.
  void add(std::span<const CompactEvent> events, std::span<PairedEvents> shares);

  std::size_t calls() const { return open_.begun(); }
  std::size_t bytes() const { return open_.bytes() + known_.capacity(); }

 private:
  std::uint64_t between_horizons() const {
    return between_horizons_ > 0 ? between_horizons_ : std::max<std::uint64_t>(512, 8 * open_.places());
  }
  bool is_horizon_due(const CompactEvent& next) const { return next.index + 1 >= horizon_ + between_horizons(); }
  // Removes and returns the first events, up to the next horizon.
  std::span<const CompactEvent> next_of(std::span<const CompactEvent>& events) const {
    const std::span<const CompactEvent> some = events.first(std::min<std::size_t>(events.size(), between_horizons()));
    events = events.subspan(some.size());
    return some;
  }
  void tell_horizon(Moment now, std::span<PairedEvents> shares);
  void add_some(std::span<const CompactEvent> events, std::span<PairedEvents> shares);
  void add_slow(const CompactEvent& event, PairedEvents& share);

  OpenCalls open_;
  std::uint64_t between_horizons_;
  Moment horizon_ = before_all, horizon_before_ = before_all;  // the last two horizons
  std::vector<std::uint8_t> known_;                            // by KeyId: whether the key was seen
};

}  // namespace ordeal::checker
