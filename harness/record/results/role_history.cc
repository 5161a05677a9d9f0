#include "harness/record/results/role_history.h"

#include <algorithm>

#include "checker/status/leader_claim.h"
#include "checker/status/status_check.h"

namespace ordeal::harness {

void RoleHistory::observe(const checker::Event& event) {
  std::string role;
  if (event.f == checker::status_observation) {
    role = event.value.text_at("role");
  } else if (event.f == checker::leader_observation || event.f == repeated_claim) {
    role = event.value.field_or("leads", false) ? "leader" : "not leader";
  } else if (event.f == "exit" && latest_.contains(event.value.text_at("node"))) {  // else nothing would end the span
    role = "down";
  }
  if (role.empty()) return;
  const std::string node = event.value.text_at("node");
  const std::int64_t term = event.value.integer_at("term").value_or(0);
  if (const auto latest = latest_.find(node); latest != latest_.end()) {
    // A leader probe may lack the term that the status has.
    if (RoleSpan& span = spans_[latest->second]; span.role == role && (span.term == term || term == 0)) {
      span.last = event.time;
      return;
    }
  }
  latest_[node] = spans_.size();
  spans_.push_back({.node = node, .role = role, .term = term, .first = event.time, .last = event.time});
}

const RoleSpan* RoleHistory::at(const std::string& node, std::chrono::nanoseconds time) const {
  for (auto span = std::ranges::upper_bound(spans_, time, {}, &RoleSpan::first); span != spans_.begin();) {
    if ((--span)->node == node) return &*span;
  }
  return nullptr;
}

bool RoleHistory::leads_now(const std::string& node) const {
  return latest_.contains(node) && spans_[latest_.at(node)].leads();
}

}  // namespace ordeal::harness
