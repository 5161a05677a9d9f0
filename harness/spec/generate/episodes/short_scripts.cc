// The scripts that a sweep disturbs: one prepared state and one activity each, without a background load.

#include <fmt/format.h>

#include <span>

#include "harness/spec/generate/episodes/strategies.h"
#include "harness/spec/generate/swept_script.h"

namespace ordeal::harness::generate {
namespace {

using namespace std::chrono_literals;

void enter(ClusterModel& model, PreparedState state) {
  using enum PreparedState;
  if (state == learner) model.add_server(/*may_reuse_address=*/false);
  if (state == behind) fall_behind(model, model.profile.focus);
  if (state == diverged || state == repaired) diverge(model, model.profile.focus);
  if (state == learner || state == level) model.require_catch_up();
  if (state != repaired) return;
  const Names others = model.followers();
  const std::string repaired_node = model.suspect;
  model.heal_everything();
  model.require_catch_up();
  model.take_out({others.back()});
  model.suspect = repaired_node;
}

void run_each_action(ClusterModel& model) {
  for (const auto& [action, declared] : model.target.actions) {
    model.heal(model.inject(nemesis::NamedAction{{}, action}, declared.role.empty() ? Names{model.leader} : Names()));
    model.invoke(model.leader, Op::write, model.fresh_key());
  }
}

void perform_once(ClusterModel& model, Activity activity) {
  using enum Activity;
  if (model.profile.rolls_log_over) {
    script::Bulk bulk{.at = model.leader, .keys = 32};
    model.force(bulk, log_rollover_activity);
    model.add(bulk);
  } else if (activity == replication || activity == snapshot_save) {
    for (int left = activity == replication ? 2 : 6; left > 0; --left) {
      model.invoke(model.leader, Op::write, model.fresh_key());
      model.wait(20ms, 20ms);
    }
    model.provoke_stale_reads(model.present(), model.leader);
  } else if (activity == action) {
    run_each_action(model);
  } else if (activity == membership_change) {
    if (!model.has_new_member) return model.add_server(/*may_reuse_address=*/false);
    if (!model.learners.empty()) model.complete(Change::promote, model.learners.front());
    model.complete(Change::remove, model.leader);
    model.wait(model.timeouts(300), model.timeouts(300));
  } else {
    perform(model, activity);
    if (activity == election) perform(model, catch_up);  // the deposed leader learns of its successor
    // A healed connection waits for its next retransmission.
    model.wait(model.timeouts(100) + 300ms, model.timeouts(100) + 300ms);
    model.invoke(model.leader, Op::write, model.fresh_key());
  }
}

SweptScript generate_short(ClusterModel& model, PreparedState state, bool is_imaged) {
  constexpr std::string_view states[]{"all level", "one behind", "one diverged", "one repaired", "one learner"};
  model.start(/*with_load=*/true);
  model.invoke(model.leader, Op::write);
  enter(model, state);
  const std::string_view activity = model.profile.rolls_log_over ? log_rollover_activity : name_of(model.profile.focus);
  SweptScript swept{.name = fmt::format("{}, {}", activity, states[static_cast<std::size_t>(state)]),
                    .script = {.settings = model.profile.settings},
                    .first_step = model.steps().size(),
                    .voters = joined(joined({model.leader}, model.present()), model.voters),
                    .subject = model.suspect};
  perform_once(model, model.profile.focus);
  // In real time, a restart or a transfer has no predictable length, and a sweep cuts each single wait short.
  for (int left = is_imaged ? 4 : 0; left > 0; --left) {
    model.await_leader();
    model.require_catch_up();
    model.wait(250ms, 250ms);
  }
  model.wait(model.timeouts(50), model.timeouts(50));  // for work in the background
  swept.script.steps = model.take_steps();
  return swept;
}

using Combination = std::pair<Activity, PreparedState>;

std::vector<SweptScript> scripts_of(std::span<const Combination> combinations, bool is_imaged, std::uint64_t seed,
                                    const Capabilities& capabilities) {
  using enum Activity;
  using enum PreparedState;
  std::vector<SweptScript> all;
  nemesis::Draw random(seed);
  for (auto [activity, state] : combinations) {
    Profile profile = swept_profile(activity, capabilities, random);
    profile.rolls_log_over =
        is_imaged && activity == replication && volume_of(capabilities.target, log_rollover_activity).writes > 0;
    const bool can_fail = profile.settings.nodes >= 3;
    if (!can_fail && state == behind && (activity == replication || activity == snapshot_save)) state = level;
    if (!supports(capabilities, activity) || (!can_fail && state != level)) continue;
    // Each of a sweep's hundreds of runs would have to repeat those writes.
    if (!is_imaged && activity == snapshot_transfer &&
        !is_cheap(volume_of(capabilities.target, snapshot_install_activity)))
      continue;
    if (activity == membership_change && profile.settings.spares == 0) continue;
    ClusterModel model(std::move(profile), capabilities, random);
    all.push_back(generate_short(model, state, is_imaged));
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
  constexpr Combination combinations[]{{snapshot_transfer, behind},
                                       {snapshot_save, behind},
                                       {action, level},
                                       {restart, level},
                                       {truncation, diverged},
                                       {election, level},
                                       {membership_change, level},
                                       {snapshot_transfer, diverged},
                                       {replication, level}};
  return scripts_of(combinations, /*is_imaged=*/true, seed, capabilities);
}

}  // namespace ordeal::harness::generate
