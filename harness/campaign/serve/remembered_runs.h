// What `ordeal serve` remembers of single runs from one start to the next, in `single-runs.sqlite` of the store. The
// truth is in the runs' folders, so that a file that is missing, damaged or cannot be written costs only time. One
// thread; several processes may share the file.

#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <vector>

#include "harness/campaign/index/campaign_index.h"
#include "harness/campaign/index/database.h"

namespace ordeal::harness {

struct RememberedRun {
  std::uint64_t stamp = 0;  // of its results.json when it was read (StoreFiles::stamp)
  RunRow run{};
};

class RememberedRuns {
 public:
  explicit RememberedRuns(const std::filesystem::path& store);

  std::vector<RememberedRun> load();                  // all of them, in any order
  void save(const std::vector<RememberedRun>& runs);  // replaces what it has of the same folders

 private:
  std::unique_ptr<Database> database_;  // nullptr: nothing can be remembered here
};

}  // namespace ordeal::harness
