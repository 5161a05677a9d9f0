// Divides CPU time among the entries of a campaign that have a `share`. Pure; one thread.
//
// A turn goes to the entry that would be least ahead of its share after one more short run, so cheap entries come first
// and run more often. A run that has not ended counts with the mean cost of its entry. Until that is known, it counts
// with the highest mean of any entry; otherwise long runs would look cheap, and fill every slot. With equal shares, and
// runs of 1 s and 3 s:
//
//   cheap       1   2   3       4   5   6        CPU seconds after each run
//   expensive               3               6

#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>

#include "harness/campaign/campaign.h"

namespace ordeal::harness {

class CpuShares {
 public:
  explicit CpuShares(const Campaign& campaign);

  // Plans are positions in Campaign::plans. Those without a share are ignored.
  bool includes(std::size_t plan) const { return accounts_.contains(plan); }
  std::optional<std::size_t> next(const std::function<bool(std::size_t plan)>& is_ready) const;
  void take_turn(std::size_t plan);  // counts even if it gives no run, so that the other entries get theirs
  void finish(std::size_t plan, std::chrono::duration<double> cpu);

 private:
  struct Account {
    double share = 0, seconds = 0;
    int turns = 0, finished = 0;
  };
  std::map<std::size_t, Account> accounts_;
};

}  // namespace ordeal::harness
