// Decides whether an adapter that fell behind, and not the target, may have caused an outage. Pure; one thread at a
// time.

#pragma once

#include <chrono>
#include <set>

#include "checker/event.h"
#include "checker/verdict.h"

namespace ordeal::checker {

class AdapterBacklog {
 public:
  void observe(const Event& event) {
    if (event.type == EventType::fail && event.error == "adapter-busy")
      busy_at_.insert(std::chrono::floor<std::chrono::seconds>(event.time));
  }

  // Makes the outage inconclusive if the adapter rejected a request during it, or in the second before it.
  Finding qualify(Finding outage, std::chrono::nanoseconds from, std::chrono::nanoseconds to) const {
    const auto busy = busy_at_.upper_bound(from - std::chrono::seconds(2));
    if (busy == busy_at_.end() || *busy > to) return outage;
    outage.verdict = Verdict::not_exercised;
    outage.summary.insert(0,
                          "the adapter could not keep up with its requests, so this proves nothing (lower the rate): ");
    return outage;
  }

 private:
  std::set<std::chrono::nanoseconds> busy_at_;  // whole seconds
};

}  // namespace ordeal::checker
