// The scripts that a sweep disturbs: one prepared state and one activity each, without a background load.

#include <fmt/format.h>

#include <span>

#include "harness/spec/generate/episodes/generator.h"

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

SweptScript Generator::generate_short(PreparedState state) && {
  constexpr std::string_view states[]{"all level", "one behind", "one diverged", "one repaired", "one learner"};
  for (int number = 1; number <= profile_.settings.nodes; ++number) voters_.push_back(fmt::format("n{}", number));
  await_leader();
  commit();
  invoke(leader_, Op::write);
  enter(state);
  const std::string_view activity = profile_.rolls_log_over ? log_rollover_activity : name_of(profile_.focus);
  SweptScript swept{.name = fmt::format("{}, {}", activity, states[static_cast<std::size_t>(state)]),
                    .script = {.settings = profile_.settings},
                    .first_step = steps().size(),
                    .voters = joined(joined({leader_}, present()), voters_),
                    .subject = suspect_};
  perform_once(profile_.focus);
  if (profile_.is_imaged) {  // In real time, a restart or a transfer has no predictable length.
    await_leader();
    require_catch_up();
    wait(1s, 1s);
  }
  wait(timeouts(50), timeouts(50));  // for work in the background
  swept.script.steps = take_steps();
  return swept;
}

void Generator::enter(PreparedState state) {
  using enum PreparedState;
  if (state == learner) add_server(/*may_reuse_address=*/false);
  if (state == behind) fall_behind(profile_.focus);
  if (state == diverged || state == repaired) diverge(profile_.focus);
  if (state == learner || state == level) require_catch_up();
  if (state != repaired) return;
  const Names others = followers();
  const std::string repaired_node = suspect_;
  heal_everything();
  require_catch_up();
  take_out({others.back()});
  suspect_ = repaired_node;
}

void Generator::perform_once(Activity activity) {
  using enum Activity;
  if (profile_.rolls_log_over) {
    script::Bulk bulk{.at = leader_, .keys = 32};
    force(bulk, log_rollover_activity);
    add(bulk);
  } else if (activity == replication || activity == snapshot_save) {
    for (int left = activity == replication ? 2 : 6; left > 0; --left) {
      invoke(leader_, Op::write, fresh_key());
      wait(20ms, 20ms);
    }
    provoke_stale_reads(present(), leader_);
  } else if (activity == action) {
    run_each_action();
  } else if (activity == membership_change) {
    if (!has_new_member_) return add_server(/*may_reuse_address=*/false);
    if (!learners_.empty()) complete(Change::promote, learners_.front());
    complete(Change::remove, leader_);
    wait(timeouts(300), timeouts(300));
  } else {
    perform(activity);
    if (activity == election) recover();                 // the deposed leader learns of its successor
    wait(timeouts(100) + 300ms, timeouts(100) + 300ms);  // a healed connection waits for its next retransmission
    invoke(leader_, Op::write, fresh_key());
  }
}

void Generator::run_each_action() {
  for (const auto& [action, declared] : target_.actions) {
    heal(inject(nemesis::NamedAction{{}, action}, declared.role.empty() ? Names{leader_} : Names()));
    invoke(leader_, Op::write, fresh_key());
  }
}

namespace {

using Combination = std::pair<Activity, PreparedState>;

std::vector<SweptScript> scripts_of(std::span<const Combination> combinations, bool is_imaged, std::uint64_t seed,
                                    const Capabilities& capabilities) {
  using enum Activity;
  using enum PreparedState;
  const std::vector<Activity> supported = supported_activities(capabilities);
  std::vector<SweptScript> all;
  nemesis::Draw random(seed);
  for (auto [activity, state] : combinations) {
    Profile profile = swept_profile(activity, capabilities, random);
    profile.is_imaged = is_imaged;
    profile.rolls_log_over =
        is_imaged && activity == replication && volume_of(capabilities.target, log_rollover_activity).writes > 0;
    const bool can_fail = profile.settings.nodes >= 3;
    if (!can_fail && state == behind && (activity == replication || activity == snapshot_save)) state = level;
    if (std::ranges::count(supported, activity) == 0 || (!can_fail && state != level)) continue;
    // Each of a sweep's hundreds of runs would have to repeat those writes.
    if (!is_imaged && activity == snapshot_transfer &&
        !is_cheap(volume_of(capabilities.target, snapshot_install_activity)))
      continue;
    if (activity == membership_change && profile.settings.spares == 0) continue;
    all.push_back(Generator(profile, capabilities, random).generate_short(state));
  }
  return all;
}

}  // namespace

std::vector<SweptScript> short_scripts(std::uint64_t seed, const Capabilities& capabilities) {
  using enum Activity;
  using enum PreparedState;
  constexpr Combination combinations[]{{replication, behind},
                                       {replication, repaired},
                                       {snapshot_save, behind},
                                       {snapshot_save, repaired},
                                       {snapshot_transfer, behind},
                                       {snapshot_transfer, diverged},
                                       {catch_up, behind},
                                       {truncation, diverged},
                                       {election, level},
                                       {leadership_transfer, level},
                                       {leadership_transfer, repaired},
                                       {restart, level},
                                       {membership_change, level},
                                       {membership_change, learner},
                                       {leadership_transfer, behind},
                                       {action, level}};
  return scripts_of(combinations, /*is_imaged=*/false, seed, capabilities);
}

std::vector<SweptScript> image_scripts(std::uint64_t seed, const Capabilities& capabilities) {
  using enum Activity;
  using enum PreparedState;
  constexpr Combination combinations[]{
      {snapshot_transfer, behind},  {snapshot_save, behind}, {action, level},   {restart, level},
      {replication, level},         {truncation, diverged},  {election, level}, {membership_change, level},
      {snapshot_transfer, diverged}};
  return scripts_of(combinations, /*is_imaged=*/true, seed, capabilities);
}

}  // namespace ordeal::harness::generate
