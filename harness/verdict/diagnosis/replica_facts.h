// What the nodes did before a failure that a correct Raft does not do, for any workload. These facts only tell
// bugs apart, and never change a verdict. Pure; one thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "checker/event.h"
#include "harness/verdict/diagnosis/isolations.h"
#include "harness/verdict/diagnosis/seen_circumstance.h"

namespace ordeal::harness {

class ReplicaFacts {
 public:
  explicit ReplicaFacts(const Isolations& isolations) : isolations_(isolations) {}  // which must outlive this

  void observe(const checker::Event& event);  // the events up to the failure, in order
  const std::optional<SeenCircumstance>& isolated_write() const { return isolated_write_; }
  std::optional<SeenCircumstance> outage() const;  // by the last reports of the nodes

 private:
  struct Report {
    std::string node{};
    std::chrono::nanoseconds time{0};
    bool leads = false;
    std::int64_t term = 0, commit = 0;  // 0: not reported
    std::chrono::nanoseconds role_since{0}, commit_since{0};
  };

  void observe_operation(const checker::Event& event);
  void observe_report(Report report);

  const Isolations& isolations_;
  std::chrono::nanoseconds now_{0};
  std::map<checker::Process, std::chrono::nanoseconds> invoked_;
  std::map<std::string, Report> last_;  // by node
  std::optional<SeenCircumstance> isolated_write_;
};

}  // namespace ordeal::harness
