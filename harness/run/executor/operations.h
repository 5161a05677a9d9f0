// Performs the steps of spec/script/operations.h, whose nodes are named n1, n2, ..., and records the beginning and the
// end of each. The audit decides whether the data is right afterwards. One thread.

#pragma once

#include <optional>
#include <string>

#include "harness/run/executor/auditor.h"
#include "harness/run/executor/service.h"

namespace ordeal::harness {

class Operations {
 public:
  // All of them must outlive it.
  Operations(RunContext& run, Membership& membership, const Service& service, Auditor& auditor)
      : run_(run), membership_(membership), service_(service), auditor_(auditor) {}

  StepOutcome perform(const script::Backup& step);
  // Calls `end_requests` when no fault would keep a request waiting, except for those that make nodes absent.
  StepOutcome perform(const script::Rebuild& step, const std::function<void()>& end_requests);
  StepOutcome perform(const script::MoveMember& step);

  // A restore or recovery has failed after ordeal had stopped or emptied the nodes, so their state proves nothing.
  bool has_lost_cluster() const { return has_lost_cluster_; }

 private:
  checker::OperatorAction begin(std::string kind, std::vector<std::string> nodes) const;
  void end(checker::OperatorAction action, bool has_succeeded, std::string note) const;
  std::string start_new_cluster(const nemesis::Node& survivor, nemesis::Node& leader);

  RunContext& run_;
  Membership& membership_;
  const Service& service_;
  Auditor& auditor_;
  bool has_backup_ = false, has_lost_cluster_ = false;
};

}  // namespace ordeal::harness
