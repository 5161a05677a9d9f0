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
      {ClockKind::jump, "jump", "Jump forward or backward by the amount `by`; the monotonic clock only jumps forward"},
      {ClockKind::drift, "drift", "Run at `rate` times the normal speed"},
      {ClockKind::strobe, "strobe", "Flip the wall clock back and forth by the amount `by`, once every `period`"},
      {ClockKind::freeze, "freeze", "Stop the clock"},
  };
  return table;
}

const Words<AffectedClock>& words(AffectedClock) {
  static const Words<AffectedClock> table{
      {AffectedClock::wall, "wall",
       "CLOCK_REALTIME, gettimeofday and time; reset to the correct time when the fault heals"},
      {AffectedClock::monotonic, "monotonic",
       "CLOCK_MONOTONIC and CLOCK_BOOTTIME; never goes backward, even when the fault heals"},
      {AffectedClock::both, "both", "Apply the same change to the wall clock and the monotonic clock"},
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
      return fmt::format("at {:g} times normal speed", static_cast<double>(change.rate_ppm) / 1e6);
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
                   .what = "the monotonic clock cannot go backward; use the wall clock for strobes and backward jumps"};
  }
  if (kind == ClockKind::strobe && period.count() == 0) {
    return Mistake{.setting = "period",
                   .what = "must be greater than 0 for a strobe; specify the time between two flips"};
  }
  return std::nullopt;
}

std::vector<Mistake> ClockChange::required() const {
  std::vector<Mistake> settings{{"kind", {}, "specify jump, drift, strobe or freeze"}};
  if (kind == ClockKind::jump || kind == ClockKind::strobe) {
    settings.push_back({"by", {}, "specify the size of the jump, such as 60s"});
  }
  if (kind == ClockKind::strobe) settings.push_back({"period", {}, "specify the time between jumps, such as 100ms"});
  if (kind == ClockKind::drift) settings.push_back({"rate", {}, "specify the clock rate, such as 0.5 for half speed"});
  return settings;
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
  return Mistake{.what =
                     "only the wall clock can be strobed, because the monotonic clock cannot go backward; set clocks: "
                     "[wall] or add another kind"};
}

}  // namespace ordeal::nemesis
