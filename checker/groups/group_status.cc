#include "checker/groups/group_status.h"

#include <fmt/format.h>

namespace ordeal::checker {

void GroupStatusCheck::observe(const Event& event) {
  if (event.process != nemesis_process) return;
  if (event.f == group_observation) {
    const Group group = group_in(event.value);
    if (group.is_under_test) under_test_ = group;
    // A replica that is moved away and back starts from nothing, within one life of its node.
    if (groups_[group.name].members != group.members) {
      if (violation_ && group.name == failing_group_ && !first_failure_)
        first_failure_ = groups_[group.name].check.finding({});
      groups_.erase(group.name);
    }
    groups_[group.name].members = group.members;
  } else if (event.f == group_status_observation) {
    const std::string& name = *reporting_.insert(event.value.text_at("group")).first;
    OfGroup& group = groups_[name];
    while (group.faults_seen < faults_.size()) group.check.observe(faults_[group.faults_seen++]);
    Event status = event;
    status.f = status_observation;
    group.check.observe(status);
    collect(group.check, name);
  } else {
    if (under_test_.is_role) ordinary_.observe(event);  // any other group has its own events
    if (!groups_.empty() && (event.f == folder_emptied || event.value.find("affects") != nullptr))
      faults_.push_back(event);
    collect(ordinary_, "");
  }
}

// An empty `group` stands for the ordinary events.
void GroupStatusCheck::collect(const StatusCheck& check, const std::string& group) {
  if (!check.violation()) return;
  const std::string& name = group.empty() ? under_test_.name : group;
  const std::string prefix = name.empty() ? "" : fmt::format("in group {}, ", name);
  for (const NamedViolation& one : check.anomalies())
    add_if_new(anomalies_, {one.anomaly, prefix + one.sentence, one.interval});
  if (violation_) return;
  violation_ = prefix + *check.violation();
  failing_group_ = group;
  failure_prefix_ = prefix;
}

Finding GroupStatusCheck::finding(const History& history) const {
  Finding finding = first_failure_
                        ? *first_failure_
                        : (failing_group_.empty() ? ordinary_ : groups_.at(failing_group_).check).finding(history);
  finding.summary.insert(0, failure_prefix_);
  if (violation_ || reporting_.empty()) return finding;
  return {finding.check, Verdict::valid,
          fmt::format("the nodes' reports agree within each group ({} checked)", reporting_.size())};
}

}  // namespace ordeal::checker
