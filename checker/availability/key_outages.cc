#include "checker/availability/key_outages.h"

namespace ordeal::checker {

void KeyOutages::observe(const Event& completion, bool is_write, bool was_served) {
  constexpr std::uint64_t min_failures = 10;
  if (!completion.key) return;
  const std::chrono::nanoseconds now = completion.time;
  const std::pair id(*completion.key, is_write);
  std::chrono::nanoseconds& node_served = last_served_[{completion.node, completion.f}];
  if (was_served) {
    node_served = now;
    streaks_.erase(id);
    return;
  }
  if (now - last_pruned_ > max_gap_) {
    std::erase_if(streaks_, [&](const auto& one) { return now - one.second.to > max_gap_; });
    last_pruned_ = now;
  }
  KeyOutage& streak = streaks_[id];
  if (node_served <= streak.to) return;
  if (streak.failures == 0 || now - streak.to > max_gap_)
    streak = {.key = id.first, .of_writes = is_write, .from = now};
  streak.to = now;
  streak.error = completion.error;
  if (++streak.failures >= min_failures && (!longest_ || streak.length() > longest_->length())) longest_ = streak;
}

}  // namespace ordeal::checker
