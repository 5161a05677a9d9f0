// Measures whether the cluster serves within its bounds: it accepts writes, its clients continue, and its members catch
// up. These are the only verdicts that need a running cluster. One thread.

#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/run/executor/membership.h"
#include "harness/run/executor/outcome.h"
#include "harness/spec/script/reserved_keys.h"

namespace ordeal::harness {

class Auditor;

class Service {
 public:
  using Time = RunContext::Time;
  using Duration = RunContext::Duration;

  // Both must outlive it.
  Service(const RunContext& run, const Membership& membership) : run_(run), membership_(membership) {}

  // service.cc
  bool accepts_writes() const { return try_write().holds == true; }
  bool serves_reads() const;
  Observation try_write(std::int64_t value = 1, const checker::Group* group = nullptr,
                        std::string_view key = probe_key) const;
  nemesis::Nodes committed_voters() const;

  // client_oracle.cc
  StepOutcome await_clients(const script::Await& await) const;
  Observation observe_clients() const;

  // convergence.cc
  std::vector<MemberProgress> await_indexes(const nemesis::Nodes& members, Duration timeout) const;
  std::vector<MemberProgress> await_convergence(
      Auditor& auditor) const;  // once all faults are healed and the load has stopped

  // final_write.cc
  // Writes to each group, and then to these keys. Call it last, because a write may free a stuck follower. `unhealed`
  // is what healing could not undo; empty: nothing.
  FinalWrites await_final_writes(const std::vector<std::string>& keys, const std::string& unhealed) const;

 private:
  Observation try_at_each_node(const script::Call& call, const checker::Group* group,
                               const std::function<bool(const checker::Event&)>& accepts) const;
  nemesis::Nodes nodes_that_write(const nemesis::Nodes& nodes) const;
  bool can_write_to(const checker::Group& group) const;
  StepOutcome diagnose_clients(Duration bound) const;

  std::vector<MemberProgress> await_members(Duration timeout, const std::function<Observation()>& write,
                                            const std::function<std::vector<MemberProgress>()>& compare) const;
  std::vector<MemberProgress> await_group_under_test(Auditor& auditor) const;
  std::vector<MemberProgress> await_other_groups() const;

  Observation try_read(std::int64_t value, const checker::Group* group, std::string_view key) const;
  bool write_and_read(const checker::Group* group, std::span<const std::string> keys, FinalWrites& writes) const;

  const RunContext& run_;
  const Membership& membership_;
};

}  // namespace ordeal::harness
