// Drives the search of minimize.h for a failure that shows only in some runs. Pure except for the runs that it
// requests; one thread.
//
// A candidate is accepted if it fails about as often as the best script so far, by a sequential test. Among many
// candidates, some pass that test by luck. So the best script is run again whenever the search stalls, and at the end,
// and is given up for its predecessor if it disappoints:
//
//   90 steps   fail, fail              expected to fail in 83% of its runs
//   14 steps   fail, fail              accepted
//   7 steps    pass, pass              rejected
//   13 steps   fail, fail, fail, fail  accepted; a small gain needs more evidence
//   13 steps   pass, fail, pass        run again, and given up; the search continues with 14 steps

#pragma once

#include <functional>
#include <optional>
#include <string>

#include "harness/record/results/rate.h"
#include "harness/study/shrink/minimize.h"

namespace ordeal::harness {

struct Measured {
  script::Script script{};
  Rate rate{};
  bool has_idle_faults = false;  // too few faults took effect, so a fixed build would be inconclusive
};

// Wald's sequential test: whether a script fails about as often as `expected`, or clearly less often. nullopt: it needs
// more runs. A strict test notices a smaller difference, if failures are frequent enough to afford that.
std::optional<bool> is_failing(const Rate& rate, double expected, bool is_strict = false);

struct RateSearch {
  static constexpr int runs_per_measurement = 10;

  // Runs the script with new seeds, at most `times` times.
  std::function<Measured(const script::Script&, int times, const std::function<bool(const Rate&)>& is_enough)> run;
  std::function<void(const script::Script& start, const StillFails&)> reduce = minimize;
  std::function<bool(const script::Script&)> is_allowed = [](const auto&) { return true; };  // asked before any run
  // Has the last word on a candidate that was run.
  std::function<bool(const script::Script&, bool failed, const std::string& change)> accept =
      [](const auto&, bool failed, const auto&) { return failed; };
  std::function<bool()> time_is_up = [] { return false; };  // for new candidates; the result is still measured
  std::function<void(const std::string& line)> report = [](const auto&) {};

  // The rate of the result comes from runs that did not select it, unless `run` ends before there are enough of them.
  Measured smallest(const Measured& failing) const;
};

}  // namespace ordeal::harness
