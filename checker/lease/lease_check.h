// Checks keys that are attached to leases with a lifetime. Pure; one thread at a time.
//
// The idea: a server starts a lease's timer after the request was invoked. So each successful grant or renewal
// guarantees the key from its invocation until the TTL has passed, whatever clock the server has:
//
//   renew, TTL 2 s   |--|
//   guaranteed       |--------------------|
//   read: nil                      |--|          the lease expired early
//
// Nor may a renewal fail with the error `lease-expired` in that time.
//
// A lease has ended once a revocation or a read of nil has completed. No later renewal may succeed, and no later read
// may find the key.
//
// The upper bound is loose, because servers round the TTL up, and a new leader starts all timers again. The key must be
// gone after twice the TTL plus `grace`, counted from a read that found it, during which nothing was renewed, no fault
// was active, and no leader changed. Neither bound applies while a fault changes a clock.

#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checker/event_check.h"
#include "checker/evidence.h"
#include "checker/status/leader_claim.h"

namespace ordeal::checker {

// The `ttl` of a grant's value, which is in seconds and may be quoted. 0: it is missing, or no plausible duration.
std::chrono::nanoseconds lease_ttl(const Value& grant);

class LeaseCheck final : public ObjectCheck {
 public:
  static constexpr std::chrono::seconds grace{8};

  void begin_with(const Value&) override {}  // a key exists only from its grant on
  void observe(const Event& event) override;
  Finding finding(const History& history) const override;  // not_exercised: no lease was seen to expire
  NamedViolations anomalies() const override;
  std::size_t bytes() const override { return leases_.size() * 256; }
  std::string initially() const override { return "nothing"; }

 private:
  using Time = std::chrono::nanoseconds;
  struct Call {
    OperationPlace place{};
    Time invoked{0}, completed{0};
    Time requested_ttl{0};  // of a grant
  };
  struct Lease {
    Time ttl{0};              // 0: unknown
    Call grant{}, renewal{};  // the second is the successful grant or renewal that was invoked last
    int open_renewals = 0;
    int revocations = 0;           // that may have taken effect
    std::optional<Call> end{};     // the first proof of it
    bool has_expired = false;      // `end` is a read, and nobody had tried to revoke the lease
    std::optional<Call> unused{};  // the first read since the last disturbance or renewal
  };
  struct Violation {
    std::string anomaly, sentence, key;
    Call culprit, other;
    bool depends_on_time = false;
  };

  void observe_fault(const Event& event);
  void complete(const Event& event, const Call& call, Lease& lease);
  void check_lifetime(const std::string& key, const Lease& lease);
  void check_denial(const std::string& key, const Call& denial, const Lease& lease);
  void add(Violation violation);
  std::vector<Violation> standing() const;

  std::map<std::string, Lease> leases_;  // by key
  std::map<Process, Call> open_;
  std::map<std::pair<std::string, std::string>, Violation> violations_;  // the first, by key and anomaly
  std::set<std::int64_t> active_faults_;
  std::map<std::int64_t, Interval> clock_faults_;
  std::optional<LeaderClaim> leader_;
  Time last_disturbance_{0};
  bool has_times_ = false;
};

}  // namespace ordeal::checker
