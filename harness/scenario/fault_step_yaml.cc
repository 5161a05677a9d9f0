#include "harness/scenario/fault_step_yaml.h"

#include <vector>

#include "harness/config/fault_values.h"

namespace ordeal::harness {
namespace {

using What = decltype(Step::what);

What read_drop(const Setting& body, bool both, Scope& scope) {
  const std::string_view one = both ? "between" : "from", other = both ? "and" : "to";
  const Section section(body, {"as", one, other});
  const Setting as = section.require("as", "name the fault so that a later step can heal it");
  Drop drop{.as = text_of(as), .from = {}, .to = {}, .both = both};
  drop.from = nodes_of(section.require(one, "specify a node, a list of nodes, or clients"), scope, true);
  drop.to = nodes_of(section.require(other, "specify a node, a list of nodes, or clients"), scope, true);
  scope.begin_fault(as, drop.as);
  return drop;
}

What read_delay(const Setting& body, Scope& scope) {
  const Section section(body, {"as", "from", "to", "by", "reorder"});
  const Setting as = section.require("as", "name the fault so that a later step can heal it");
  Delay delay{.as = text_of(as), .from = {}, .to = {}};
  delay.from = nodes_of(section.require("from", "specify a node, a list of nodes, or clients"), scope, true);
  delay.to = nodes_of(section.require("to", "specify a node, a list of nodes, or clients"), scope, true);
  delay.by = duration_of(section.require("by", "specify the packet delay, such as 300ms"));
  if (const auto overtaken = section.find("reorder")) delay.overtaken = truth_of(*overtaken);
  scope.begin_fault(as, delay.as);
  return delay;
}

// Reads {as: name, nodes: [L, F]} and the settings of the fault.
What read_strike(const Setting& body, Scope& scope, const std::vector<std::string_view>& more,
                 nemesis::Fault (*fault_of)(const Section&)) {
  std::vector<std::string_view> keys{"as", "nodes"};
  keys.insert(keys.end(), more.begin(), more.end());
  const Section section(body, keys);
  const Setting as = section.require("as", "name the fault so that a later step can heal it");
  Inject inject{.as = text_of(as), .fault = fault_of(section), .nodes = {}};
  inject.nodes = nodes_of(section.require("nodes", "specify the nodes to inject the fault into"), scope);
  scope.begin_fault(as, inject.as);
  return inject;
}

nemesis::Fault power_failure_of(const Section& section) {
  const auto torn = section.find("torn");
  const bool yes = torn && truth_of(*torn);
  return nemesis::PowerFailure{.selector = {}, .torn = yes ? nemesis::Torn::yes : nemesis::Torn::no};
}

nemesis::Fault io_error_of(const Section& section) {
  using nemesis::DiskCall;
  using nemesis::DiskError;
  nemesis::IoError error;
  error.call =
      choice_of<DiskCall>(section.require("call", "specify the system call that fails: write, fsync or rename"), "call",
                          {{"write", DiskCall::write}, {"fsync", DiskCall::fsync}, {"rename", DiskCall::rename}});
  if (const auto what = section.find("error")) {
    error.error = choice_of<DiskError>(*what, "error", {{"EIO", DiskError::eio}, {"ENOSPC", DiskError::enospc}});
  }
  return error;
}

nemesis::Fault slow_disk_of(const Section& section) {
  return nemesis::SlowDisk{
      .selector = {},
      .delay = duration_of(section.require("delay", "specify the delay added to each sync, such as 200ms"))};
}

// A jump may be negative: -60s.
std::chrono::nanoseconds signed_duration_of(const Setting& setting) {
  const bool back = setting.node.text.starts_with('-');
  YamlNode amount = setting.node;
  if (back) amount.text.erase(0, 1);
  const std::chrono::nanoseconds duration = duration_of({amount, setting.path});
  return back ? -duration : duration;
}

nemesis::Fault clock_of(const Section& section) {
  using nemesis::ClockKind;
  nemesis::ClockChange change;
  const Setting kind = section.require("kind", "specify jump, drift, strobe or freeze");
  read_value(kind, {.name = "kind", .noun = "kind of clock change"}, 0, change.kind);
  if (const auto clock = section.find("clock")) read_value(*clock, {.name = "clock"}, 0, change.clock);
  const bool goes_back = change.clock == nemesis::AffectedClock::wall;
  if (change.kind == ClockKind::strobe && !goes_back)
    refuse(kind, "strobe moves the clock backwards, which a monotonic clock cannot do; use clock: wall");
  if (change.kind == ClockKind::jump || change.kind == ClockKind::strobe) {
    const Setting by = section.require("by", "specify the size of the jump, such as 60s");
    change.by = signed_duration_of(by);
    if (change.by.count() < 0 && !goes_back)
      refuse(by, "only the wall clock can jump backwards; use clock: wall or a positive duration");
  }
  if (change.kind == ClockKind::strobe)
    change.period = duration_of(section.require("period", "specify the time between jumps, such as 100ms"));
  if (change.kind == ClockKind::drift)
    change.rate_ppm = clock_rate_of(section.require("rate", "specify the clock rate, such as 0.5 for half speed")).ppm;
  return change;
}

nemesis::Fault corrupt_of(const Section& section) {
  nemesis::CorruptFile fault;
  if (const auto kind = section.find("kind")) {
    read_value(*kind, {.name = "kind", .noun = "kind of corruption"}, 0, fault.kind);
  }
  return fault;
}

What read_heal(const Setting& body, Scope& scope) {
  Heal heal{.names = names_of(body)};
  if (heal.names == Names{"all"}) {
    heal.names.clear();
    scope.end_all_faults();
  }
  for (const std::string& name : heal.names) scope.end_fault(body, name);
  return heal;
}

}  // namespace

std::optional<What> read_fault_step(const std::string& kind, const Setting& body, Scope& scope) {
  if (kind == "drop" || kind == "cut") return read_drop(body, kind == "cut", scope);
  if (kind == "delay") return read_delay(body, scope);
  if (kind == "power-failure") return read_strike(body, scope, {"torn"}, power_failure_of);
  if (kind == "io-error") return read_strike(body, scope, {"call", "error"}, io_error_of);
  if (kind == "slow-disk") return read_strike(body, scope, {"delay"}, slow_disk_of);
  if (kind == "disk-full") {
    return read_strike(body, scope, {}, [](const Section&) -> nemesis::Fault { return nemesis::DiskFull{}; });
  }
  if (kind == "clock") return read_strike(body, scope, {"kind", "clock", "by", "rate", "period"}, clock_of);
  if (kind == "corrupt-file") return read_strike(body, scope, {"kind"}, corrupt_of);
  if (kind == "heal") return read_heal(body, scope);
  return std::nullopt;
}

}  // namespace ordeal::harness
