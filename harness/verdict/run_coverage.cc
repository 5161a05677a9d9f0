#include "harness/verdict/run_coverage.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <set>
#include <string>
#include <variant>

#include "harness/record/logs/log_marks.h"
#include "harness/record/logs/log_tail.h"
#include "harness/spec/target/capabilities.h"
#include "harness/text/quantities.h"
#include "nemesis/inject/control.h"

namespace ordeal::harness {
namespace {

using checker::Needs;
using checker::Situation;

// Why a situation cannot be seen in this run; empty: it can.
std::string why_hidden(const Situation& situation, const checker::Reported& reported, const Target& target) {
  if (situation.needs_operations && !reported.operations && !sends_requests(target))
    return "the test commands wrote no history";
  const Needs needs = situation.needs;
  if (needs == Needs::nothing || (needs == Needs::leaders && reported.leaders)) return "";
  if (needs == Needs::leaders) return "no node reported whether it is the leader";
  if (needs == Needs::commits ? reported.commits : needs == Needs::log_ends ? reported.log_ends : reported.log_begins)
    return "";
  if (target.status_path.empty()) return "the target file does not define `status`";
  return reported.commits ? "the target's status does not include the first and last log index"
                          : "node status was not polled, because the plan does not enable the status check";
}

std::set<std::string> kinds_in(const nemesis::NemesisSpec& nemesis) {
  std::set<std::string> kinds;
  for (const nemesis::FaultSpec& fault : nemesis.faults) {
    kinds.emplace(std::visit([]<typename Spec>(const Spec&) { return Spec::Fault::name; }, fault.what));
  }
  return kinds;
}

std::string why_never(const Situation& situation, const checker::Coverage& coverage, const Plan& plan,
                      std::chrono::nanoseconds load) {
  const auto among = [&](const std::set<std::string>& kinds) {
    return std::ranges::any_of(situation.faults,
                               [&](std::string_view kind) { return kinds.contains(std::string(kind)); });
  };
  if (plan.nemesis.faults.empty()) return "the plan has no faults";
  if (!situation.faults.empty() && !among(kinds_in(plan.nemesis))) {
    return fmt::format("the plan needs one of these faults: {}", fmt::join(situation.faults, ", "));
  }
  if (!situation.faults.empty() && !among(coverage.faults())) return "no fault that can cause it was injected";
  return fmt::format("not reached in {} of load", duration_text(load));
}

// A status misses most installations, and cannot tell the others from a snapshot that a fast node saved itself.
void prefer_logged_installations(std::uint64_t logged, std::vector<CoveragePoint>& points) {
  const auto by_log = std::ranges::find(points, "caught-up-by-log", &CoveragePoint::name);
  const auto by_snapshot = std::ranges::find(points, "caught-up-by-snapshot", &CoveragePoint::name);
  if (by_log == points.end() || by_snapshot == points.end()) return;
  if (logged == 0 && by_snapshot->times > 0) {
    by_log->times += by_snapshot->times;
    by_log->why_never.clear();
    for (const auto& [kind, times] : by_snapshot->under) by_log->under[kind] += times;
  }
  *by_snapshot = {by_snapshot->name, "a node logged that it installed a snapshot", logged};
  if (logged == 0) by_snapshot->why_never = "no node logged it";
}

}  // namespace

RunCoverage coverage_of_run(const checker::Coverage& coverage, const Plan* plan, const Target& target,
                            std::chrono::nanoseconds load) {
  RunCoverage run;
  std::uint64_t times = 0;
  for (std::size_t i = 0; i < checker::situations().size(); ++i) {
    const Situation& situation = checker::situations()[i];
    const checker::TimesSeen& seen = coverage.seen()[i];
    CoveragePoint& row = run.situations.emplace_back(
        CoveragePoint{.name = std::string(situation.name), .meaning = std::string(situation.words)});
    row.times = seen.times;
    for (const auto& [kind, count] : seen.under) row.under[kind.empty() ? "no fault" : kind] = count;
    times += seen.times;
    if (seen.times > 0) continue;
    row.why_never = why_hidden(situation, coverage.reported(), target);
    row.visible = row.why_never.empty();
    if (row.visible)
      row.why_never = plan == nullptr ? "not reached by any step" : why_never(situation, coverage, *plan, load);
  }
  const double minutes = std::chrono::duration<double, std::ratio<60>>(load).count();
  if (minutes > 0) run.a_minute = static_cast<std::uint64_t>(std::llround(static_cast<double>(times) / minutes));
  return run;
}

std::uint64_t count_in_logs(const std::filesystem::path& run, const std::vector<std::string>& texts) {
  std::int64_t lines = 0;
  std::error_code no_nodes;
  for (const std::filesystem::path& node : std::filesystem::directory_iterator(run / "nodes", no_nodes)) {
    for (const char* file : {standard_output, standard_error}) lines += LogTail(node / file).count(texts);
  }
  return static_cast<std::uint64_t>(lines);
}

void add_activity_coverage(const Target& target, const std::filesystem::path& run, RunCoverage& coverage) {
  for (const auto& [activity, texts] : target.activities) {
    const std::string name = std::string(activity_point_prefix) + activity;
    CoveragePoint& point = coverage.situations.emplace_back(CoveragePoint{.name = name, .meaning = name});
    point.times = count_in_logs(run, texts);
    if (point.times == 0) point.why_never = "no node logged it";
    if (activity == snapshot_install_activity) prefer_logged_installations(point.times, coverage.situations);
  }
}

void count_failpoint_hits(const checker::Event& event, FailpointHits& hits) {
  const checker::Value* evidence = event.f == nemesis::NamedAction::name ? event.value.find("evidence") : nullptr;
  const checker::Map* counts = evidence != nullptr ? evidence->get_if<checker::Map>() : nullptr;
  if (counts == nullptr) return;
  for (const auto& [name, count] : *counts) {
    if (name.starts_with(nemesis::failpoint_prefix))
      hits[name] += static_cast<std::uint64_t>(evidence->field_or<std::int64_t>(name));
  }
}

void add_failpoint_coverage(const FailpointHits& hits, RunCoverage& coverage) {
  for (const auto& [name, times] : hits)
    coverage.situations.push_back(
        {.name = name, .meaning = name, .times = times, .why_never = times > 0 ? "" : "enabled, but not hit"});
}

}  // namespace ordeal::harness
