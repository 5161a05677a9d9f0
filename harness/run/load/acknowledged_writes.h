// Knows what the keys may hold once the clients have stopped. Pure; one thread at a time.
//
// The idea: a check that allows stale reads cannot tell an old value from a lost write. A bank that forgets every
// transfer still has the right total. But after healing, a read must sooner or later reflect what was acknowledged:
//
//   register   write 1: ok, then write 2: ok, write 3: info       holds 2 or 3
//   list       append 1: ok, append 2: info                       contains 1
//   number     balance 100, deposit 5: ok, withdraw 2: info       is between 103 and 105
//
// Linearizable registers, lists and sets are followed too, because one read cannot tell whether it is stale or a write
// is gone for good. Other keys whose own check already demands this are only counted.

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "checker/event.h"
#include "harness/spec/plan/consistency_section.h"

namespace ordeal::harness {

class AcknowledgedWrites {
 public:
  // `checks`: those of the workload. `is_linearizable`: the run checks that its registers are.
  AcknowledgedWrites(std::vector<std::string> checks, Promised promised, bool is_linearizable = false)
      : checks_(std::move(checks)), promised_(std::move(promised)), is_linearizable_(is_linearizable) {}

  void observe(const checker::Event& event);

  bool contains(const std::string& key) const { return keys_.contains(key); }
  // What a successful read lacks, as a sentence; empty: nothing. No write may be in flight.
  std::string missing_from(const checker::Event& read) const;
  bool allows_stale_reads(const checker::Event& event) const { return !lenient_check_of(event).empty(); }
  // A few keys that once accepted a `write`, but not the last one; the most recent first.
  std::vector<std::string> keys_that_reject_writes() const;

 private:
  struct Version {
    checker::Value value{};
    std::uint64_t acknowledged = 0;  // an event index; the maximum if the write is indeterminate
    bool is_certain = true;
  };
  struct Range {
    std::int64_t min = 0, max = 0;
  };

  std::string_view check_of(const checker::Event& event) const;
  std::string_view lenient_check_of(const checker::Event& event) const;
  void apply(std::string_view check, const checker::Event& invocation, const checker::Event& completion);
  std::string mismatch(const std::string& key, const checker::Value& value) const;

  const std::vector<std::string> checks_;
  const Promised promised_;
  bool is_linearizable_;  // false also once an operation has changed a register in a way that is not followed
  std::unordered_set<std::string> keys_;
  std::map<std::string, std::uint64_t> last_write_failed_;  // the index of that event, by key
  std::map<checker::Process, checker::Event> invocations_;
  std::map<std::string, std::vector<Version>> registers_;
  std::map<std::string, checker::List> lists_;
  std::map<std::string, Range> numbers_;
};

}  // namespace ordeal::harness
