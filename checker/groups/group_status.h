// Applies the status check to each group separately. Pure; one thread at a time.
//
// A `group-status` event is a `status` event with the further field `group`. Ordinary `status` events describe the
// group under test, which is the whole cluster if there are no roles.

#pragma once

#include "checker/groups/topology.h"
#include "checker/status/status_check.h"

namespace ordeal::checker {

inline constexpr const char* group_status_observation = "group-status";

class GroupStatusCheck final : public EventCheck {
 public:
  void observe(const Event& event) override;
  const std::optional<std::string>& violation() const override { return violation_; }
  Finding finding(const History& history) const override;
  NamedViolations anomalies() const override { return anomalies_; }

 private:
  struct OfGroup {
    StatusCheck check;
    std::size_t faults_seen = 0;
    std::vector<std::string> members;
  };

  void collect(const StatusCheck& check, const std::string& group);

  StatusCheck ordinary_;
  Group under_test_{.is_role = true};
  std::unordered_map<std::string, OfGroup> groups_;
  History faults_;  // a group catches up on them with its next status
  std::set<std::string> reporting_;
  std::optional<std::string> violation_;
  std::string failing_group_, failure_prefix_;  // of the first violation
  std::optional<Finding> first_failure_;        // only once the check of that group is gone
  NamedViolations anomalies_;
};

}  // namespace ordeal::checker
