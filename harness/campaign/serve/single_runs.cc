#include "harness/campaign/serve/single_runs.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <utility>

#include "harness/record/results/results_json.h"

namespace ordeal::harness {
namespace {

constexpr std::uint64_t longest_results = std::uint64_t{64} << 20;
constexpr std::size_t read_by_a_page = 60;   // more than a page shows
constexpr std::size_t most_compared = 5000;  // by one call: microseconds each, unless the disk is slow
constexpr std::size_t saved_at_once = 500;

RunRow row_of(const Results& results, const std::string& folder) {
  const RunOutcome outcome = classify_run(results);
  RunRow run{.plan = results.plan,
             .build = std::filesystem::path(results.build.program).filename().string(),
             .seed = results.seed,
             .started = results.started.empty() ? time_in(folder) : results.started,
             .outcome = outcome.status,
             .why = outcome.reason,
             .folder = folder,
             .kept = Kept::all};
  record_results(results, run);
  return run;
}

}  // namespace

std::string time_in(std::string_view name) {
  constexpr std::string_view shape = "00000000T000000Z";
  for (; name.size() >= shape.size(); name.remove_prefix(1)) {
    const auto fits = [](char wanted, char is) { return wanted == '0' ? is >= '0' && is <= '9' : is == wanted; };
    if (!std::equal(shape.begin(), shape.end(), name.begin(), fits)) continue;
    std::string time(name.substr(0, shape.size()));
    for (const auto& [at, mark] : {std::pair{13, ':'}, {11, ':'}, {6, '-'}, {4, '-'}}) {
      time.insert(static_cast<std::size_t>(at), 1, mark);
    }
    return time;
  }
  return "";
}

std::vector<std::string> single_folders(const StoreFiles& store) {
  std::vector<std::pair<std::string, std::string>> found;  // by time
  for (const StoreEntry& plan : store.list("")) {
    if (!plan.is_folder || plan.name == "campaigns" || plan.name == "builds") continue;
    for (const StoreEntry& run : store.list(plan.name)) {
      std::string folder = plan.name + "/" + run.name;
      std::string began = run.is_folder ? time_in(folder) : "";
      if (!began.empty()) found.emplace_back(std::move(began), std::move(folder));
    }
  }
  std::ranges::sort(found, std::greater());
  std::vector<std::string> folders;
  for (auto& [began, folder] : found) folders.push_back(std::move(folder));
  return folders;
}

SingleRuns::SingleRuns(const StoreFiles& store) : store_(store), remembered_(store.path()) {
  for (RememberedRun& one : remembered_.load()) {
    std::string folder = one.run.folder;
    known_.emplace(std::move(folder), std::move(one));
  }
  folders_ = single_folders(store_);
}

std::optional<RunRow> SingleRuns::read(const std::string& folder) const {
  const std::string file = folder + "/results.json";
  if (store_.stamp(file) == 0) return std::nullopt;
  try {
    return row_of(results_from_json(store_.read(file, longest_results), file), folder);
  } catch (const std::exception& damaged) {
    return RunRow{.started = time_in(folder),
                  .outcome = RunStatus::inconclusive,
                  .verdict = "unknown",
                  .why = damaged.what(),
                  .folder = folder,
                  .kept = Kept::all};
  }
}

void SingleRuns::read_on(std::size_t most_results) {
  std::size_t compared = 0;
  for (std::size_t results = 0; results < most_results && compared < most_compared && !is_complete(); ++compared) {
    const std::string& folder = folders_[next_++];
    const std::uint64_t stamp = store_.stamp(folder + "/results.json");
    RememberedRun& known = known_[folder];
    if (known.stamp == stamp) continue;
    ++results;
    known = {.stamp = stamp, .run = read(folder).value_or(RunRow{})};
    if (stamp != 0) unsaved_.push_back(known);
  }
  if (is_complete() || unsaved_.size() >= saved_at_once) remembered_.save(std::exchange(unsaved_, {}));
}

std::size_t SingleRuns::unread() const {
  const auto is_unknown = [&](const std::string& folder) { return !known_.contains(folder); };
  return static_cast<std::size_t>(
      std::count_if(folders_.begin() + static_cast<std::ptrdiff_t>(next_), folders_.end(), is_unknown));
}

std::vector<RunRow> SingleRuns::find(const RunFilter& filter, std::size_t most) {
  std::vector<RunRow> found;
  if (filter.campaign != 0) return found;
  folders_ = single_folders(store_);
  next_ = 0;
  read_on(read_by_a_page);
  for (const std::string& folder : folders_) {
    if (found.size() == most) break;
    const auto known = known_.find(folder);
    if (known == known_.end() || known->second.stamp == 0) continue;
    if (matches(filter, known->second.run)) found.push_back(known->second.run);
  }
  return found;
}

}  // namespace ordeal::harness
