#include "harness/campaign/cpu_shares.h"

#include <algorithm>
#include <cmath>

namespace ordeal::harness {

CpuShares::CpuShares(const Campaign& campaign) {
  // The generators find most of their bugs in the first minutes, whereas a sweep needs hundreds of runs to find any.
  constexpr std::chrono::duration<double> budget_for_sweeps = std::chrono::minutes(20);
  const double sweep_part = std::pow(std::min(1.0, campaign.budget / budget_for_sweeps), 2);
  for (std::size_t index = 0; index < campaign.plans.size() && campaign.seeds.empty(); ++index) {
    const CampaignPlan& plan = campaign.plans[index];
    if (plan.share > 0) accounts_[index].share = (plan.source().needs_simulation() ? sweep_part : 1) * plan.share;
  }
}

std::optional<std::size_t> CpuShares::next(const std::function<bool(std::size_t)>& is_ready) const {
  constexpr double max_next_cost = 3;  // seconds; otherwise one long run would delay the next for twice its time
  double unknown_cost = max_next_cost;
  for (const auto& [plan, account] : accounts_) {
    if (account.finished > 0) unknown_cost = std::max(unknown_cost, account.seconds / account.finished);
  }
  std::optional<std::size_t> best;
  double least = 0;
  for (const auto& [plan, account] : accounts_) {
    const double mean_cost = account.finished > 0 ? account.seconds / account.finished : unknown_cost;
    const double used = (mean_cost * account.turns + std::min(mean_cost, max_next_cost)) / account.share;
    if ((best && used >= least) || !is_ready(plan)) continue;
    best = plan;
    least = used;
  }
  return best;
}

void CpuShares::take_turn(std::size_t plan) {
  if (includes(plan)) ++accounts_.at(plan).turns;
}

void CpuShares::finish(std::size_t plan, std::chrono::duration<double> cpu) {
  constexpr double min_cost = 0.25;  // seconds; otherwise an entry whose runs are rejected would get every turn
  if (!includes(plan)) return;
  accounts_.at(plan).seconds += std::max(cpu.count(), min_cost);
  ++accounts_.at(plan).finished;
}

}  // namespace ordeal::harness
