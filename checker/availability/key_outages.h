// Finds the longest time for which one key was not served while other keys were. Pure; one thread at a time.
//
// The idea: in a sharded system, the healthy shards hide a dead one from any measure of the whole cluster. So follow
// the streak of failures of each key, for reads and writes separately:
//
//   key a at n1    ok      ok      ok      ok      ok
//   key b at n1       fail    fail    fail    ok           an outage from the first failure to the third
//
// A failure counts only if its node has served that kind of operation since the key's previous failure. That leaves out
// elections, and followers that reject everything. A streak ends when nobody tries the key for `max_gap`.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "checker/event.h"

namespace ordeal::checker {

struct KeyOutage {
  std::string key{}, error{};
  bool of_writes = false;
  std::chrono::nanoseconds from{0}, to{0};
  std::uint64_t failures = 0;

  std::chrono::nanoseconds length() const { return to - from; }
};

class KeyOutages {
 public:
  explicit KeyOutages(std::chrono::nanoseconds max_gap) : max_gap_(max_gap) {}

  void observe(const Event& completion, bool is_write, bool was_served);
  void end_streaks() { streaks_.clear(); }
  // Ignores streaks that are short enough to be chance.
  const std::optional<KeyOutage>& longest() const { return longest_; }

 private:
  const std::chrono::nanoseconds max_gap_;
  std::map<std::pair<std::string, std::string>, std::chrono::nanoseconds> last_served_;  // by node and f
  std::map<std::pair<std::string, bool>, KeyOutage> streaks_;                            // by key and `is_write`
  std::chrono::nanoseconds last_pruned_{0};
  std::optional<KeyOutage> longest_;
};

}  // namespace ordeal::checker
