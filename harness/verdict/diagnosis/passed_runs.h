// What the passed runs of a target did, as the background against which a failed run stands out. Each shard of a
// campaign keeps one small file per target in the campaign's directory. Any thread, but one writer per shard.

#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/record/results/trait.h"

namespace ordeal::harness {

inline constexpr const char* passed_runs_extension = ".passed";
inline constexpr std::uint64_t fewest_passed_runs = 10;  // for a comparison, since fewer lack too much by chance

struct TraitCount {
  std::uint64_t runs = 0, most_times = 0;
};

struct PassedRuns {
  std::uint64_t runs = 0;
  std::map<std::string, TraitCount> traits{};  // by text

  void add(const PassedRuns& more);
  TraitCount count_of(const std::string& text) const;
  // At most one passed run in fifty has it.
  bool is_unusual(const std::string& text) const;
};

void save_passed_runs(const std::filesystem::path& campaign, std::uint64_t shard, const std::string& target,
                      const PassedRuns& more);  // adds to what the file holds

// Those of the campaign that contains `directory`, and of the campaigns before it until there are a few hundred runs.
// For any other directory, those of the newest campaigns in its store, or else in the default store.
PassedRuns passed_runs_near(const std::filesystem::path& directory, const std::string& target);

}  // namespace ordeal::harness
