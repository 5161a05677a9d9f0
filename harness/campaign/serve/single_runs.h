// The runs of a store that belong to no campaign, as rows like those of the campaign index: runs of `ordeal run`,
// `scenario` and `compare` in PLAN/TIME-SEED, and the failures of `replay` in replay-TIME-SEED/NUMBER. One thread.
//
// No index lists them, so their folders are compared with what is remembered of them, and a results.json is read when
// it is new or has changed. That takes a few milliseconds each. So find() reads no more than a page of the newest, and
// whoever has time calls read_on() for the others.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "harness/campaign/index/campaign_index.h"
#include "harness/campaign/serve/remembered_runs.h"
#include "harness/record/directory/store_files.h"

namespace ordeal::harness {

// The folders of these runs, relative to the store, whatever is in them. The newest are first, by the times in their
// names.
std::vector<std::string> single_folders(const StoreFiles& store);

// "20261224T090613Z-7" becomes "2026-12-24T09:06:13Z"; empty: no such time is in the name. Pure.
std::string time_in(std::string_view name);

class SingleRuns {
 public:
  explicit SingleRuns(const StoreFiles& store);

  std::vector<RunRow> find(const RunFilter& filter, std::size_t most);  // the newest first, of those known by now
  std::optional<RunRow> read(const std::string& folder) const;  // any run, even of a campaign; nullopt: was not judged

  bool is_complete() const { return next_ == folders_.size(); }
  std::size_t unread() const;              // how many find() does not know yet
  void read_on(std::size_t most_results);  // goes on, until so many results.json were read

 private:
  const StoreFiles& store_;
  RememberedRuns remembered_;
  std::unordered_map<std::string, RememberedRun> known_;  // by folder; stamp 0: it was not judged
  std::vector<std::string> folders_;                      // as they were when they were listed last
  std::size_t next_ = 0;                                  // of folders_: the first not yet compared
  std::vector<RememberedRun> unsaved_;
};

}  // namespace ordeal::harness
