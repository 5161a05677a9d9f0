#include "harness/campaign/index/retention.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

#include "harness/verdict/diagnosis/broken_guarantee.h"

namespace ordeal::harness {
namespace {

// Runs with the same key show the same failure, so only a few of them stay complete. A rare bug may share its
// fingerprint with a frequent one, and differ only in its circumstance or its last unusual line.
std::string retention_key(const RunRow& run) {
  std::string key = run.fingerprint + run.symptom;
  for (const RunFailure& failure : run.failures) {
    const auto is_telling = [&](const Trait& trait) {
      return !trait.file.empty() && trait.passed_runs == 0 && std::ranges::count(failure.uncommon, trait.text) > 0;
    };
    const auto line = std::find_if(failure.unusual.rbegin(), failure.unusual.rend(), is_telling);
    key += failure.fingerprint + broken_guarantee(failure).variant + (line == failure.unusual.rend() ? "" : line->text);
  }
  return key;
}

// Failures whose folders are complete, by their keys, the newest first.
std::map<std::string, std::vector<const RunRow*>> whole_failures(const std::vector<RunRow>& runs) {
  std::map<std::string, std::vector<const RunRow*>> groups;
  for (const RunRow& run : runs) {
    if (run.kept == Kept::all) groups[retention_key(run)].push_back(&run);
  }
  return groups;
}

}  // namespace

std::vector<RetentionChange> retention_changes(const std::vector<RunRow>& runs, const KeepRules& rules,
                                               const std::string& oldest) {
  std::map<const RunRow*, Kept> changes;
  std::set<const RunRow*> newest;  // the newest failure of each fingerprint
  const auto few = static_cast<std::size_t>(rules.failures);
  for (auto& [fingerprint, group] : whole_failures(runs)) {
    newest.insert(group.front());
    std::vector<const RunRow*> others(group.begin() + static_cast<std::ptrdiff_t>(std::min(few, group.size())),
                                      group.end());
    std::ranges::stable_sort(others, {}, [](const RunRow* run) { return run->bytes; });
    for (std::size_t at = few; at < others.size(); ++at) changes[others[at]] = Kept::results;
  }
  // One run with a large state takes the space of a thousand reports, so its node data goes first.
  constexpr std::uint64_t large = 256 << 20;
  std::uint64_t total = 0;
  for (const RunRow& run : runs) total += changes.contains(&run) || run.started <= oldest ? 0 : run.bytes;
  for (auto run = runs.rbegin(); run != runs.rend() && total > rules.size; ++run) {
    const bool is_expendable = run->kept == Kept::all && run->started > oldest && !newest.contains(&*run);
    if (is_expendable && run->bytes > large && changes.emplace(&*run, Kept::results).second) total -= run->bytes;
  }
  const auto is_last_failure = [&](const RunRow& run) { return newest.contains(&run) && !run.fingerprint.empty(); };
  std::uint64_t bytes = 0;
  for (const RunRow& run : runs) {
    if (run.started <= oldest && !is_last_failure(run)) changes[&run] = Kept::nothing;
    if (changes.contains(&run)) continue;  // what is left of it is small
    bytes += run.bytes;
    if (bytes > rules.size && !newest.contains(&run)) changes[&run] = Kept::nothing;
  }
  std::vector<RetentionChange> all;
  for (const RunRow& run : runs) {
    if (const auto change = changes.find(&run); change != changes.end()) {
      all.push_back({.run = &run, .kept = change->second});
    }
  }
  return all;
}

bool is_of_a_run(const std::filesystem::path& folder) {
  constexpr std::ptrdiff_t parts = 4;
  const auto is_no_name = [](const std::filesystem::path& part) { return part.empty() || part == "." || part == ".."; };
  return std::distance(folder.begin(), folder.end()) == parts && *folder.begin() == "campaigns" &&
         std::none_of(folder.begin(), folder.end(), is_no_name);
}

}  // namespace ordeal::harness
