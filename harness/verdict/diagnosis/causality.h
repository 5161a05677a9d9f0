// What repeating a failed deterministic run has shown: the contents of causality.json. Pure; any thread.
//
// A branch follows the run exactly up to a moment, and continues with another seed and without new faults. The share of
// branches that still fail rises where the run took a step towards its failure:
//
//   moment    0.4 s   2.1 s   3.000 s   3.001 s   5.2 s
//   failed    0/10    0/10    0/10      9/10      10/10     the kill at 3.000 s did it
//
// The moments are chosen by bisecting the steepest rise, at the edges of faults as long as there are any.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/record/events/history_digest.h"
#include "harness/record/results/rate.h"

namespace ordeal::harness {

struct CurvePoint {
  std::int64_t time_ns = 0;
  Rate rate{};
  double share() const { return static_cast<double>(rate.failed) / rate.runs; }
};
using CausalityCurve = std::vector<CurvePoint>;  // by time; every point has runs

struct Causality {
  int identical_replays = 0;
  std::string divergence{};  // of a replay; empty: none has diverged
  Rate real_time{};
  CausalityCurve curve{};
};

// Something in the history that may be a cause.
struct RunEvent {
  std::int64_t from_ns, to_ns;
  std::string text;
};
std::vector<RunEvent> notable_events(const HistoryDigest& history);

// The index of the point at the top of the steepest rise; nullopt: no rise stands out from chance.
std::optional<std::size_t> steepest_rise(const CausalityCurve& curve);
// nullopt: the rise is located to one event, or to a millisecond.
std::optional<std::int64_t> next_moment(const CausalityCurve& curve, const std::vector<RunEvent>& events);

bool needs_no_fault(const CausalityCurve& curve);  // most branches fail from the start
bool is_conclusive(const CausalityCurve& curve);   // that, or a rise was narrowed down

std::string repeatability_text(const Causality& causality);                                // empty: not tested
std::string curve_text(const CausalityCurve& curve, const std::vector<RunEvent>& events);  // empty: no points

std::string to_json(const Causality& causality);
Causality causality_from_json(std::string_view json);  // a damaged file counts as empty, since it can be measured again

}  // namespace ordeal::harness
