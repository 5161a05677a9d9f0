// Turns a fault of a schedule back into an entry of a plan, in which each setting has only the value of that fault.

#include <functional>

#include "nemesis/plan/schedule.h"
#include "nemesis/plan/targets.h"

namespace ordeal::nemesis {
namespace {

void set(DurationRange& range, std::chrono::nanoseconds amount) {
  // 0: the fault has no such amount.
  if (amount.count() != 0) range = {std::chrono::abs(amount), std::chrono::abs(amount)};
}
void set(Range<int>& range, int amount) {
  range = {amount, amount};
}
void set(Range<ClockRate>& range, std::int64_t ppm) {
  range = {{ppm}, {ppm}};
}

template <typename T>
void set(std::vector<T>& list, const T& one) {
  list = {one};
}
template <typename T>
void set(std::vector<T>& list, const std::optional<T>& one) {
  list.clear();
  if (one) list = {*one};
}

template <typename Spec>
struct OnlyThis : PassOver {
  Spec& spec;
  const typename Spec::Fault& fault;

  void choice(const About&, auto list, auto one) { set(std::invoke(list, spec), std::invoke(one, fault)); }
  void drawn(const About&, auto range, auto amount) { set(std::invoke(range, spec), std::invoke(amount, fault)); }
  void same(const About&, auto value, auto copy) { std::invoke(value, spec) = std::invoke(copy, fault); }
};

// Replaces how the victims were chosen by the nodes and links that were really struck, as far as a plan can name them.
Fault with_aim(Fault fault, const Aim& aim, const std::vector<Node>& nodes) {
  const auto aim_at = [&](auto& one) {
    if constexpr (requires { one.selector; }) one.selector = {.target = NodeChoice::named, .named = aim.nodes};
  };
  std::visit(aim_at, fault);
  auto* partition = std::get_if<Partition>(&fault);
  if (partition == nullptr) return fault;
  if (const auto graph = number_of(aim.grudge, nodes)) {
    partition->isolate = partition->against = std::nullopt;
    partition->kind = PartitionKind::graph;
    partition->graph = graph;
  }
  return fault;
}

}  // namespace

FaultSpec entry_of(const ScheduledFault& fault, const std::vector<Node>& nodes) {
  FaultSpec entry = std::visit(
      []<typename One>(const One& one) {
        typename One::Spec spec;
        OnlyThis<typename One::Spec> only{{}, spec, one};
        One::Spec::describe(only);
        return FaultSpec{spec};
      },
      fault.aim ? with_aim(fault.fault, *fault.aim, nodes) : fault.fault);
  entry.lasting = {{fault.lasting, fault.lasting}};
  entry.when = fault.when;
  entry.at = fault.at;
  return entry;
}

}  // namespace ordeal::nemesis
