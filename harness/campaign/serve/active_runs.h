// The runs that go on right now: run folders without results.json to which something was written within the last
// minute. Any thread.
//
// Only files are read, and no run notices. That is enough, since a run writes each event into its history before it
// goes on, and a line into ordeal.log for each fault.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/campaign/index/campaign_index.h"
#include "harness/record/directory/store_files.h"

namespace ordeal::harness {

struct ActiveRun {
  std::string folder{};       // below the store
  std::string plan{};         // the name of its plan
  std::uint64_t events = 0;   // in its history
  std::int64_t silent_s = 0;  // seconds since something was written
  std::string last_lines{};   // of ordeal.log
};

// `open`: campaigns that have not ended. `now_s`: since 1970.
std::vector<ActiveRun> active_runs(const StoreFiles& store, const std::vector<CampaignRow>& open, std::int64_t now_s);

// The value of `name: ` in a plan.yaml. Pure.
std::string name_in(std::string_view plan_yaml);

// The number of events in a history, by its last bytes: the last `"index":` in a complete line, plus one. 0: there is
// none. Pure.
std::uint64_t events_until(std::string_view end_of_history);

}  // namespace ordeal::harness
