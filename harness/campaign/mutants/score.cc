#include "harness/campaign/mutants/score.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checker/pipeline/check_kind.h"
#include "harness/record/events/reason_for_end.h"
#include "harness/record/results/exit_code.h"

namespace ordeal::harness {
namespace {

using checker::CheckKind;
using checker::Finding;
using checker::Verdict;

// Whether a node that a fault had ended refuses to run when it is started again: it ends by itself, with an exit status
// and no signal. No fault had damaged its disk, or its exit would count as expected; so the node itself is to blame.
bool does_not_come_back(const NodeExit& crash, const Results& results) {
  const auto ended_it = [&](const NodeExit& earlier) {
    return earlier.node == crash.node && earlier.expected && earlier.time < crash.time;
  };
  return crash.status.code() && std::ranges::any_of(results.exits, ended_it);
}

// When the finding was true at the latest: as its witness says, or else at the end of the load, which it caused.
std::chrono::nanoseconds moment_of(const Finding& finding, const Results& results) {
  return finding.witness ? finding.witness->completion.time : results.load_ended;
}

std::string in_words(const NodeExit& crash) {
  std::string text = fmt::format("{} exited unexpectedly: {}", crash.node, crash.status);
  if (!crash.last_lines.empty()) text += "; " + reason_for_end(crash.last_lines);
  return text;
}

// The checks that killed the mutant, sorted by the number of seeds.
std::string killers(const std::vector<SeedScore>& seeds) {
  std::map<std::string, std::uint64_t> count;
  for (const SeedScore& seed : seeds) {
    if (seed.status == MutantStatus::killed) ++count[seed.by];
  }
  std::string text;
  for (const auto& [by, times] : most_frequent_first(count)) text += (text.empty() ? "" : ", ") + by;
  return text;
}

double median(const std::vector<double>& values) {  // `values` are sorted
  const std::size_t half = values.size() / 2;
  return values.size() % 2 == 1 ? values[half] : (values[half - 1] + values[half]) / 2;
}

}  // namespace

RunScore score_of(const RunOutcome& outcome) {
  if (outcome.end == RunEnd::no_cluster) {
    return {.end = Detection::broken,
            .verdict = Verdict::unavailable,
            .detail = "the cluster did not start: " + outcome.error};
  }
  if (!outcome.results) return {.end = Detection::failed, .detail = outcome.reason};
  const Results& results = *outcome.results;
  RunScore score{.verdict = outcome.verdict(), .detail = outcome.reason};
  score.load = results.load_ended - results.load_began;
  score.length = results.ended - results.load_began;
  const std::vector<NodeExit> crashes = unexpected_exits(results);
  const NodeExit* crash = crashes.empty() ? nullptr : &crashes.front();
  // The worst finding comes first: a violation counts more than a loss of availability. Findings about exits, and log
  // alarms of a node that crashed, belong to the crash itself.
  for (const Verdict verdict : {Verdict::invalid, Verdict::unavailable}) {
    for (const Finding& finding : results.findings) {
      const CheckKind kind = checker::check_kind(finding.check);
      if (finding.verdict != verdict || kind == CheckKind::exits) continue;
      if (crash != nullptr && (kind == CheckKind::log_alarms || moment_of(finding, results) >= crash->time)) continue;
      score.end = Detection::killed;
      score.by = finding.check;
      score.detail = finding.summary;
      return score;
    }
  }
  if (crash != nullptr) {
    const bool found = does_not_come_back(*crash, results);
    score.end = found ? Detection::killed : Detection::broken;
    if (found) score.by = check_name(CheckKind::exits);
    score.detail = in_words(*crash);
  }
  return score;
}

std::string to_string(MutantStatus status) {
  return status == MutantStatus::killed ? "killed" : status == MutantStatus::broken ? "broken" : "survived";
}

bool add_run(SeedScore& score, const RunScore& run) {
  ++score.runs;
  score.load += run.load;
  score.length += run.length;
  const bool tells_more = run.end == Detection::killed || (score.detail.empty() && run.end != Detection::undecided);
  if (tells_more || run.verdict > score.worst) score.detail = run.detail;
  score.worst = checker::worse(score.worst, run.verdict);
  score.failed |= run.end == Detection::failed;
  if (run.end == Detection::undecided) return false;
  score.status = run.end == Detection::killed ? MutantStatus::killed : MutantStatus::broken;
  score.by = run.by;
  return true;
}

std::uint64_t seed_of_run(std::uint64_t seed, int run) {
  return seed + std::uint64_t{1000} * static_cast<std::uint64_t>(run);
}

MutantScore mutant_score(const Mutant& mutant, const std::string& plan, const std::vector<SeedScore>& seeds) {
  MutantScore score;
  score.name = mutant.name;
  score.tier = mutant.tier;
  score.plan = plan;
  score.by = killers(seeds);
  bool broken = false;
  for (const SeedScore& seed : seeds) {
    ++score.seeds;
    score.runs += seed.runs;
    score.load_s += seed.load.count();
    if (seed.status == MutantStatus::killed) score.kills_s.push_back(seed.length.count());
    // If the mutant is broken, the reason comes first.
    const bool first_broken = seed.status == MutantStatus::broken && !broken;
    if (first_broken || score.detail.empty()) score.detail = seed.detail;
    broken |= seed.status == MutantStatus::broken;
  }
  score.killed_seeds = static_cast<int>(score.kills_s.size());
  std::ranges::sort(score.kills_s);
  if (!score.kills_s.empty()) {
    score.max_s = score.kills_s.back();
    score.median_s = median(score.kills_s);
  }
  const bool killed = score.seeds > 0 && score.killed_seeds == score.seeds;
  score.status = broken ? MutantStatus::broken : killed ? MutantStatus::killed : MutantStatus::survived;
  return score;
}

ControlScore control_score(const std::string& name, const std::vector<SeedScore>& seeds) {
  ControlScore score;
  score.name = name;
  Verdict worst = Verdict::valid;
  bool failed = false;
  for (const SeedScore& seed : seeds) {
    score.runs += seed.runs;
    score.load_s += seed.load.count();
    if (score.detail.empty()) score.detail = seed.detail;
    worst = checker::worse(worst, seed.worst);
    failed |= seed.failed;
  }
  score.status = failed && worst < Verdict::unavailable ? "harness-failure" : checker::to_string(worst);
  return score;
}

int exit_code_of(const Scores& scores) {
  const auto any_control = [&](auto... statuses) {
    return std::ranges::any_of(scores.controls,
                               [&](const ControlScore& control) { return ((control.status == statuses) || ...); });
  };
  if (any_control("invalid", "unavailable")) return static_cast<int>(ExitCode::violated);
  if (any_control("harness-failure")) return static_cast<int>(ExitCode::harness_failure);
  const bool all_killed = std::ranges::all_of(
      scores.mutants, [](const MutantScore& mutant) { return mutant.status == MutantStatus::killed; });
  const bool proven = all_killed && !any_control("unknown", "not-exercised");
  return static_cast<int>(proven ? ExitCode::valid : ExitCode::inconclusive);
}

}  // namespace ordeal::harness
