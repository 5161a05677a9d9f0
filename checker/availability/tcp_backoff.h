// How long TCP, and not the target, may prolong an outage. Every bound that follows a network fault allows for this
// time. Pure; one thread at a time.

#pragma once

#include <algorithm>
#include <map>

#include "checker/status/affected.h"

namespace ordeal::checker {

// TCP doubles its retransmission timeout, so a healed connection can stay silent for as long again as it was cut.
inline std::chrono::nanoseconds tcp_backoff_after(std::chrono::nanoseconds cut) {
  return std::min<std::chrono::nanoseconds>(cut, std::chrono::minutes(2));  // the longest timeout on Linux
}

// Applies that to a history. The availability bound has room for it after a partition that was shorter than the bound.
class TcpBackoff {
 public:
  explicit TcpBackoff(std::chrono::nanoseconds bound) : bound_(bound) {}

  void observe(const Event& event) {
    const std::optional<Affected> affected = affected_by(event);
    if (!affected) return;
    if (!affected->links.empty()) return void(cut_at_.try_emplace(affected->fault, event.time));
    const auto cut = cut_at_.extract(affected->fault);
    if (!cut || event.time - cut.mapped() < bound_) return;
    excused_until_ = std::max(excused_until_, event.time + tcp_backoff_after(event.time - cut.mapped()) + bound_);
  }

  // The caller must still report such an outage unless a successful write ends it.
  bool may_explain_outage_at(std::chrono::nanoseconds time) const { return time < excused_until_; }

 private:
  const std::chrono::nanoseconds bound_;
  std::map<std::int64_t, std::chrono::nanoseconds> cut_at_;  // by fault
  std::chrono::nanoseconds excused_until_{0};
};

}  // namespace ordeal::checker
