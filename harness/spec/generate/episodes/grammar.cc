// Composes an episode from a prepared state, activities and interruptions (random_script.h).
//
// A trigger may never fire, and an election may have any winner. So after the preparation, no step requires a state
// until the oracles have established one.

#include <array>

#include "harness/spec/generate/episodes/strategies.h"

namespace ordeal::harness::generate {
namespace {

using namespace std::chrono_literals;

struct Interruptible {
  Activity activity;
  std::string subject;  // the node that the activity is about
  std::function<void()> start;
  std::function<void()> finish = [] {};  // waits for the result; skipped if a trigger interrupts the activity
  std::uint64_t bytes = 0;               // that the subject will receive
};

bool is_sync(nemesis::EventKind kind) {
  return kind == nemesis::EventKind::fsync || kind == nemesis::EventKind::synced;
}

// The leader loses its office and regains it without a restart, so it must discard what it knew as a leader. Messages
// between it and a minority are so slow that they outlive both elections.
void reelect(ClusterModel& model) {
  const auto [slow, others] = split(model.shuffled(model.followers()), model.largest_minority());
  const milliseconds lag = 50ms + model.timeouts(model.random.between(30, 70));
  Heal delayed;
  if (model.target.transfer && std::ranges::count(model.profile.degradations, Degradation::delay) > 0) {
    delayed = model.one_in(4) ? model.delay({model.leader}, slow, lag) : model.delay(slow, {model.leader}, lag);
    model.wait(lag, 2 * lag);
  }
  for (const std::string& successor : {others.front(), model.leader}) model.move_leadership(successor);
  if (!delayed.names.empty()) model.wait(lag, lag);
  model.heal(delayed);
  model.await_leader();
}

void prepare(ClusterModel& model, Activity activity) {
  using enum Activity;
  if (model.profile.changes_members && model.one_in(2)) {
    model.add_server(/*may_reuse_address=*/true);
    // Some systems (etcd) promote only a learner that has nine tenths of the log, which must outlast a short absence.
    if (model.has_new_member && !model.learners.empty())
      model.add(script::Bulk{.at = model.leader, .count = 200, .keys = 8, .concurrency = 16, .within = 1s});
    model.require_catch_up();
  }
  if (model.largest_minority() == 0) return;
  const bool changes_leader = activity == election || activity == leadership_transfer || activity == truncation;
  if (model.one_in(changes_leader ? 3 : 10)) reelect(model);
  if (activity == truncation) return diverge(model, truncation);
  if (activity == snapshot_transfer && model.profile.scale.batch_bytes <= large_transfer && model.one_in(2))
    return diverge(model, activity);
  if (activity == catch_up || activity == snapshot_transfer) return fall_behind(model, activity);
  if (activity == election || activity == leadership_transfer ? !model.one_in(4) : model.one_in(2)) return;
  model.one_in(3) ? diverge(model, truncation) : fall_behind(model, catch_up);
}

// Usually the recovery from the last interruption.
Activity next_activity(ClusterModel& model) {
  const bool has_majority = model.present().size() >= model.majority();
  if (has_majority && !contains(model.present(), model.leader) && model.one_in(2)) return Activity::election;
  if (!model.absences.empty() && (!has_majority || !contains(model.present(), model.leader) || !model.one_in(3)))
    return Activity::catch_up;
  return model.one_in(2) ? model.profile.focus : model.random.one_of(supported_activities(model.capabilities));
}

std::optional<nemesis::Trigger> interruption_point(ClusterModel& model, const Interruptible& work) {
  using enum nemesis::EventKind;
  using enum Activity;
  const bool writes = work.activity == replication || work.activity == snapshot_save;
  const bool moves_data = work.bytes > large_transfer;
  const bool replaces_files =
      work.activity == snapshot_save || work.activity == action || work.activity == snapshot_transfer;
  if (model.one_in(moves_data || replaces_files ? 5 : 2)) return std::nullopt;
  std::vector kinds{sent, received, writes ? acknowledged : line};
  if (work.bytes > 0) kinds.insert(kinds.end(), moves_data ? 12 : 1, received_bytes);
  if (model.profile.has_disk_faults) kinds.insert(kinds.end(), {fsync, fsync, fsync, synced, synced});
  nemesis::Event event{.kind = model.random.one_of(kinds), .at = nemesis::Place::named, .node = work.subject};
  const std::uint64_t most = replaces_files || event.kind == sent || event.kind == received ? 8 : 3;
  event.count =
      static_cast<std::int64_t>(event.kind == received_bytes ? 1 + model.random.below(work.bytes) : model.up_to(most));
  if (event.kind == acknowledged) event = {.kind = acknowledged, .count = event.count};
  const milliseconds work_time =
      writes ? 200ms : model.timeouts(200) + 300ms + (moves_data ? model.profile.transfer_time / 4 : 0ms);
  const nemesis::Trigger trigger{.events = {event}, .within = work_time + model.lag};
  return model.capabilities.can(trigger) ? std::optional(trigger) : std::nullopt;
}

Names victims_around(ClusterModel& model, const std::string& subject) {
  const Names others = without(model.present(), {subject}), some = model.random_subset(others);
  const Names one{subject}, leader{model.leader}, all = joined(others, one);
  const std::array choices{one, one, one, leader, leader, others, all, all, some};
  const Names& victims = model.random.one_of(choices);
  return victims.empty() ? one : victims;
}

// The interruption comes at an observed point of the activity, or at its end, or not at all.
void run(ClusterModel& model, const Interruptible& work) {
  const std::optional<nemesis::Trigger> point =
      model.profile.interrupts ? interruption_point(model, work) : std::nullopt;
  if (!point) {
    work.start();
    work.finish();
    if (!model.profile.interrupts || model.one_in(2)) return;
  }
  const std::string subject = contains(model.members(), work.subject) ? work.subject : model.leader;
  // In the middle of a transfer, only its two ends hold partial state, and between two syncs only the node that syncs.
  // A crash is what loses that state.
  const bool at_sync = point && is_sync(point->events.front().kind);
  const bool hits_one_end = at_sync ? model.one_in(2) : point && work.bytes > large_transfer && !model.one_in(4);
  const Names victims =
      hits_one_end ? Names{!at_sync && model.one_in(3) ? model.leader : subject} : victims_around(model, subject);
  const bool crashes = hits_one_end && model.profile.has(Failure::kill) && model.one_in(2);
  Absence absence = model.fail(victims, crashes ? Failure::kill : model.random.one_of(model.profile.failures));
  if (point && work.bytes > 0 && contains(victims, subject)) {  // the transfer has to be repeated
    absence.recovery = work.activity;
    absence.missed_bytes = work.bytes / 2;
  }
  model.interrupt(name_of(work.activity), point);
  if (point) {
    work.start();
    model.add(
        script::Await{script::FaultInjected{absence.fault.names.front()}, point->within, /*may_not_happen=*/true});
    if (work.activity == Activity::leadership_transfer) model.send(work.subject, Op::write, model.fresh_key());
  }
  model.suspect = contains(victims, work.subject) ? work.subject : victims.front();
  model.absences.push_back(std::move(absence));
  // Delayed messages meet the new situation.
  if (model.lag > 0ms && model.one_in(2)) model.wait(model.lag, model.lag + 100ms);
}

void replicate(ClusterModel& model, Activity activity) {
  const std::string subject = model.pick(model.present());
  model.degrade(subject);
  const auto write = [&] {
    if (activity == Activity::snapshot_save || model.one_in(4)) {
      script::Bulk bulk = model.batch(/*is_large=*/model.may_write_large() && model.one_in(2));
      if (activity == Activity::replication) bulk.at = subject;  // a follower may forward them
      bulk.within = 500ms;
      bulk.waits = false;
      model.add(bulk);
    }
    if (model.one_in(3)) model.read_in_all_modes(subject);
    if (model.one_in(2)) model.send_cas(subject);
    for (std::uint64_t left = model.up_to(8); left > 0; --left) {
      model.send(model.one_in(6) ? subject : model.leader, Op::write, model.fresh_key());
      model.wait(model.lag / 30, model.lag / 6);
    }
  };
  const auto acknowledge = [&] {
    model.provoke_stale_reads({subject}, model.leader);
    model.invoke(model.leader, Op::write, model.fresh_key());
  };
  run(model, {activity, subject, write, acknowledge});
}

void recover(ClusterModel& model) {
  if (model.absences.empty()) return;
  const Absence absence = model.absences.back();
  const std::string subject = model.suspect = model.pick(absence.nodes);
  const bool was_leaderless = !contains(model.present(), model.leader) || model.present().size() < model.majority();
  model.absences.pop_back();
  if (model.one_in(2)) model.degrade(subject);
  const auto serve = [&] {
    if (model.present().size() < model.majority()) return;
    if (was_leaderless) model.await_leader(model.timeouts(400) + 200ms);
    model.read_in_all_modes(subject);
    model.invoke(subject, Op::read);
  };
  run(model, {absence.recovery, subject, [&] { model.heal(absence.fault); }, serve, absence.missed_bytes});
}

void elect(ClusterModel& model) {
  const std::string old = model.leader, subject = model.pick(model.followers());
  model.degrade(subject);
  if (contains(model.present(), old)) {
    model.invoke(old, Op::write);
    // The successor inherits entries that are not committed.
    for (std::uint64_t left = model.one_in(2) ? model.up_to(8) : 0; left > 0; --left)
      model.send(old, Op::write, model.fresh_key());
    model.wait(1ms, model.lag / 2);
    model.take_out({old});
  }
  if (model.present().size() < model.majority()) return recover(model);
  const auto ask_both_leaders = [&] {
    model.await_leader(model.timeouts(500) + 2 * model.lag);
    model.read_in_all_modes(model.leader);
    if (model.one_in(3)) return;  // the next fault meets a leader that has committed nothing
    model.provoke_stale_reads({old}, model.leader);
  };
  run(model, {Activity::election, subject, [] {}, ask_both_leaders});
}

void run_action(ClusterModel& model) {
  const std::string subject = model.pick(model.present());
  const auto start = [&] { model.start_action(subject); };
  run(model, {Activity::action, subject, start, [&] { model.provoke_stale_reads({subject}, model.leader); }});
}

// The successor may be absent, and it may be the node that has just led.
void transfer_leadership(ClusterModel& model) {
  if (model.voters.size() < 2) return;
  std::string successor = model.pick(without(model.voters, {model.leader}));
  model.degrade(model.one_in(2) ? successor : model.pick(model.followers()));
  model.wait(model.lag / 4, std::min(2 * model.lag, model.timeouts(150)));
  if (contains(model.absent(), successor)) {
    model.transfer(model.leader, successor, model.timeouts(120));  // it fails, so the one below is a retry
  } else if (model.one_in(3)) {
    model.transfer(model.leader, successor, model.timeouts(100));
    model.invoke(successor, Op::write);
    std::swap(model.leader, successor);
  }
  const auto ask_both_leaders = [&] {
    model.provoke_stale_reads({model.leader}, model.await_election({model.leader}, model.timeouts(50) + model.lag));
    if (contains(model.present(), successor)) model.suspect = std::exchange(model.leader, successor);
  };
  run(model, {Activity::leadership_transfer, successor, [&] { model.transfer(model.leader, successor, 20ms); },
              ask_both_leaders});
}

// The activity: a server joins, a learner is promoted, or servers are removed but keep running.
void change_members(ClusterModel& model) {
  if (!model.profile.changes_members) return replicate(model, Activity::replication);
  if (model.one_in(3)) model.add_server(/*may_reuse_address=*/false);
  if (model.has_new_member) return run(model, {Activity::membership_change, model.suspect, [] {}});
  const std::string subject = model.pick(model.followers());
  // The leader alone gets the change, and loses its office before anybody else learns of it.
  const bool is_cut_off = model.absences.empty() && model.one_in(model.largest_minority() == 0 ? 2 : 6);
  is_cut_off ? model.absences.push_back(model.fail({model.leader}, Failure::partition)) : model.degrade(subject);
  const auto request = [&] {
    if (!model.learners.empty() && model.attempts.empty())
      return model.attempt(model.one_in(4) ? Change::remove : Change::promote, model.learners.front(), model.leader);
    model.attempt_removals(model.leader, model.voters);
  };
  run(model, {Activity::membership_change, subject, request,
              [&] { model.invoke(model.leader, Op::write, model.fresh_key()); }});
  if (is_cut_off) model.wait(model.timeouts(100), model.timeouts(300));
}

}  // namespace

// Some nodes miss writes, deletes, and perhaps a membership change.
void fall_behind(ClusterModel& model, Activity recovery) {
  Names behind = split(model.shuffled(model.followers()), model.one_in(2) ? model.largest_minority() : 1).first;
  if (!model.learners.empty() && !model.one_in(4)) behind = model.learners;
  const bool needs_snapshot = recovery == Activity::snapshot_transfer;
  const bool resets =
      needs_snapshot && model.profile.interrupts && model.profile.scale.batch_bytes == 0 && model.one_in(2);
  const Heal reset = resets ? model.reset_connections(behind) : Heal();
  model.take_out(behind);
  model.heal(reset);
  model.await_leader();
  model.maybe_change_members_during_absence();
  const std::uint64_t written = model.write_batch(needs_snapshot ? log_uniform(model.random, 64, 128) : 1);
  // Until the log is compacted.
  if (needs_snapshot) model.wait(model.profile.transfer_time / 16, model.profile.transfer_time / 8);
  model.absences.back().recovery = recovery;
  model.absences.back().missed_bytes =
      needs_snapshot && model.profile.scale.state_bytes > 0 ? model.profile.scale.state_bytes : written;
}

// The leader is left with a minority, and accepts requests that must never take effect. The others continue.
void diverge(ClusterModel& model, Activity recovery) {
  const std::string old = model.suspect = model.leader;
  const Names loyal =
      split(model.shuffled(model.followers()), model.one_in(3) ? 0 : model.largest_minority() - 1).first;
  model.absences.push_back(model.fail(joined(joined({old}, loyal), model.learners), Failure::partition));
  model.absences.back().recovery = recovery;
  if (model.profile.changes_members && model.one_in(2)) model.attempt_removals(old, model.present());
  model.send(old, Op::write, model.fresh_key());
  script::Bulk doomed = model.doomed_batch();
  const bool needs_snapshot = recovery == Activity::snapshot_transfer;
  if (needs_snapshot && doomed.bytes == 0) doomed.count = doomed.concurrency = log_uniform(model.random, 64, 256);
  model.add(doomed);
  model.replace_leader(model.attempts.empty() ? std::nullopt : std::optional(model.timeouts(400)));
  script::Bulk replacements = model.batch(/*is_large=*/false);
  if (!model.one_in(4)) replacements.count = model.up_to(8);  // usually fewer than the old leader has
  if (needs_snapshot)
    replacements.count = model.profile.interrupts ? log_uniform(model.random, 8, 64) : doomed.count - 1;
  if (needs_snapshot) model.force(replacements, snapshot_install_activity);
  model.add(replacements);
  // Otherwise the entries that wait in its connections would repair its log before a snapshot does.
  if (needs_snapshot && model.profile.has(Failure::kill)) model.heal(model.kill({old}));
}

void perform(ClusterModel& model, Activity activity) {
  switch (activity) {
    case Activity::replication:
    case Activity::snapshot_save:
      return replicate(model, activity);
    case Activity::election:
      return elect(model);
    case Activity::action:
      return run_action(model);
    case Activity::leadership_transfer:
      return transfer_leadership(model);
    case Activity::membership_change:
      return change_members(model);
    case Activity::restart:
      if (model.profile.has(Failure::kill)) {
        const Names victims = victims_around(model, model.pick(model.present()));
        for (std::uint64_t left = model.up_to(4); left > 0; --left)
          model.send(model.leader, Op::write, model.fresh_key());
        if (model.one_in(2)) model.degrade(victims.front());
        model.read_in_all_modes(victims.front());  // the responses to these may reach the next process
        model.absences.push_back({victims, model.crash(victims), Activity::restart});
      }
      return recover(model);
    case Activity::catch_up:
    case Activity::snapshot_transfer:
    case Activity::truncation:
      return recover(model);
  }
}

void episode(ClusterModel& model, Activity first) {
  prepare(model, first);
  if (!model.target.roles.empty() && !model.one_in(3)) model.fail_other_role();
  perform(model, first);
  // The next election would hide that an interrupted transfer never resumes.
  const bool must_resume =
      !model.absences.empty() && model.absences.back().missed_bytes > large_transfer && model.one_in(2);
  for (std::uint64_t left = must_resume ? 0 : model.random.below(4); left > 0; --left)
    perform(model, next_activity(model));
}

void random_episode(ClusterModel& model, bool is_first) {
  // New entries repair much of what a fault has left behind, so some episodes meet an idle cluster.
  if (model.one_in(2)) model.switch_load(model.one_in(2));
  // The settings for saving snapshots also suit installing them.
  const bool installs = model.profile.focus == Activity::snapshot_save && model.one_in(2);
  if (!is_first && model.one_in(3))
    return episode(model, model.random.one_of(supported_activities(model.capabilities)));
  episode(model, installs ? Activity::snapshot_transfer : model.profile.focus);
}

script::Script grammar_script(std::uint64_t seed, std::uint64_t turn, const Capabilities& capabilities) {
  nemesis::Draw random(seed);
  ClusterModel model(choose_profile(focus_at(turn, capabilities), capabilities, random), capabilities, random);
  model.start(/*with_load=*/true);
  model.fill_state();
  model.repeat([&](bool is_first) {
    random_episode(model, is_first);
    model.verify();
  });
  model.conclude();
  if (model.chooses_corruption()) model.corrupt_bare_majority();
  return model.take_script("scenario", name_of(model.profile.focus), seed);
}

}  // namespace ordeal::harness::generate
