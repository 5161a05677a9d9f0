#include "harness/record/history/history_directory.h"

#include <algorithm>
#include <array>
#include <string>

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> named_history(const fs::path& folder) {
  for (const char* name : {"history.edn", "history.txt", "jepsen.log", "operations.json"}) {
    for (const char* compression : {"", ".gz", ".zst"}) {
      fs::path file = folder / (std::string(name) + compression);
      if (!fs::is_regular_file(file)) continue;
      fs::path watches = folder / (std::string("watch.json") + compression);
      if (name == std::string("operations.json") && fs::is_regular_file(watches))
        return {std::move(file), std::move(watches)};
      return {std::move(file)};
    }
  }
  return {};
}

// Skips only files that cannot be histories, so that no client is left out silently.
void add_possible_logs(const fs::path& folder, std::vector<fs::path>& files) {
  constexpr std::array others = {".md", ".html", ".svg", ".png", ".yaml", ".xml"};
  for (const fs::directory_entry& entry : fs::directory_iterator(folder)) {
    if (!entry.is_regular_file() || entry.path().filename().string().starts_with('.')) continue;
    if (std::find(others.begin(), others.end(), entry.path().extension().string()) == others.end())
      files.push_back(entry.path());
  }
}

std::vector<fs::path> histories_of_clients(const fs::path& folder) {
  std::vector<fs::path> files;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder)) {
    if (entry.is_directory() && entry.path().filename().string().starts_with("client"))
      add_possible_logs(entry.path(), files);
  }
  const bool is_ours = std::ranges::any_of(std::array{"history.jsonl", "target.yaml", "campaign.yaml", "latest"},
                                           [&](const char* name) { return fs::exists(folder / name); });
  if (files.empty() && !is_ours) {
    add_possible_logs(folder, files);
    if (files.size() < 2) files.clear();
  }
  std::sort(files.begin(), files.end());
  return files;
}

}  // namespace

std::vector<fs::path> history_files_in(const fs::path& folder) {
  std::vector<fs::path> files = named_history(folder);
  if (files.empty()) files = histories_of_clients(folder);
  // The link `latest` that Jepsen keeps in store and in store/NAME.
  if (files.empty() && fs::is_directory(folder / "latest")) files = named_history(folder / "latest");
  return files;
}

}  // namespace ordeal::harness
