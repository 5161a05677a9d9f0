// Decides whether TCP, and not the target, may have prolonged an outage. Pure; one thread at a time.
//
// TCP doubles its retransmission timeout, so a healed connection can stay silent for as long again as it was cut. The
// availability bound has room for that after a short partition, but not after one that was longer than the bound.

#pragma once

#include <algorithm>
#include <map>

#include "checker/status/affected.h"

namespace ordeal::checker {

class TcpBackoff {
 public:
  explicit TcpBackoff(std::chrono::nanoseconds bound) : bound_(bound) {}

  void observe(const Event& event) {
    constexpr std::chrono::nanoseconds longest = std::chrono::minutes(2);  // on Linux
    const std::optional<Affected> affected = affected_by(event);
    if (!affected) return;
    if (!affected->links.empty()) return void(cut_at_.try_emplace(affected->fault, event.time));
    const auto cut = cut_at_.extract(affected->fault);
    if (!cut || event.time - cut.mapped() < bound_) return;
    excused_until_ = std::max(excused_until_, event.time + std::min(event.time - cut.mapped(), longest) + bound_);
  }

  // The caller must still report such an outage unless a successful write ends it.
  bool may_explain_outage_at(std::chrono::nanoseconds time) const { return time < excused_until_; }

 private:
  const std::chrono::nanoseconds bound_;
  std::map<std::int64_t, std::chrono::nanoseconds> cut_at_;  // by fault
  std::chrono::nanoseconds excused_until_{0};
};

}  // namespace ordeal::checker
