#include "harness/verdict/step_down_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "checker/pipeline/check_kind.h"
#include "checker/status/leader_claim.h"
#include "harness/record/results/role_history.h"
#include "harness/text/quantities.h"
#include "nemesis/plan/fault.h"
#include "nemesis/plan/voting_group.h"

namespace ordeal::harness {

void StepDownCheck::observe(const checker::Event& event) {
  if (const std::optional<checker::Affected> fault = checker::affected_by(event)) {
    if (fault->voters) voters_ = fault->voters->nodes;
    auto& faults = event.f == nemesis::Partition::name ? partitions_ : other_faults_;
    faults.erase(fault->fault);
    if (!fault->nobody()) faults.emplace(fault->fault, *fault);
    std::erase_if(cut_off_since_, [this](const auto& one) { return !is_cut_off(one.first); });
    for (const std::string& node : voters_) {
      if (is_cut_off(node)) cut_off_since_.try_emplace(node, event.time);
    }
    return;
  }
  const auto cut_off = cut_off_since_.find(event.value.text_at("node"));
  if (cut_off == cut_off_since_.end()) return;
  const std::optional<checker::LeaderClaim> claim = checker::leader_claim_of(event);
  const bool leads = event.f == repeated_claim || (claim && claim->leads);
  if (!leads || event.time - cut_off->second <= longest_.to - longest_.from) return;
  slowest_ = cut_off->first;
  longest_ = {cut_off->second, event.time};
}

bool StepDownCheck::is_cut_off(const std::string& node) const {
  if (std::ranges::count(voters_, node) == 0) return false;
  for (const auto& [id, fault] : other_faults_) {
    const bool delays_its_packets =
        std::ranges::count(fault.links, node, &std::pair<std::string, std::string>::first) > 0;
    if (fault.unknown || delays_its_packets || std::ranges::count(fault.nodes, node) > 0) return false;
  }
  nemesis::Nodes heard(voters_.begin(), voters_.end());
  for (const auto& [id, partition] : partitions_) {
    for (const auto& [receiver, sender] : partition.links) {
      if (receiver == node) heard.erase(sender);
    }
  }
  return !nemesis::VotingGroup(voters_).has_majority_in(heard);
}

std::optional<checker::Finding> StepDownCheck::finding(std::chrono::nanoseconds limit) const {
  if (slowest_.empty()) return std::nullopt;
  const std::chrono::nanoseconds time = longest_.to - longest_.from;
  const std::string name = check_name(checker::CheckKind::step_down);
  if (time <= limit) {
    return checker::Finding{
        name, checker::Verdict::valid,
        fmt::format("no leader claimed to lead for more than {} after it was cut off; the limit is {}",
                    duration_text(time), duration_text(limit))};
  }
  return checker::Finding{
      name, checker::Verdict::unavailable,
      fmt::format("{} still claimed to lead {} after it was cut off from its majority at {}; `steps-down-within` is {}",
                  slowest_, duration_text(time), duration_text(longest_.from), duration_text(limit))};
}

}  // namespace ordeal::harness
