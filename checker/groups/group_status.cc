#include "checker/groups/group_status.h"

#include <fmt/format.h>

namespace ordeal::checker {

void GroupStatusCheck::observe(const Event& event) {
  if (event.process != nemesis_process || failing_group_) return;
  if (event.f == group_observation) {
    const Group group = group_in(event.value);
    if (group.is_under_test) under_test_ = group;
    // A replica that is moved away and back starts from nothing, within one life of its node.
    if (groups_[group.name].members != group.members) groups_.erase(group.name);
    groups_[group.name].members = group.members;
  } else if (event.f == group_status_observation) {
    const std::string& name = *reporting_.insert(event.value.text_at("group")).first;
    OfGroup& group = groups_[name];
    while (group.faults_seen < faults_.size()) group.check.observe(faults_[group.faults_seen++]);
    Event status = event;
    status.f = status_observation;
    group.check.observe(status);
    if (!violation_ && group.check.violation()) failing_group_ = name;
  } else {
    if (under_test_.is_role) ordinary_.observe(event);  // any other group has its own events
    if (!groups_.empty() && (event.f == folder_emptied || event.value.find("affects") != nullptr))
      faults_.push_back(event);
  }
  if (!violation_ && decisive().violation()) violation_ = attributed(*decisive().violation());
}

const StatusCheck& GroupStatusCheck::decisive() const {
  return failing_group_ ? groups_.at(*failing_group_).check : ordinary_;
}

std::string GroupStatusCheck::attributed(const std::string& sentence) const {
  const std::string name = failing_group_.value_or(under_test_.name);
  return name.empty() ? sentence : fmt::format("in group {}, {}", name, sentence);
}

Finding GroupStatusCheck::finding(const History& history) const {
  Finding finding = decisive().finding(history);
  if (violation_) finding.summary = attributed(finding.summary);
  if (violation_ || reporting_.empty()) return finding;
  return {finding.check, Verdict::valid,
          fmt::format("the nodes' reports agree within each group ({} checked)", reporting_.size())};
}

}  // namespace ordeal::checker
