// Wraps checks that judge only the time under load, and tells them by the run's events when it begins and ends. One
// thread at a time.

#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "checker/event_check.h"
#include "harness/record/events/run_events.h"

namespace ordeal::harness {

// `Check` must have begin() and end(): checker::AvailabilityCheck, checker::SteadyLeaderCheck, checker::Coverage.
template <typename Check>
class OfLoad {
 public:
  explicit OfLoad(auto options) : check_(std::move(options)) {}

  void observe(const checker::Event& event) {
    check_.observe(event);
    last_ = std::max(last_, event.time);
    if (event.process != checker::nemesis_process) return;
    const auto name = stage_of(event);
    if (name == stage::load_began) check_.begin(event.time);
    // A violation does not always end the load.
    const std::optional<SeenViolation> seen = violation_of(event);
    if (name == stage::load_ended || name == stage::interrupted || (seen && seen->ended_load)) check_.end(event.time);
  }

  // Judges all events so far. If the load was cut short, it ends with the last of them.
  const Check& judged() const {
    check_.end(last_);
    return check_;
  }

 private:
  mutable Check check_;
  std::chrono::nanoseconds last_{0};
};

// The same as an EventCheck, for callers that ask each check for a finding.
template <typename Check>
class CheckOfLoad final : public checker::EventCheck {
 public:
  explicit CheckOfLoad(auto options) : load_(std::move(options)) {}
  void observe(const checker::Event& event) override { load_.observe(event); }
  checker::Finding finding(const checker::History&) const override { return load_.judged().finding(); }
  checker::NamedViolations anomalies() const override { return load_.judged().anomalies(); }

 private:
  OfLoad<Check> load_;
};

}  // namespace ordeal::harness
