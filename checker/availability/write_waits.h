// Measures the waits between the successful writes to a cluster, or to one of its groups, by the rules of
// availability_check.h. Pure; one thread at a time.

#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "checker/availability/cluster_health.h"
#include "checker/availability/tcp_backoff.h"

namespace ordeal::checker {

inline constexpr std::chrono::nanoseconds longest_silence = std::chrono::seconds(1);
inline constexpr std::chrono::nanoseconds shortest_recovery = std::chrono::seconds(2);

// What the history has shown so far about all groups.
struct LoadConditions {
  const std::chrono::nanoseconds within;
  const std::chrono::nanoseconds settled = std::max(within / 3, shortest_recovery);  // the allowance for a recovery
  bool is_under_load = false;
  std::chrono::nanoseconds time{0};
  std::chrono::nanoseconds awake{0};  // like `time`, but each silence counts at most `longest_silence`
  Epoch epoch = 0;
  std::vector<std::chrono::nanoseconds> epoch_times{time};  // when each began
  std::vector<HealthProblem> problems{};
  TcpBackoff backoff{within};
};

// The nodes that must serve the writes.
struct HealthyNodes {
  std::vector<std::string> names;
  Epoch since = 0;
  bool is_one_majority = true;  // false: they form several quorums, and any change may need another recovery
  std::map<std::string, Epoch> rejoined{};  // healthy for a shorter time; one of them may be the leader
};

struct WriteOutage {
  std::chrono::nanoseconds from{0}, to{0};
  std::string sentence;
  std::vector<std::string> faults{};
  std::string last_error{};  // with its event, so that the response is kept
};

class WriteWaits {
 public:
  // `group` is nullopt for all writes together, and empty for the keys without a known group.
  WriteWaits(const LoadConditions& conditions, std::optional<std::string> group);

  void advance();  // to the time of the conditions; call it before any other change
  void observe(const Event& write);
  void check_wait();  // call it before the problems of the conditions change
  void set_healthy(std::optional<HealthyNodes> healthy, bool has_other_members);
  void restart_wait();
  void end_wait();

  bool is_idle() const;  // nobody has tried to write for the whole bound
  const std::optional<WriteOutage>& outage() const { return outage_; }
  const std::map<std::chrono::nanoseconds, WriteOutage>& proven_outages() const { return proven_; }  // by their start
  // An outage during a later fault that TCP may explain, as may a missing failover. Empty: there was none.
  const std::string& doubt() const { return doubt_; }
  bool is_mostly_unchecked() const { return 2 * unchecked_ > load_; }
  std::string summary() const;

 private:
  using Duration = std::chrono::nanoseconds;

  // Running totals; two of them are subtracted to measure what lies between.
  struct Moment {
    Duration time{0};
    Duration wanted{0};  // the part of `time` in which a client wanted to write and the harness was awake
    std::uint64_t failed = 0, open = 0;  // writes
  };
  // The time since the last successful write.
  struct Wait {
    Moment from{}, last_reset{};  // no healthy period begins before either
    std::map<Epoch, Moment> epochs{};
    Duration overdue{0}, healthy{0}, longest_healthy{0};
    std::map<std::string, Duration> causes{};  // the faults that excused it
    std::map<HealthProblem, Duration> last_active{};
  };
  struct OpenWrite {
    std::string node;
    Duration invoked{0};
  };

  std::uint64_t failures_since(const Moment& since) const;
  const Moment& healthy_since() const;
  bool is_healthy(const std::string& node) const;
  bool writes_still_fail() const;
  bool has_late_hanging_write(const Moment& since) const;
  void check_bound();
  void report(Duration from, const std::string& evidence);
  void leave_unchecked(const std::map<std::string, Duration>& causes);

  const LoadConditions& conditions_;
  const std::optional<std::string> group_;
  std::optional<HealthyNodes> healthy_;
  std::unordered_map<Process, OpenWrite> open_;
  Moment now_;
  Duration awake_, last_write_;
  Duration last_failure_{0};  // at a healthy node, on the clock `wanted`
  Epoch served_in_ = 0;       // of the last successful write
  std::string last_error_, doubt_;
  Wait wait_;
  Duration load_{0}, healthy_load_{0}, unchecked_{0}, longest_wait_{0};
  std::map<std::string, Duration> causes_;
  std::optional<WriteOutage> outage_;                       // the longest
  std::map<std::chrono::nanoseconds, WriteOutage> proven_;  // those that TCP does not explain
};

}  // namespace ordeal::checker
