#include "harness/campaign/serve/active_runs.h"

#include <algorithm>
#include <charconv>
#include <iterator>

#include "harness/campaign/serve/single_runs.h"

namespace ordeal::harness {
namespace {

constexpr std::int64_t longest_silence_s = 60;  // a history stands still while it is judged
constexpr std::size_t most_at_once = 200;       // the newest ones of each campaign, and of all other runs
constexpr std::uint64_t end_of_log = 1500, end_of_history = 4096, begin_of_plan = 4096;

std::vector<std::string> candidates(const StoreFiles& store, const std::vector<CampaignRow>& open) {
  std::vector<std::string> folders;
  for (const CampaignRow& campaign : open) {
    const std::vector<StoreEntry> entries = store.list(campaign.folder);
    std::size_t found = 0;
    // A campaign names its runs by ascending numbers, so the newest are last.
    for (auto entry = entries.rbegin(); entry != entries.rend() && found < most_at_once; ++entry) {
      if (!entry->is_folder) continue;
      folders.push_back(campaign.folder + "/" + entry->name);
      ++found;
    }
  }
  const std::vector<std::string> singles = single_folders(store);
  std::copy_n(singles.begin(), std::min(most_at_once, singles.size()), std::back_inserter(folders));
  return folders;
}

std::string whole_lines(std::string text) {
  const std::size_t cut = text.size() < end_of_log ? 0 : text.find('\n') + 1;
  return text.substr(cut);
}

}  // namespace

std::string name_in(std::string_view plan_yaml) {
  constexpr std::string_view key = "name: ";
  while (!plan_yaml.empty()) {
    const std::string_view line = plan_yaml.substr(0, plan_yaml.find('\n'));
    if (line.starts_with(key)) return std::string(line.substr(key.size()));
    plan_yaml.remove_prefix(std::min(plan_yaml.size(), line.size() + 1));
  }
  return "";
}

std::uint64_t events_until(std::string_view text) {
  constexpr std::string_view field = "\"index\":";
  text = text.substr(0, text.rfind('\n') + 1);
  const std::size_t at = text.rfind(field);
  std::uint64_t index = 0;
  if (at == text.npos) return 0;
  std::from_chars(text.data() + at + field.size(), text.data() + text.size(), index);
  return index + 1;
}

std::vector<ActiveRun> active_runs(const StoreFiles& store, const std::vector<CampaignRow>& open, std::int64_t now_s) {
  std::vector<ActiveRun> playing;
  for (const std::string& folder : candidates(store, open)) {
    if (store.stamp(folder + "/results.json") != 0) continue;
    std::int64_t changed_s = 0;
    for (const char* file : {"/history.jsonl", "/ordeal.log"}) {
      if (const auto about = store.open(folder + file)) changed_s = std::max(changed_s, about->changed_s);
    }
    if (now_s - changed_s > longest_silence_s) continue;
    playing.push_back({.folder = folder,
                       .plan = name_in(store.read(folder + "/plan.yaml", begin_of_plan)),
                       .events = events_until(store.read_end(folder + "/history.jsonl", end_of_history)),
                       .silent_s = std::max<std::int64_t>(0, now_s - changed_s),
                       .last_lines = whole_lines(store.read_end(folder + "/ordeal.log", end_of_log))});
  }
  return playing;
}

}  // namespace ordeal::harness
