// Decides from the audits in a history whether a replica holds what it should. Pure; one thread at a time.
//
// The idea: an old value at a replica may be lag, but not once the replica has applied a later write. Even that may
// pass, as while a server replays its log over a newer state. So a wrong value is only a *doubt*. It becomes a
// violation if it stays for the whole bound in which the harness waits for the replica:
//
//   write x 1: ok    write y 2: ok    n2 holds y = nil, x = nil     n2 lags
//                                     n2 holds y = 2, x = nil       a doubt that lag does not explain
//                                     the same 10 s later           n2 has lost the write of x
//
// The writes of other keys than registers are not followed. For those keys and for the member list, replicas that have
// applied the same write must agree. A value that nobody wrote and a changed revision need no waiting.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checker/audit/rebuilt_state.h"
#include "checker/event_check.h"

namespace ordeal::checker {

struct AuditOptions {
  // Whether an operation or a probe with a key is one on a register.
  std::function<bool(const Event&)> is_register = [](const Event&) { return true; };
  bool is_linearizable = true;  // false: an older write may win, so replicas are only compared with each other
  bool backup_may_lag = false, backup_is_atomic = true;
};

class AuditCheck final : public EventCheck {
 public:
  using Time = WriteLog::Time;

  struct Doubt {
    std::string node, key;  // without a key, it is about the members
    Value value;
    std::string sentence{};
    Time since{0};  // the replica has held the value from then on
    bool is_beyond_lag = false;
    bool is_reported = false;
  };

  explicit AuditCheck(AuditOptions options) : options_(std::move(options)) {}

  void observe(const Event& event) override;
  const std::optional<std::string>& violation() const override { return first_; }
  Finding finding(const History& history) const override;
  NamedViolations anomalies() const override;

  // For the harness, which chooses its next reads by them.
  const std::vector<Doubt>& doubts() const { return latest_doubts_; }  // of the last audit, without violations
  std::size_t violations() const { return violations_; }
  const WriteLog& writes() const { return log_; }
  // The node has applied a write that began at this time or later, as the last audit of it shows.
  Time progress(const std::string& node) const { return progress_.contains(node) ? progress_.at(node) : Time::min(); }
  // Whether the last restore or recovery had to keep anything, or has kept it.
  bool rebuild_was_tested() const { return rebuild_was_tested_; }

 private:
  struct Proof {
    NamedViolation violation;
    std::string node;
    std::vector<std::string> keys;  // read by the audit, the wrong one last; none: it is about the members
    std::vector<OperationPlace> writes;
    std::uint64_t audit = 0;  // the index of its event
  };
  struct Suspicion {
    Doubt doubt;
    std::string anomaly, later_key{};  // that key shows a later write
    std::vector<OperationPlace> writes{};
  };
  struct SeenRevisions {
    KeyState state;
    std::string node;
    Time began;
  };

  void follow(const OperatorAction& action, Time time);
  void check_rebuilt(const Audit& audit);
  void compare_with_writes(const Audit& audit, const Replica& replica, std::vector<Suspicion>& found);
  void compare_replicas(const Audit& audit, std::vector<Suspicion>& found) const;
  void compare_revisions(const Audit& audit, const Replica& replica);
  void weigh(const Audit& audit, std::vector<Suspicion> found);
  void report(const std::string& anomaly, const std::string& sentence, Proof proof);

  const AuditOptions options_;
  WriteLog log_;
  std::uint64_t next_forgetting_ = 1 << 16;  // writes
  Process reader_ = 0;
  std::uint64_t index_ = 0;  // this and the next are those of the current event
  Time now_{0};

  std::map<std::pair<std::string, std::string>, Doubt> doubts_;  // by node and key
  std::vector<Doubt> latest_doubts_;
  std::map<std::string, Time> progress_;
  std::map<std::string, SeenRevisions> revisions_;  // by key
  std::map<Time, std::int64_t> reached_;            // the highest revision that had been seen by each time

  StateSource backup_, source_;  // the second is that of the last restore or recovery
  Time action_began_{0}, applied_by_survivor_ = Time::min();
  std::string rebuild_;  // "restore" or "recover"
  bool rebuild_was_tested_ = false;

  std::uint64_t reads_ = 0;
  std::set<std::string> nodes_, keys_;
  std::set<std::string> own_state_read_;  // the nodes that are known to have served an audit themselves
  std::vector<Proof> proofs_;             // the first of each anomaly
  std::size_t violations_ = 0;
  std::optional<std::string> first_;
};

}  // namespace ordeal::checker
