#include "nemesis/inject/injectors.h"

#include <algorithm>
#include <cassert>
#include <variant>

namespace ordeal::nemesis {
namespace {

Injector& injector_of_fault(const Fault& fault, Injectors& all) {
  return std::visit([&]<typename OneKind>(const OneKind&) -> Injector& { return injector_for<OneKind>(all); }, fault);
}

}  // namespace

Injectors::~Injectors() {
  while (!made_.empty()) made_.pop_back();
}

Aim Injectors::aim(const ScheduledFault& fault, const ClusterView& view) {
  return injector_of_fault(fault.fault, *this).aim(fault, view);
}

Evidence Injectors::inject(std::uint64_t id, const Fault& fault, const Aim& aim) {
  Injector& injector = injector_of_fault(fault, *this);
  const Evidence evidence = injector.inject(id, fault, aim);
  [[maybe_unused]] const bool is_new = active_.emplace(id, &injector).second;
  assert(is_new);
  return evidence;
}

Evidence Injectors::heal(std::uint64_t id) {
  return take_out(active_, id)->heal(id);
}

std::chrono::steady_clock::time_point Injectors::act() {
  auto next = std::chrono::steady_clock::time_point::max();
  for (const auto& injector : made_) next = std::min(next, injector->act());
  return next;
}

std::optional<std::string> Injectors::settle(std::chrono::milliseconds within) {
  std::optional<std::string> missing;
  for (std::size_t next = 0; next < made_.size();) {  // settling may create another injector
    if (const auto more = made_[next++]->settle(within)) missing = missing ? *missing + "; " + *more : *more;
  }
  return missing;
}

std::unique_ptr<Injector> make_injector(Cluster& cluster, Control* control, std::vector<CorruptibleFiles> corruptible) {
  return std::make_unique<Injectors>(cluster, control, std::move(corruptible));
}

}  // namespace ordeal::nemesis
