// Clocks that are wrong. Plain values; any thread.

#pragma once

#include "nemesis/plan/faults/struck.h"

namespace ordeal::nemesis {

enum class ClockKind : std::uint8_t {
  jump,    // changes by `by` at once
  drift,   // runs at another rate
  strobe,  // jumps by `by` and back in every `period`; only the wall clock
  freeze,  // stands still
};
const Words<ClockKind>& words(ClockKind);

enum class AffectedClock : std::uint8_t {
  wall,       // CLOCK_REALTIME: may jump and run at any rate, and is right again when the fault heals
  monotonic,  // CLOCK_MONOTONIC: never goes back; when the fault heals, it goes on from where it is at the right rate
  both,       // both in the same way, as if the oscillator behind them were wrong
};
const Words<AffectedClock>& words(AffectedClock);

// Changes what the programs of a node see when they ask for the time.
struct ClockChange {
  using Spec = struct ClockSpec;
  static constexpr std::string_view name = "clock";
  static constexpr std::string_view description = "Skew a node's clocks: jump, drift, strobe or freeze";
  static constexpr std::string_view colour = "teal";
  static constexpr Effect effect = Effect::degraded;
  static constexpr std::string_view area = name;
  static constexpr Mechanism needs = Mechanism::clocks;

  Selector selector;
  ClockKind kind = ClockKind::jump;
  AffectedClock clock = AffectedClock::wall;
  std::chrono::nanoseconds by{0};      // for a jump or strobe; negative: back
  std::int64_t rate_ppm = 1'000'000;   // for a drift: how many millionths of a second pass in a second
  std::chrono::nanoseconds period{0};  // for a strobe
  bool operator==(const ClockChange&) const = default;

  bool strikes_wall() const { return clock != AffectedClock::monotonic; }
  bool strikes_monotonic() const { return clock != AffectedClock::wall; }
  std::string text() const;
  std::optional<Mistake> mistake() const;
  std::vector<Mistake> required() const;
};
std::string amount_of(const ClockChange& change);  // "by -60 s", "at 1.5 times normal speed"; empty for a freeze

// How fast a clock runs, in millionths of the right rate; in a plan this is a factor like 0.5.
struct ClockRate {
  std::int64_t ppm = 1'000'000;
  bool operator==(const ClockRate&) const = default;
};

struct ClockSpec {
  using Fault = ClockChange;

  std::vector<ClockKind> kinds{ClockKind::jump, ClockKind::drift, ClockKind::strobe, ClockKind::freeze};
  std::vector<AffectedClock> clocks{AffectedClock::wall, AffectedClock::monotonic};
  std::vector<Selector> targets{{NodeChoice::one}, {NodeChoice::minority}, {NodeChoice::leader}};
  DurationRange by{std::chrono::milliseconds(11), std::chrono::seconds(288)};  // Jepsen's, like the next one
  DurationRange period{std::chrono::milliseconds(1), std::chrono::seconds(1)};
  Range<ClockRate> rate{{500'000}, {2'000'000}};
  bool operator==(const ClockSpec&) const = default;

  static void describe(auto& settings) {
    settings.choice(struck_nodes, &ClockSpec::targets, &ClockChange::selector);
    settings.choice({.name = "kinds",
                     .in_schedule = "kind",
                     .noun = "kind of clock change",
                     .example = "[jump, drift]",
                     .help = "Kinds of clock change to choose from"},
                    &ClockSpec::kinds, &ClockChange::kind);
    settings.choice({.name = "clocks",
                     .in_schedule = "clock",
                     .noun = "clock",
                     .example = "[wall, monotonic]",
                     .help = "Clocks to choose from",
                     .thinned_out = false},
                    &ClockSpec::clocks, &ClockChange::clock);
    settings.drawn({.name = "by", .help = "Size of a jump or strobe", .by_doublings = true, .negative = true},
                   &ClockSpec::by, &ClockChange::by);
    settings.drawn({.name = "rate",
                    .in_schedule = "rate-ppm",
                    .help = "Speed of a drifting clock, relative to real time",
                    .least = 0,
                    .most = 100'000'000,
                    .by_doublings = true},
                   &ClockSpec::rate, &ClockChange::rate_ppm);
    settings.drawn({.name = "period", .help = "Time between two flips of a strobe", .least = 0, .by_doublings = true},
                   &ClockSpec::period, &ClockChange::period);
  }
  // Every kind with every clock that it may affect, at every target.
  std::vector<ClockChange> choices() const;
  // Every doubling of the smallest amount is equally likely, so half a second comes as often as half a minute. For a
  // jump or strobe of the wall clock the sign is drawn as well.
  void draw_amounts(ClockChange& change, Draw& draw) const;
  std::optional<Mistake> mistake(const RunSize&) const;
};

}  // namespace ordeal::nemesis
