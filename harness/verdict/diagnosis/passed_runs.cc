#include "harness/verdict/diagnosis/passed_runs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "harness/record/directory/run_directory.h"
#include "harness/record/results/stored_json.h"
#include "harness/text/short_hash.h"

namespace ordeal::harness {

BOOST_DESCRIBE_STRUCT(TraitCount, (), (runs, most_times))
BOOST_DESCRIBE_STRUCT(PassedRuns, (), (runs, traits))

namespace {

namespace fs = std::filesystem;

// No verdict depends on the file, so a damaged one counts as empty.
PassedRuns passed_runs_in(const fs::path& file) {
  return exists(file) ? try_from_json<PassedRuns>(read_file(file)).value_or(PassedRuns()) : PassedRuns();
}

std::vector<fs::path> entries_of(const fs::path& directory) {
  std::error_code no_directory;
  return {fs::directory_iterator(directory, no_directory), fs::directory_iterator()};
}

}  // namespace

void PassedRuns::add(const PassedRuns& more) {
  constexpr std::size_t most_traits = 10'000;  // a target may log random words
  runs += more.runs;
  for (const auto& [text, count] : more.traits) {
    if (traits.size() >= most_traits && !traits.contains(text)) continue;
    TraitCount& sum = traits[text];
    sum = {sum.runs + count.runs, std::max(sum.most_times, count.most_times)};
  }
}

TraitCount PassedRuns::count_of(const std::string& text) const {
  const auto found = traits.find(text);
  return found == traits.end() ? TraitCount() : found->second;
}

bool PassedRuns::is_unusual(const std::string& text) const {
  return runs >= fewest_passed_runs && count_of(text).runs * 50 <= runs;
}

void save_passed_runs(const fs::path& campaign, std::uint64_t shard, const std::string& target,
                      const PassedRuns& more) {
  const fs::path file = campaign / fmt::format("{}.{}{}", short_hash(target), shard, passed_runs_extension);
  PassedRuns all = passed_runs_in(file);
  all.add(more);
  write_file(file, to_json_line(all));
}

PassedRuns passed_runs_near(const fs::path& directory, const std::string& target) {
  constexpr std::uint64_t enough_runs = 300;
  const char* default_store = std::getenv("ORDEAL_STORE");
  fs::path store = default_store != nullptr ? default_store : "store", own;  // a campaign is STORE/campaigns/NAME/TIME
  std::error_code unreadable;
  for (fs::path at = fs::weakly_canonical(directory, unreadable); at.has_relative_path(); at = at.parent_path()) {
    if (at.parent_path().parent_path().filename() == "campaigns") own = at;
    if (!exists(at / "campaigns.sqlite", unreadable)) continue;
    store = at;
    break;
  }
  std::vector<fs::path> campaigns;
  for (const fs::path& series : entries_of(store / "campaigns"))
    std::ranges::copy(entries_of(series), std::back_inserter(campaigns));
  const auto age = [&](const fs::path& campaign) { return std::pair(campaign.filename(), campaign == own); };
  std::ranges::sort(campaigns, std::greater(), age);
  PassedRuns all;
  for (const fs::path& campaign : campaigns) {
    if (all.runs >= enough_runs || (!own.empty() && age(campaign) > age(own))) continue;
    for (const fs::path& file : entries_of(campaign)) {
      if (file.extension() == passed_runs_extension && file.stem().stem() == short_hash(target))
        all.add(passed_runs_in(file));
    }
  }
  return all;
}

}  // namespace ordeal::harness
