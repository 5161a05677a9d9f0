// An injector that starts no more faults once a condition holds. Earlier faults last and heal as usual. One thread at a
// time.

#pragma once

#include <functional>
#include <set>

#include "nemesis/inject/injector.h"

namespace ordeal::harness {

class FaultCutoff final : public nemesis::Injector {
 public:
  FaultCutoff(std::unique_ptr<nemesis::Injector> injector, std::function<bool()> is_over)
      : injector_(std::move(injector)), is_over_(std::move(is_over)) {}

  nemesis::Aim aim(const nemesis::ScheduledFault& fault, const nemesis::ClusterView& view) override {
    return injector_->aim(fault, view);
  }
  nemesis::Evidence inject(std::uint64_t id, const nemesis::Fault& fault, const nemesis::Aim& aim) override {
    if (id == nemesis::freeze_id || !is_over_()) return injector_->inject(id, fault, aim);
    skipped_.insert(id);
    return {.note = "skipped"};
  }
  nemesis::Evidence heal(std::uint64_t id) override {
    return skipped_.erase(id) > 0 ? nemesis::Evidence{.note = "skipped"} : injector_->heal(id);
  }
  std::chrono::steady_clock::time_point act() override { return injector_->act(); }
  std::optional<std::string> settle(std::chrono::milliseconds within) override { return injector_->settle(within); }

 private:
  const std::unique_ptr<nemesis::Injector> injector_;
  const std::function<bool()> is_over_;
  std::set<std::uint64_t> skipped_;
};

}  // namespace ordeal::harness
