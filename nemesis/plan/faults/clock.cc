#include "nemesis/plan/faults/clock.h"

#include <fmt/format.h>

namespace ordeal::nemesis {
namespace {

std::string seconds_text(std::chrono::nanoseconds time) {
  return fmt::format("{:g} s", std::chrono::duration<double>(time).count());
}

}  // namespace

const Words<ClockKind>& words(ClockKind) {
  static const Words<ClockKind> table{
      {ClockKind::jump, "jump", "forward or back by 11ms..288s (by:), the monotonic clock only forward"},
      {ClockKind::drift, "drift", "runs at 0.5..2 times the right rate (rate:)"},
      {ClockKind::strobe, "strobe", "the wall clock goes there and back by 11ms..288s every 1ms..1s (by:, period:)"},
      {ClockKind::freeze, "freeze", "stands still"},
  };
  return table;
}

const Words<AffectedClock>& words(AffectedClock) {
  static const Words<AffectedClock> table{
      {AffectedClock::wall, "wall", "CLOCK_REALTIME, gettimeofday, time; right again when it heals"},
      {AffectedClock::monotonic, "monotonic", "CLOCK_MONOTONIC, _BOOTTIME; never goes back, also when it heals"},
      {AffectedClock::both, "both", "both of them, in the same way"},
  };
  return table;
}

std::string ClockChange::text() const {
  return fmt::format("{} {} {} {}", name, name_of(kind), name_of(clock), to_string(selector));
}

std::string amount_of(const ClockChange& change) {
  switch (change.kind) {
    case ClockKind::jump:
      return fmt::format("by {}{}", change.by.count() < 0 ? "" : "+", seconds_text(change.by));
    case ClockKind::drift:
      return fmt::format("at {:g} times the rate", static_cast<double>(change.rate_ppm) / 1e6);
    case ClockKind::strobe:
      return fmt::format("by {} every {}", seconds_text(change.by), seconds_text(change.period));
    case ClockKind::freeze:
      break;
  }
  return "";
}

std::optional<Mistake> ClockChange::mistake() const {
  if (strikes_monotonic() && (kind == ClockKind::strobe || by.count() < 0)) {
    return Mistake{.setting = "clock",
                   .what = "never goes back; strobe only the wall clock, and let the others only jump forward"};
  }
  if (kind == ClockKind::strobe && period.count() == 0) {
    return Mistake{.setting = "period", .what = "is no time; write the nanoseconds between two changes of a strobe"};
  }
  return std::nullopt;
}

std::vector<ClockChange> ClockSpec::choices() const {
  std::vector<ClockChange> changes;
  for (const Selector& target : targets) {
    for (const ClockKind kind : kinds) {
      for (const AffectedClock clock : clocks) {
        if (kind != ClockKind::strobe || clock == AffectedClock::wall) changes.push_back({target, kind, clock});
      }
    }
  }
  return changes;
}

void ClockSpec::draw_amounts(ClockChange& change, Draw& draw) const {
  if (change.kind == ClockKind::jump || change.kind == ClockKind::strobe) {
    change.by = draw.spread(by.least, by.most);
    if (change.clock == AffectedClock::wall && draw.heads()) change.by = -change.by;
  }
  if (change.kind == ClockKind::drift) {
    using std::chrono::nanoseconds;  // drawn by the same function, though these are millionths
    change.rate_ppm = draw.spread(nanoseconds(rate.least.ppm), nanoseconds(rate.most.ppm)).count();
  }
  if (change.kind == ClockKind::strobe) change.period = draw.spread(period.least, period.most);
}

std::optional<Mistake> ClockSpec::mistake(const RunSize&) const {
  if (!choices().empty()) return std::nullopt;
  return Mistake{
      .what = "only the wall clock can be strobed, since others never go back; write clocks: [wall], or more kinds"};
}

}  // namespace ordeal::nemesis
