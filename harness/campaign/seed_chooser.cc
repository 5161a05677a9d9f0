#include "harness/campaign/seed_chooser.h"

#include <algorithm>

#include "harness/text/quantities.h"
#include "nemesis/plan/draw.h"

namespace ordeal::harness {
namespace {

// From 0 to 1, for equally many faults.
double similarity(const RunProfile& one, const RunProfile& other) {
  return (std::min(one.faults, other.faults) + 1.0) / (std::max(one.faults, other.faults) + 1.0);
}

}  // namespace

SeedChooser::Group SeedChooser::choose(const Group& original, const Room& room) {
  constexpr int max_skipped = 20, max_candidates = 24;
  constexpr double similar_enough = 0.75, too_different = 0.25;
  constexpr std::uint64_t stream = 0xb0d6e701;  // independent of the script's own choices
  const auto& [run, profile, is_simulated] = original.front();
  if (profile.features.empty()) return original;
  nemesis::Draw random(run.seed ^ stream);
  const double chance = static_cast<double>(random.below(1000)) / 1000;
  std::optional<AvoidedRun> objection = objection_to(original, chance, room.spare_bytes);
  if (!objection && room.has_slot(profile)) return original;
  if (room.was_skipped) return {};
  if (++skipped_in_a_row_ > max_skipped) return original;  // the campaign has nothing better
  if (!room.has_slot(profile)) return {};

  Group best;
  double best_similarity = 0;
  for (int tried = 0; tried < max_candidates && best_similarity < similar_enough; ++tried) {
    Group candidate = with_seed(original, random.next_seed());
    const RunProfile& other = candidate.front().profile;
    if (similarity(profile, other) <= best_similarity || !room.has_slot(other)) continue;
    if (objection_to(candidate, chance, room.spare_bytes)) continue;
    best_similarity = similarity(profile, other);
    best = std::move(candidate);
  }
  // If only much smaller scripts lack the feature, avoiding it would give up the large scripts altogether.
  if (!best.empty() && best_similarity < too_different && profile.disk_bytes <= room.spare_bytes) return original;
  objection->number = run.number;
  avoided_(*objection);
  return best;
}

SeedChooser::Group SeedChooser::with_seed(Group group, std::uint64_t seed) const {
  for (auto& [run, profile, is_simulated] : group) {
    run.seed = seed;
    const CampaignPlan& plan = campaign_.plans[run.plan];
    profile = plan.fits.contains(run.build) ? plan.fits.at(run.build).profile(seed) : RunProfile();
    if (!campaign_.seeds.empty() || plan.times > 0) profile.features.clear();
    // The author of a file has chosen its size, and its weight in the campaign.
    if (plan.source().generate == nullptr)
      profile = {.features = profile.features, .faults = profile.faults, .suits_simulation = profile.suits_simulation};
  }
  return group;
}

std::optional<AvoidedRun> SeedChooser::objection_to(const Group& group, double chance, std::uint64_t spare_bytes) {
  for (const auto& [run, profile, is_simulated] : group) {
    const std::optional<Avoidance> why =
        profile.disk_bytes <= spare_bytes
            ? filters_[run.build].objection(profile.features, chance)
            : Avoidance{"with more data than fits on the disk",
                        "only " + bytes_text(spare_bytes) + " were left beside keep.free and the other runs"};
    if (why)
      return AvoidedRun{.build = campaign_.builds[run.build].name, .feature = why->feature, .reason = why->reason};
  }
  return std::nullopt;
}

}  // namespace ordeal::harness
