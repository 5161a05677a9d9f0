// What the steps of a script have done to each of their keys, as the history shows it. Any thread.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "checker/event.h"

namespace ordeal::harness {

struct StepKey {
  std::string name{};
  std::uint64_t first_write = 0, last_write = 0;  // the writes to all keys are numbered from 1; 0: none
  std::uint64_t unsettled = 0;                    // open and indeterminate writes, which may still take effect
  bool was_changed = false;                       // a write was acknowledged
  bool is_deleted = false;                        // by the last acknowledged write
};

class StepKeys {
 public:
  void observe(const checker::Event& event);  // an invocation or completion with a key

  std::vector<StepKey> all() const;  // in the order of their last writes
  StepKey at(const std::string& name) const;
  std::uint64_t writes() const;  // that were invoked so far

 private:
  mutable std::mutex mutex_;
  std::map<std::string, StepKey> keys_;
  std::uint64_t writes_ = 0;
};

// The names of at most `count` changed keys, a third of them deleted ones if there are enough. Each kind is spread
// evenly from the last of `keys` to the first, since new writes are in the log and old ones in a snapshot.
std::vector<std::string> sample_keys(const std::vector<StepKey>& keys, std::size_t count);

}  // namespace ordeal::harness
