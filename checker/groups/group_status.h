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
  std::string anomaly() const override { return decisive().anomaly(); }

 private:
  struct OfGroup {
    StatusCheck check;
    std::size_t faults_seen = 0;
    std::vector<std::string> members;
  };

  const StatusCheck& decisive() const;
  std::string attributed(const std::string& sentence) const;

  StatusCheck ordinary_;
  Group under_test_{.is_role = true};
  std::unordered_map<std::string, OfGroup> groups_;
  History faults_;  // a group catches up on them with its next status
  std::set<std::string> reporting_;
  std::optional<std::string> violation_, failing_group_;
};

}  // namespace ordeal::checker
