#include "harness/verdict/diagnosis/causality.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/record/results/stored_json.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {

BOOST_DESCRIBE_STRUCT(CurvePoint, (), (time_ns, rate))
BOOST_DESCRIBE_STRUCT(Causality, (), (identical_replays, divergence, real_time, curve))

namespace {

std::string point_text(const CurvePoint& point) {
  return fmt::format("{} of {} from {}", point.rate.failed, point.rate.runs,
                     moment_text(std::chrono::nanoseconds(point.time_ns)));
}

}  // namespace

std::vector<RunEvent> notable_events(const HistoryDigest& history) {
  std::vector<RunEvent> events;
  for (const FaultSpan& fault : history.faults()) {
    const std::string name =
        fmt::format("fault #{} ({}{}{})", fault.id, fault.fault, fault.struck.empty() ? "" : ": ", fault.struck);
    events.push_back({fault.began.count(), fault.injected.count(), name + " was injected"});
    if (fault.healed) events.push_back({fault.healed->count(), fault.healed->count(), name + " was healed"});
  }
  for (const Leadership& leader : history.leaders())
    events.push_back({leader.since.count(), leader.since.count(), leader.node + " was first seen as the leader"});
  std::ranges::stable_sort(events, {}, &RunEvent::from_ns);
  return events;
}

std::optional<std::size_t> steepest_rise(const CausalityCurve& curve) {
  std::optional<std::size_t> top;
  double steepest = 0.35;
  for (std::size_t at = 1; at < curve.size(); ++at) {
    const double rise = curve[at].share() - curve[at - 1].share();
    if (rise <= steepest) continue;
    steepest = rise;
    top = at;
  }
  return top;
}

std::optional<std::int64_t> next_moment(const CausalityCurve& curve, const std::vector<RunEvent>& events) {
  constexpr std::int64_t margin = 1'000, resolution = 1'000'000;
  const std::optional<std::size_t> top = steepest_rise(curve);
  if (!top) return std::nullopt;
  const std::int64_t from = curve[*top - 1].time_ns, to = curve[*top].time_ns;
  std::vector<std::int64_t> edges;
  bool is_one_event = false;
  for (const RunEvent& event : events) {
    is_one_event |= from == event.from_ns - margin && to == event.to_ns + margin;
    for (const std::int64_t edge : {event.from_ns - margin, event.to_ns + margin}) {
      if (from < edge && edge < to) edges.push_back(edge);
    }
  }
  std::ranges::sort(edges);
  if (!edges.empty()) return edges[edges.size() / 2];
  return is_one_event || to - from <= resolution ? std::nullopt : std::optional(from + (to - from) / 2);
}

bool needs_no_fault(const CausalityCurve& curve) {
  return !curve.empty() && curve.front().share() >= 0.5;
}

bool is_conclusive(const CausalityCurve& curve) {
  return needs_no_fault(curve) || (curve.size() > 2 && steepest_rise(curve));
}

std::string repeatability_text(const Causality& causality) {
  std::vector<std::string> sentences;
  if (!causality.divergence.empty()) {
    sentences.push_back(
        fmt::format("The failure is not exactly repeatable. First divergence: {}.", causality.divergence));
  } else if (causality.identical_replays > 0) {
    sentences.push_back(fmt::format("The failure is exactly repeatable: {} had the same digest.",
                                    counted(static_cast<std::uint64_t>(causality.identical_replays), "replay")));
  }
  if (const auto [failed, runs] = causality.real_time; runs > 0) {
    sentences.push_back(fmt::format("In real time, {} of {} replays failed in this way{}.", failed, runs,
                                    failed > 0 ? "" : ", so the failure is rare or depends on the simulation"));
  }
  return fmt::format("{}", fmt::join(sentences, " "));
}

std::string curve_text(const CausalityCurve& curve, const std::vector<RunEvent>& events) {
  constexpr std::size_t max_named = 4;
  if (curve.empty()) return "";
  const std::string lead = "Branches with another seed and no new faults failed: ";
  const std::optional<std::size_t> top = steepest_rise(curve);
  if (needs_no_fault(curve))
    return lead + point_text(curve.front()) + ", the start of the test. The failure needs no fault.";
  if (!top)
    return fmt::format("{}{}, and {}. No single moment stands out.", lead, point_text(curve.front()),
                       point_text(curve.back()));
  const CurvePoint &before = curve[*top - 1], &after = curve[*top];
  std::vector<std::string> between;
  std::string cause = "The timing of messages, syncs or threads decided it";
  const RunEvent* previous = nullptr;
  for (const RunEvent& event : events) {
    if (event.to_ns < before.time_ns) previous = &event;
    if (event.to_ns >= before.time_ns && event.from_ns <= after.time_ns) between.push_back(event.text);
  }
  if (between.size() > max_named) {
    cause = fmt::format("In between lie {} events; a larger --budget narrows them down", between.size());
  } else if (!between.empty()) {
    cause = fmt::format("In between, {}", fmt::join(between, ", and "));
  } else if (previous != nullptr) {
    cause += fmt::format(", {} after {}", duration_text(std::chrono::nanoseconds(after.time_ns - previous->to_ns)),
                         previous->text);
  }
  return fmt::format("{}{}, but {}. {}.", lead, point_text(before), point_text(after), cause);
}

std::string to_json(const Causality& causality) {
  return to_json_line(causality);
}

Causality causality_from_json(std::string_view json) {
  auto causality = try_from_json<Causality>(json);
  if (!causality) return {};
  std::erase_if(causality->curve, [](const CurvePoint& point) { return point.rate.runs <= 0 || point.time_ns < 0; });
  return *causality;
}

}  // namespace ordeal::harness
