#include "harness/campaign/summary/failure_groups.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>

namespace ordeal::harness {
namespace {

// By its own experiments, or else by its recorded faults. A transfer that a step requests is not among those.
bool may_need(const RunRow& run, const std::string& kind) {
  if (!run.cause.needed_faults.empty()) return run.cause.needed_faults.contains(kind);
  const bool restarted =
      run.faults.contains("power-failure") || run.faults.contains("stop") || run.faults.contains("crash-loop");
  return kind == no_fault_needed || run.faults.contains(kind) || (kind == "kill" && restarted);
}

std::size_t faults_needed_by(const RunRow& run) {
  return run.cause.needed_faults.size() - run.cause.needed_faults.count(no_fault_needed);
}

std::string group_name(const RunRow& run, const std::vector<RunRow>& explained) {
  const RunFailure& failure = run.failures.front();
  if (failure.kind != FailureKind::inconsistency && failure.kind != FailureKind::outage) return failure.symptom;
  for (const RunRow& example : explained) {
    const std::set<std::string>& needed = example.cause.needed_faults;
    const auto is_missing = [&](const std::string& kind) { return !may_need(run, kind); };
    if (example.build == run.build && example.failures.front().kind == failure.kind &&
        std::ranges::none_of(needed, is_missing))
      return fmt::format("{}, needs {}", failure.family(),
                         needed.contains(no_fault_needed) ? "no fault" : fmt::to_string(fmt::join(needed, " and ")));
  }
  return failure.symptom;
}

std::vector<RunRow> rows_by_failure(const RunRow& run) {
  std::vector<RunRow> rows(run.failures.size(), run);
  for (std::size_t at = 0; at < rows.size(); ++at) {
    RunRow& row = rows[at];
    const RunFailure& failure = run.failures[at];
    row.failures = {failure};
    if (at == 0) continue;
    row.is_further_failure = true;
    std::tie(row.fingerprint, row.symptom, row.why) = std::tie(failure.fingerprint, failure.symptom, failure.summary);
    row.cause = {};
    row.replays = {};
    row.shrunk = row.shrunk_to = "";
  }
  return rows;
}

}  // namespace

std::uint64_t FailureGroup::run_count() const {
  std::set<std::uint64_t> numbers;
  for (const RunRow& run : runs) numbers.insert(run.number);
  return numbers.size();
}

bool is_shrunk(const RunRow& run) {
  return !run.shrunk.empty() && run.kept != Kept::nothing;
}

std::vector<FailureGroup> group_failures(const std::vector<RunRow>& runs,
                                         const std::function<bool(const RunFailure&)>& is_known) {
  std::vector<RunRow> explained;
  std::ranges::copy_if(runs, std::back_inserter(explained), [&](const RunRow& run) {
    return !run.cause.needed_faults.empty() && !is_known(run.failures.at(0));
  });
  // What needs fewer faults explains more runs.
  std::ranges::stable_sort(explained, {}, faults_needed_by);
  std::map<std::pair<bool, std::string>, std::vector<RunRow>> members;
  for (const RunRow& run : runs) {
    std::string of_inconsistencies;
    for (const RunRow& row : rows_by_failure(run)) {
      const bool known = is_known(row.failures.front());
      std::string name = known ? row.fingerprint : group_name(row, explained);
      if (!known && row.failures.front().kind == FailureKind::inconsistency)
        name = of_inconsistencies = of_inconsistencies.empty() ? name : of_inconsistencies;
      members[{known, name}].push_back(row);
    }
  }
  std::vector<FailureGroup> groups;
  for (auto& [key, group] : members) {
    std::ranges::stable_sort(group, {}, [](const RunRow& run) {
      return std::tuple(run.is_further_failure, run.cause.needs.empty(), run.cause.needed_faults.empty(),
                        faults_needed_by(run), !is_shrunk(run), -static_cast<int>(run.kept), run.bytes);
    });
    const std::string fingerprint = group.front().fingerprint;
    groups.push_back({.fingerprint = fingerprint, .runs = std::move(group), .is_known = key.first, .name = key.second});
  }
  return groups;
}

std::vector<FailureGroup> split_by_fingerprint(const FailureGroup& group) {
  std::vector<FailureGroup> parts;
  for (const RunRow& run : group.runs) {
    auto part = std::ranges::find(parts, run.fingerprint, &FailureGroup::fingerprint);
    if (part == parts.end())
      part = parts.insert(
          part, {run.fingerprint, {}, group.is_known, group.link, group.seen_before, group.name, group.bisect});
    part->runs.push_back(run);
  }
  return parts;
}

}  // namespace ordeal::harness
