// Finds the injector for each kind of fault. The source of an injector declares which kinds it handles:
//
//   Injector& injector_of(KindTag<Partition>, Injectors& all) { return all.only<LinkInjector>(all.cluster); }
//
// So a new kind of fault needs no list of injectors, and a kind without an injector fails to link. As in injector.h,
// one thread at a time.

#pragma once

#include <cassert>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "nemesis/inject/injector.h"

namespace ordeal::nemesis {

class Injectors final : public Injector {
 public:
  Injectors(Cluster& of_nodes, Control* of_target, std::vector<CorruptibleFiles> files)
      : cluster(of_nodes), control(of_target), corruptible(std::move(files)) {}
  ~Injectors() override;
  Injectors(const Injectors&) = delete;
  Injectors& operator=(const Injectors&) = delete;

  Aim aim(const ScheduledFault& fault, const ClusterView& view) override;
  Evidence inject(std::uint64_t id, const Fault& fault, const Aim& aim) override;
  Evidence heal(std::uint64_t id) override;
  std::chrono::steady_clock::time_point act() override;
  std::optional<std::string> settle(std::chrono::milliseconds within) override;

  // The only injector of that type. It is made from `arguments` when it is first needed.
  template <typename One, typename... Arguments>
  Injector& only(Arguments&&... arguments) {
    for (const auto& made : made_) {
      if (dynamic_cast<One*>(made.get()) != nullptr) return *made;
    }
    return *made_.emplace_back(std::make_unique<One>(std::forward<Arguments>(arguments)...));
  }

  Cluster& cluster;
  Control* const control;
  const std::vector<CorruptibleFiles> corruptible;
  Injector* outermost = this;  // injects any fault, even if the nodes run on other machines

 private:
  // In the order in which they were made, so each stands after those that it uses.
  std::vector<std::unique_ptr<Injector>> made_;
  std::map<std::uint64_t, Injector*> active_;  // the injector that must heal each active fault
};

// Removes what an injector has noted of the fault `id`, which must be active, and returns it.
template <typename Active>
Active take_out(std::map<std::uint64_t, Active>& active, std::uint64_t id) {
  auto found = active.extract(id);
  assert(!found.empty());
  return std::move(found.mapped());
}

template <typename OneKind>
struct KindTag {};

// Calls the injector_of that some source defines for this kind. Declaring it here spares a list of all of them. (A
// friend of KindTag would do the same, but crashes GCC 12.)
template <typename OneKind>
Injector& injector_for(Injectors& all) {
  extern Injector& injector_of(KindTag<OneKind>, Injectors&);
  return injector_of(KindTag<OneKind>{}, all);
}

}  // namespace ordeal::nemesis
