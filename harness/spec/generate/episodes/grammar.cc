// Composes an episode from a prepared state, activities and interruptions (random_script.h).
//
// A trigger may never fire, and an election may have any winner. So after the preparation, no step requires a state
// until the oracles have established one.

#include <array>

#include "harness/spec/generate/episodes/generator.h"

namespace ordeal::harness::generate {
namespace {

using namespace std::chrono_literals;

bool is_sync(nemesis::EventKind kind) {
  return kind == nemesis::EventKind::fsync || kind == nemesis::EventKind::synced;
}

}  // namespace

void Generator::episode(Activity first) {
  prepare(first);
  if (!target_.roles.empty() && !one_in(3)) fail_other_role();
  perform(first);
  // The next election would hide that an interrupted transfer never resumes.
  const bool must_resume = !absences_.empty() && absences_.back().missed_bytes > large_transfer && one_in(2);
  for (std::uint64_t left = must_resume ? 0 : random_.below(4); left > 0; --left) perform(next_activity());
  verify();
}

void Generator::prepare(Activity activity) {
  using enum Activity;
  if (profile_.changes_members && one_in(2)) {
    add_server(/*may_reuse_address=*/true);
    // Some systems (etcd) promote only a learner that has nine tenths of the log, which must outlast a short absence.
    if (has_new_member_ && !learners_.empty())
      add(script::Bulk{.at = leader_, .count = 200, .keys = 8, .concurrency = 16, .within = 1s});
    require_catch_up();
  }
  if (largest_minority() == 0) return;
  const bool changes_leader = activity == election || activity == leadership_transfer || activity == truncation;
  if (one_in(changes_leader ? 3 : 10)) reelect();
  if (activity == truncation) return diverge();
  if (activity == snapshot_transfer && profile_.scale.batch_bytes <= large_transfer && one_in(2))
    return diverge(activity);
  if (activity == catch_up || activity == snapshot_transfer) return fall_behind(activity);
  if (activity == election || activity == leadership_transfer ? !one_in(4) : one_in(2)) return;
  one_in(3) ? diverge() : fall_behind(catch_up);
}

// Some nodes miss writes, deletes, and perhaps a membership change.
void Generator::fall_behind(Activity recovery) {
  Names behind = split(shuffled(followers()), one_in(2) ? largest_minority() : 1).first;
  if (!learners_.empty() && !one_in(4)) behind = learners_;
  const bool needs_snapshot = recovery == Activity::snapshot_transfer;
  const bool resets = needs_snapshot && !profile_.is_swept && profile_.scale.batch_bytes == 0 && one_in(2);
  const Heal reset = resets ? reset_connections(behind) : Heal();
  take_out(behind);
  heal(reset);
  await_leader();
  maybe_change_members_during_absence();
  const std::uint64_t written = write_batch(needs_snapshot ? log_uniform(random_, 64, 128) : 1);
  if (needs_snapshot) wait(profile_.transfer_time / 16, profile_.transfer_time / 8);  // until the log is compacted
  absences_.back().recovery = recovery;
  absences_.back().missed_bytes =
      needs_snapshot && profile_.scale.state_bytes > 0 ? profile_.scale.state_bytes : written;
}

// The leader is left with a minority, and accepts requests that must never take effect. The others continue.
void Generator::diverge(Activity recovery) {
  const std::string old = suspect_ = leader_;
  const Names loyal = split(shuffled(followers()), one_in(3) ? 0 : largest_minority() - 1).first;
  absences_.push_back(fail(joined(joined({old}, loyal), learners_), Failure::partition));
  absences_.back().recovery = recovery;
  if (profile_.changes_members && one_in(2)) attempt_removals(old, present());
  send(old, Op::write, fresh_key());
  script::Bulk doomed = doomed_batch();
  const bool needs_snapshot = recovery == Activity::snapshot_transfer;
  if (needs_snapshot && doomed.bytes == 0) doomed.count = doomed.concurrency = log_uniform(random_, 64, 256);
  add(doomed);
  replace_leader(attempts_.empty() ? std::nullopt : std::optional(timeouts(400)));
  script::Bulk replacements = batch(/*is_large=*/false);
  if (!one_in(4)) replacements.count = up_to(8);  // usually fewer than the old leader has
  if (needs_snapshot) replacements.count = profile_.is_swept ? doomed.count - 1 : log_uniform(random_, 8, 64);
  if (needs_snapshot) force(replacements, snapshot_install_activity);
  add(replacements);
  // Otherwise the entries that wait in its connections would repair its log before a snapshot does.
  if (needs_snapshot && profile_.has(Failure::kill)) heal(kill({old}));
}

// The leader loses its office and regains it without a restart, so it must discard what it knew as a leader. Messages
// between it and a minority are so slow that they outlive both elections.
void Generator::reelect() {
  const auto [slow, others] = split(shuffled(followers()), largest_minority());
  const milliseconds lag = 50ms + timeouts(random_.between(30, 70));
  Heal delayed;
  if (target_.transfer && std::ranges::count(profile_.degradations, Degradation::delay) > 0) {
    delayed = one_in(4) ? delay({leader_}, slow, lag) : delay(slow, {leader_}, lag);
    wait(lag, 2 * lag);
  }
  for (const std::string& successor : {others.front(), leader_}) move_leadership(successor);
  if (!delayed.names.empty()) wait(lag, lag);
  heal(delayed);
  await_leader();
}

// Tries to make this voter the leader of a healthy cluster. A target without transfers elects it as the node with the
// longest log in a bare majority.
void Generator::move_leadership(const std::string& successor) {
  if (successor == leader_) return;
  if (target_.transfer) {
    transfer(leader_, successor, timeouts(200));
  } else if (largest_minority() > 0) {
    const auto [behind, rest] = split(without(voters_, {leader_, successor}), majority() - 1);
    const Names outside = with_non_voters(joined(rest, {leader_}));
    const Heal first = cut(outside, behind);
    invoke(leader_, Op::write, fresh_key());
    const Heal second = cut(outside, {successor});
    await_election(outside, timeouts(600));
    heal({first, second});
    wait(timeouts(100), timeouts(100));  // until the others have caught up
  }
  invoke(leader_ = successor, Op::write);
}

// The leader is cut off, and the others elect a new one. A leader that sleeps meanwhile has no chance to step down.
void Generator::replace_leader(std::optional<milliseconds> within) {
  const std::string old = leader_;
  maybe_change_clocks({old});
  const Heal paused = profile_.has(Failure::pause) && !one_in(3) ? pause({old}) : Heal{};
  await_leader(within);
  if (one_in(2)) invoke(leader_, Op::read);  // a write would make the new leader catch up first
  provoke_stale_reads({old}, leader_);
  heal(paused);
}

// Usually the recovery from the last interruption.
Activity Generator::next_activity() {
  const bool has_majority = present().size() >= majority();
  if (has_majority && !contains(present(), leader_) && one_in(2)) return Activity::election;
  if (!absences_.empty() && (!has_majority || !contains(present(), leader_) || !one_in(3))) return Activity::catch_up;
  return one_in(2) ? profile_.focus : random_.one_of(supported_activities(capabilities_));
}

void Generator::perform(Activity activity) {
  switch (activity) {
    case Activity::replication:
    case Activity::snapshot_save:
      return replicate(activity);
    case Activity::election:
      return elect();
    case Activity::action:
      return run_action();
    case Activity::leadership_transfer:
      return transfer_leadership();
    case Activity::membership_change:
      return change_members();
    case Activity::restart:
      if (profile_.has(Failure::kill)) {
        const Names victims = victims_around(pick(present()));
        for (std::uint64_t left = up_to(4); left > 0; --left) send(leader_, Op::write, fresh_key());
        if (one_in(2)) degrade(victims.front());
        read_in_all_modes(victims.front());  // the responses to these may reach the next process
        absences_.push_back({victims, crash(victims), Activity::restart});
      }
      return recover();
    case Activity::catch_up:
    case Activity::snapshot_transfer:
    case Activity::truncation:
      return recover();
  }
}

void Generator::replicate(Activity activity) {
  const std::string subject = pick(present());
  degrade(subject);
  const auto write = [&] {
    if (activity == Activity::snapshot_save || one_in(4)) {
      script::Bulk bulk = batch(/*is_large=*/may_write_large() && one_in(2));
      if (activity == Activity::replication) bulk.at = subject;  // a follower may forward them
      bulk.within = 500ms;
      bulk.waits = false;
      add(bulk);
    }
    if (one_in(3)) read_in_all_modes(subject);
    if (one_in(2)) send_cas(subject);
    for (std::uint64_t left = up_to(8); left > 0; --left) {
      send(one_in(6) ? subject : leader_, Op::write, fresh_key());
      wait(lag_ / 30, lag_ / 6);
    }
  };
  const auto acknowledge = [&] {
    provoke_stale_reads({subject}, leader_);
    invoke(leader_, Op::write, fresh_key());
  };
  run({activity, subject, write, acknowledge});
}

void Generator::elect() {
  const std::string old = leader_, subject = pick(followers());
  degrade(subject);
  if (contains(present(), old)) {
    invoke(old, Op::write);
    // The successor inherits entries that are not committed.
    for (std::uint64_t left = one_in(2) ? up_to(8) : 0; left > 0; --left) send(old, Op::write, fresh_key());
    wait(1ms, lag_ / 2);
    take_out({old});
  }
  if (present().size() < majority()) return recover();
  const auto ask_both_leaders = [&] {
    await_leader(timeouts(500) + 2 * lag_);
    read_in_all_modes(leader_);
    if (one_in(3)) return;  // the next fault meets a leader that has committed nothing
    provoke_stale_reads({old}, leader_);
  };
  run({Activity::election, subject, [] {}, ask_both_leaders});
}

Heal Generator::some_action(const std::string& node) {
  const std::uint64_t position = profile_.action ? *profile_.action : random_.below(target_.actions.size());
  const auto& [action, declared] = *std::next(target_.actions.begin(), static_cast<std::ptrdiff_t>(position));
  return add_named('f', {.fault = nemesis::NamedAction{{}, action},
                         .nodes = declared.role.empty() ? Names{node} : Names(),
                         .seed = declared.points ? random_.next_seed() : 0});
}

void Generator::start_action(const std::string& node) {
  send(leader_, Op::write, fresh_key());
  degradations_.push_back(some_action(node));
}

void Generator::run_action() {
  const std::string subject = pick(present());
  const auto start = [&] { start_action(subject); };
  run({Activity::action, subject, start, [&] { provoke_stale_reads({subject}, leader_); }});
}

// The successor may be absent, and it may be the node that has just led.
void Generator::transfer_leadership() {
  if (voters_.size() < 2) return;
  std::string successor = pick(without(voters_, {leader_}));
  degrade(one_in(2) ? successor : pick(followers()));
  wait(lag_ / 4, std::min(2 * lag_, timeouts(150)));
  if (contains(absent(), successor)) {
    transfer(leader_, successor, timeouts(120));  // it fails, so the one below is a retry
  } else if (one_in(3)) {
    transfer(leader_, successor, timeouts(100));
    invoke(successor, Op::write);
    std::swap(leader_, successor);
  }
  const auto ask_both_leaders = [&] {
    provoke_stale_reads({leader_}, await_election({leader_}, timeouts(50) + lag_));
    if (contains(present(), successor)) suspect_ = std::exchange(leader_, successor);
  };
  run({Activity::leadership_transfer, successor, [&] { transfer(leader_, successor, 20ms); }, ask_both_leaders});
}

void Generator::recover() {
  if (absences_.empty()) return;
  const Absence absence = absences_.back();
  const std::string subject = suspect_ = pick(absence.nodes);
  const bool was_leaderless = !contains(present(), leader_) || present().size() < majority();
  absences_.pop_back();
  if (one_in(2)) degrade(subject);
  const auto serve = [&] {
    if (present().size() < majority()) return;
    if (was_leaderless) await_leader(timeouts(400) + 200ms);
    read_in_all_modes(subject);
    invoke(subject, Op::read);
  };
  run({absence.recovery, subject, [&] { heal(absence.fault); }, serve, absence.missed_bytes});
}

// The interruption comes at an observed point of the activity, or at its end, or not at all.
void Generator::run(const Interruptible& work) {
  const std::optional<nemesis::Trigger> point = profile_.is_swept ? std::nullopt : interruption_point(work);
  if (!point) {
    work.start();
    work.finish();
    if (profile_.is_swept || one_in(2)) return;
  }
  const std::string subject = contains(members(), work.subject) ? work.subject : leader_;
  // In the middle of a transfer, only its two ends hold partial state, and between two syncs only the node that syncs.
  // A crash is what loses that state.
  const bool at_sync = point && is_sync(point->events.front().kind);
  const bool hits_one_end = at_sync ? one_in(2) : point && work.bytes > large_transfer && !one_in(4);
  const Names victims = hits_one_end ? Names{!at_sync && one_in(3) ? leader_ : subject} : victims_around(subject);
  const bool crashes = hits_one_end && profile_.has(Failure::kill) && one_in(2);
  Absence absence = fail(victims, crashes ? Failure::kill : random_.one_of(profile_.failures));
  if (point && work.bytes > 0 && contains(victims, subject)) {  // the transfer has to be repeated
    absence.recovery = work.activity;
    absence.missed_bytes = work.bytes / 2;
  }
  interrupt(name_of(work.activity), point);
  if (point) {
    work.start();
    add(script::Await{script::FaultInjected{absence.fault.names.front()}, point->within, /*may_not_happen=*/true});
    if (work.activity == Activity::leadership_transfer) send(work.subject, Op::write, fresh_key());
  }
  suspect_ = contains(victims, work.subject) ? work.subject : victims.front();
  absences_.push_back(std::move(absence));
  if (lag_ > 0ms && one_in(2)) wait(lag_, lag_ + 100ms);  // delayed messages meet the new situation
}

std::optional<nemesis::Trigger> Generator::interruption_point(const Interruptible& work) {
  using enum nemesis::EventKind;
  using enum Activity;
  const bool writes = work.activity == replication || work.activity == snapshot_save;
  const bool moves_data = work.bytes > large_transfer;
  const bool replaces_files =
      work.activity == snapshot_save || work.activity == action || work.activity == snapshot_transfer;
  if (one_in(moves_data || replaces_files ? 5 : 2)) return std::nullopt;
  std::vector kinds{sent, received, writes ? acknowledged : line};
  if (work.bytes > 0) kinds.insert(kinds.end(), moves_data ? 12 : 1, received_bytes);
  if (profile_.has_disk_faults) kinds.insert(kinds.end(), {fsync, fsync, fsync, synced, synced});
  nemesis::Event event{.kind = random_.one_of(kinds), .at = nemesis::Place::named, .node = work.subject};
  const std::uint64_t most = replaces_files || event.kind == sent || event.kind == received ? 8 : 3;
  event.count = static_cast<std::int64_t>(event.kind == received_bytes ? 1 + random_.below(work.bytes) : up_to(most));
  if (event.kind == acknowledged) event = {.kind = acknowledged, .count = event.count};
  const milliseconds work_time =
      writes ? 200ms : timeouts(200) + 300ms + (moves_data ? profile_.transfer_time / 4 : 0ms);
  const nemesis::Trigger trigger{.events = {event}, .within = work_time + lag_};
  return capabilities_.can(trigger) ? std::optional(trigger) : std::nullopt;
}

Names Generator::victims_around(const std::string& subject) {
  const Names others = without(present(), {subject}), some = random_subset(others);
  const std::array<Names, 9> choices{{{subject},
                                      {subject},
                                      {subject},
                                      {leader_},
                                      {leader_},
                                      others,
                                      joined(others, {subject}),
                                      joined(others, {subject}),
                                      some}};
  const Names& victims = random_.one_of(choices);
  return victims.empty() ? Names{subject} : victims;
}

}  // namespace ordeal::harness::generate
