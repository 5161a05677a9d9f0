#include "harness/campaign/summary/failure_groups.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <tuple>

#include "harness/campaign/summary/shared_traits.h"
#include "harness/text/quantities.h"
#include "harness/verdict/diagnosis/broken_guarantee.h"

namespace ordeal::harness {
namespace {

using RunNumbers = std::set<std::uint64_t>;

struct Cluster {
  BrokenGuarantee guarantee{};
  std::vector<RunRow> rows{};
  std::set<std::string> guarantees{};
  std::vector<std::string> reasons{};
  std::string telltale{};
  bool is_part = false;  // of the runs with this guarantee
};

std::string full_name(const BrokenGuarantee& guarantee) {
  return guarantee.variant.empty() ? guarantee.name : guarantee.name + "/" + guarantee.variant;
}

std::uint64_t count_runs(const std::vector<RunRow>& rows) {
  RunNumbers numbers;
  for (const RunRow& row : rows) numbers.insert(row.number);
  return numbers.size();
}

RunRow row_of_failure(RunRow row, std::size_t at) {
  row.failures = {row.failures[at]};
  if (at == 0) return row;
  const RunFailure& failure = row.failures.front();
  row.is_further_failure = true;
  std::tie(row.fingerprint, row.symptom, row.why) = std::tie(failure.fingerprint, failure.symptom, failure.summary);
  row.cause = {};
  row.replays = {};
  row.shrunk = row.shrunk_to = "";
  return row;
}

// The failures of one target that the same `known` entry covers, or none.
class Grouping {
 public:
  void add_run(const std::vector<RunRow>& rows) {
    std::vector<BrokenGuarantee> guarantees;
    std::optional<BrokenGuarantee> nearest;  // of the inconsistencies
    for (const RunRow& row : rows) {
      const BrokenGuarantee& guarantee = guarantees.emplace_back(broken_guarantee(row.failures.front()));
      shown_[full_name(guarantee)].insert(row.number);
      if (is_inconsistency(row) && (!nearest || guarantee.distance < nearest->distance)) nearest = guarantee;
    }
    for (std::size_t at = 0; at < rows.size(); ++at) {
      const BrokenGuarantee& guarantee = is_inconsistency(rows[at]) ? *nearest : guarantees[at];
      const std::string name = full_name(guarantee);
      by_guarantee_.try_emplace(name, Cluster{.guarantee = guarantee, .guarantees = {name}})
          .first->second.rows.push_back(rows[at]);
    }
    ++failed_;
  }

  std::vector<Cluster> clusters(const PassedRuns& passed) && {
    std::vector<Cluster> all;
    for (auto& [name, cluster] : by_guarantee_) {
      const std::vector<std::string> common = lines_of_all(cluster.rows, passed);
      std::vector<std::vector<RunRow>> parts = split_by_evidence(std::move(cluster.rows), passed);
      for (std::vector<RunRow>& rows : parts) {
        Cluster& part = all.emplace_back(Cluster{.guarantee = cluster.guarantee, .guarantees = cluster.guarantees});
        part.is_part = parts.size() > 1;
        for (const std::string& line : lines_of_all(rows, passed)) {
          if (!part.is_part || std::ranges::count(common, line) == 0) part.telltale = line;
        }
        part.rows = std::move(rows);
      }
    }
    for (std::size_t before = 0; before != all.size();) {
      before = all.size();
      all = join_once(std::move(all), passed.runs + failed_);
    }
    return all;
  }

 private:
  std::vector<Cluster> join_once(std::vector<Cluster> all, std::uint64_t all_runs) const {
    std::ranges::stable_sort(all, std::greater(), [](const Cluster& one) { return count_runs(one.rows); });
    std::vector<Cluster> joined;
    for (Cluster& cluster : all) {
      std::string reason;
      const auto larger = std::ranges::find_if(
          joined, [&](const Cluster& other) { return !(reason = reason_to_join(cluster, other, all_runs)).empty(); });
      if (larger == joined.end()) {
        joined.push_back(std::move(cluster));
        continue;
      }
      std::ranges::move(cluster.rows, std::back_inserter(larger->rows));
      if (larger->telltale != cluster.telltale) larger->telltale.clear();
      larger->guarantees.merge(cluster.guarantees);
      if (cluster.guarantee.title != larger->guarantee.title)
        larger->reasons.push_back(
            fmt::format("This entry also covers “{}”, because {}.", cluster.guarantee.title, reason));
      std::ranges::move(cluster.reasons, std::back_inserter(larger->reasons));
    }
    return joined;
  }

  static bool is_inconsistency(const RunRow& row) {
    const FailureKind kind = row.failures.front().kind;
    return kind == FailureKind::inconsistency || kind == FailureKind::states_differ;
  }

  // Empty: they stay apart.
  std::string reason_to_join(const Cluster& small, const Cluster& large, std::uint64_t all_runs) const {
    if (large.guarantees.contains(full_name(small.guarantee))) return "";  // they were split
    if (!small.telltale.empty() && small.telltale == large.telltale) return "its runs logged the same unusual line";
    if (small.is_part || large.is_part) return "";
    if (small.guarantee.may_be_chance && large.guarantees.contains(small.guarantee.name))
      return "the same failure also occurs without that circumstance";
    std::vector<const BrokenGuarantee*> siblings;
    for (const auto& [name, other] : by_guarantee_) {
      if (other.guarantee.name == small.guarantee.name && !small.guarantees.contains(name))
        siblings.push_back(&other.guarantee);
      if (!small.guarantee.variant.empty() && other.guarantee.variant == small.guarantee.variant &&
          large.guarantees.contains(name))
        return "the circumstance is the same";
    }
    if (siblings.size() == 1 && (small.guarantee.variant.empty() || siblings[0]->variant.empty()) &&
        large.guarantees.contains(full_name(*siblings[0])))
      return "it is the same failure, and its circumstance is not observed in every run";
    // Only its main failure counts, since a rare symptom would otherwise be a bridge to every bug that has it too.
    const RunNumbers& of_large = shown_.at(full_name(large.guarantee));
    const RunNumbers& of_small = shown_.at(full_name(small.guarantee));
    const auto both = static_cast<std::uint64_t>(
        std::ranges::count_if(of_small, [&](std::uint64_t run) { return of_large.contains(run); }));
    // A bug that fails most runs accompanies any other.
    const double chance = std::pow(static_cast<double>(of_large.size()) / static_cast<double>(all_runs), both);
    if (both < 2 || both * 2 < std::min(of_small.size(), of_large.size()) ||
        both * 10 < std::max(of_small.size(), of_large.size()) || chance > 0.1)
      return "";
    return fmt::format("{} show both", counted(both, "run"));
  }

  std::map<std::string, Cluster> by_guarantee_;
  std::map<std::string, RunNumbers> shown_;  // by guarantee, also where another one was nearer to the cause
  std::uint64_t failed_ = 0;
};

FailureGroup group_of(Cluster cluster, const KnownFailure* entry, const PassedRuns& passed) {
  std::ranges::stable_sort(cluster.rows, {}, [&](const RunRow& run) {
    const bool is_typical = full_name(broken_guarantee(run.failures.front())) == full_name(cluster.guarantee);
    return std::tuple(run.is_further_failure, run.cause.needs.empty(), !is_shrunk(run), -static_cast<int>(run.kept),
                      !is_typical, run.bytes);
  });
  FailureGroup group{.fingerprint = cluster.rows.front().fingerprint,
                     .is_known = entry != nullptr,
                     .link = entry != nullptr ? entry->link : "",
                     .name = full_name(cluster.guarantee),
                     .title = cluster.guarantee.title,
                     .first_seen = std::ranges::min_element(cluster.rows, {}, &RunRow::started)->started,
                     .guarantees = std::move(cluster.guarantees),
                     .reasons = std::move(cluster.reasons),
                     .shared = shared_traits(cluster.rows, passed),
                     .lines = lines_of_all(cluster.rows, passed),
                     .telltale = cluster.telltale,
                     .compared_with = passed.runs,
                     .entry = entry != nullptr ? *entry : KnownFailure()};
  group.runs = std::move(cluster.rows);
  if (cluster.is_part) {
    group.reasons.emplace_back(
        "Other runs with this failure logged other lines or lack a needed fault, and are listed apart.");
    if (!group.telltale.empty()) group.title += fmt::format(", after “{}”", group.telltale);
  }
  return group;
}

}  // namespace

std::uint64_t FailureGroup::run_count() const {
  return count_runs(runs);
}

const RunRow& FailureGroup::smallest_run() const {
  return *std::ranges::min_element(
      runs, {}, [](const RunRow& run) { return std::pair(-static_cast<int>(run.kept), run.ok_operations); });
}

bool is_shrunk(const RunRow& run) {
  return !run.shrunk.empty() && run.kept != Kept::nothing;
}

std::vector<FailureGroup> group_failures(const std::vector<RunRow>& runs, const GroupingContext& context) {
  std::map<std::pair<std::string, const KnownFailure*>, Grouping> groupings;  // by target and entry
  for (const RunRow& run : runs) {
    std::map<const KnownFailure*, std::vector<RunRow>> by_entry;
    for (std::size_t at = 0; at < run.failures.size(); ++at)
      by_entry[context.find_known(run.failures[at], run.target)].push_back(row_of_failure(run, at));
    for (const auto& [entry, rows] : by_entry) groupings[{run.target, entry}].add_run(rows);
  }
  std::vector<FailureGroup> groups;
  for (auto& [key, grouping] : groupings) {
    const PassedRuns passed = context.passed_runs(key.first);
    for (Cluster& cluster : std::move(grouping).clusters(passed))
      groups.push_back(group_of(std::move(cluster), key.second, passed));
  }
  return groups;
}

std::vector<FailureGroup> split_by_fingerprint(const FailureGroup& group) {
  std::vector<FailureGroup> parts;
  for (const RunRow& run : group.runs) {
    auto part = std::ranges::find(parts, run.fingerprint, &FailureGroup::fingerprint);
    if (part == parts.end())
      part = parts.insert(
          part,
          {run.fingerprint, {}, group.is_known, group.link, group.seen_before, group.name, group.bisect, group.id});
    part->runs.push_back(run);
  }
  return parts;
}

}  // namespace ordeal::harness
