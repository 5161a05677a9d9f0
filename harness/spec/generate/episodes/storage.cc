// Interrupts a node's work on its files, many times in one run.
//
// A sweep tries each file operation in a run of its own, which a short campaign cannot afford. Here one run takes a
// dozen samples, and compares the members' keys and revisions after each, before a snapshot can repair them:
//
//   invoke: {at: L, key: a, write: 7}
//   save-state: [L, F, G]
//   kill: {as: f1, nodes: F, when: {synced: 3, at: F}}
//   action: {as: f2, nodes: F, name: compact}
//   heal: [f2, f1]
//   same-state: [L, F, G]

#include <array>

#include "harness/spec/generate/episodes/generator.h"
#include "harness/spec/plan/consistency_section.h"

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

void Generator::storage_round() {
  // A leader may keep its log for a while after it has sent a snapshot.
  if (profile_.focus == Activity::snapshot_transfer && !suspect_.empty()) {
    restart({leader_});
    await_leader();
  }
  const std::string subject = suspect_ =
      random_.one_of(profile_.focus == Activity::snapshot_transfer ? followers() : voters_);
  if (profile_.focus == Activity::snapshot_transfer) return disturb_installation(subject);
  // New writes hide a revision that has gone back, but only the load has watchers.
  if (profile_.focus == Activity::action) {
    switch_load(one_in(has_watchers() ? 2 : 6));
  } else if (one_in(3)) {
    switch_load(one_in(2));
  }
  if (!has_watchers() || one_in(2)) change_few_keys();
  add(script::CompareState{voters_, /*is_baseline=*/true});
  if (profile_.focus == Activity::action) {
    crash_at_file_operation({subject}, Activity::action, [&] { degradations_.push_back(some_action(subject)); });
  } else if (profile_.focus == Activity::restart) {
    crash_during_recovery(subject);
  } else if (profile_.focus == Activity::election) {
    fail_disk_during_election(subject);
  } else if (profile_.rolls_log_over) {
    crash_during_rollover(subject);
  } else {
    crash_during_writes(subject);
  }
  heal_everything();
  await_leader();
  add(script::CompareState{voters_});
  if (!has_watchers() || load_is_on_) return;
  switch_load(true);
  wait(100ms, 300ms);
}

// With few keys, maintenance is short, and a random point is more often one of its last.
void Generator::change_few_keys() {
  const std::string key(1, random_.one_of(std::array{'x', 'y', 'z'}));
  for (std::uint64_t left = up_to(3); left > 0; --left) invoke(leader_, Op::write, key);
  if (!can_delete(target_) || allows_stale_reads(target_, "linearizable") || one_in(3)) return;
  script::Call removal = call(leader_, Op::write, key);
  removal.value = {};
  add(script::Invoke{removal, any_outcome()});
}

// Most operations are writes and syncs. So the count sometimes begins at one of the rare kinds, which is where a
// server's work on its files changes phase. With `is_rare`, it always does.
void Generator::crash_at_file_operation(const Names& victims, Activity activity, const std::function<void()>& start,
                                        bool is_rare) {
  using enum nemesis::EventKind;
  nemesis::Event event{.kind = random_.one_of(std::array{fsync, synced, synced, file_operation}),
                       .at = nemesis::Place::named,
                       .node = victims.front()};
  event.count = one_in(2) ? random_.between(1, 24) : static_cast<std::int64_t>(up_to(6));
  if (activity == Activity::action) event.count = random_.between(1, one_in(4) ? 48 : 16);
  const bool needs_node = activity == Activity::snapshot_transfer || activity == Activity::restart;  // to come back
  nemesis::Trigger point{.events = {event}, .within = (is_rare ? 20s : needs_node ? 3s : 400ms) + 4 * lag_};
  if (is_rare || (activity != Activity::replication && one_in(5))) {
    point.events.front() = {file_operation, 1, event.at, event.node, random_.one_of(std::array{"create", "rename"})};
    event.count = static_cast<std::int64_t>(up_to(4));
    if (!one_in(4)) point.events.push_back(event);
  }
  const bool sees_files = profile_.has_disk_faults && capabilities_.can(point);
  if (!sees_files) {
    start();
    wait(1ms, 100ms);
  }
  absences_.push_back(fail(victims, some_crash()));
  interrupt(name_of(activity), sees_files ? std::optional(point) : std::nullopt);
  if (!sees_files) return;
  const script::FaultInjected crash{absences_.back().fault.names.front()};
  start();
  add(script::Await{crash, is_rare ? 200ms : point.within, /*may_not_happen=*/true});
}

// An action must not interfere with the node's other work on its files. That work is held just after it has replaced a
// file, while the action runs.
void Generator::act_after_rename(const std::string& subject, Activity activity, const std::function<void()>& start) {
  nemesis::Trigger point{.within = 3s + 4 * lag_};
  for (const char* kind : {"rename", ""}) {
    point.events.push_back({nemesis::EventKind::file_operation, static_cast<std::int64_t>(up_to(2)),
                            nemesis::Place::named, subject, kind});
  }
  Heal stall;
  if (profile_.has_disk_faults && capabilities_.can(point)) {
    stall = add_named('f', {.fault = nemesis::Pause{}, .nodes = {subject}, .is_stall = true});
    interrupt(name_of(activity), point);
  }
  start();
  for (const std::string& name : stall.names)
    add(script::Await{script::FaultInjected{name}, point.within, /*may_not_happen=*/true});
  const Heal action = some_action(subject);
  wait(100ms + 4 * lag_, 100ms + 8 * lag_);
  heal(stall);
  heal(action);
}

void Generator::crash_during_writes(const std::string& subject) {
  const Names victims = one_in(4) ? joined({subject}, voters_) : Names{subject};
  if (profile_.focus == Activity::replication && one_in(3)) {  // just after a response, which may have overtaken a sync
    slow_down_disks(victims);
    for (std::uint64_t left = up_to(3); left > 0; --left) invoke(leader_, Op::write, fresh_key());
    return absences_.push_back(
        fail(victims, profile_.has(Failure::power_failure) ? Failure::power_failure : Failure::kill));
  }
  script::Bulk bulk{.at = leader_,
                    .count = 1000,
                    .keys = 32,
                    .concurrency = log_uniform(random_, 4, 64),
                    .within = 150ms,
                    .waits = false};
  bulk.timeout = profile_.pace.request_timeout(300ms);
  crash_at_file_operation(victims, profile_.focus, [&] { add(bulk); });
}

void Generator::crash_during_rollover(const std::string& subject) {
  script::Bulk bulk{.at = leader_, .keys = 32};
  force(bulk, log_rollover_activity);
  crash_at_file_operation({subject}, profile_.focus, [&] { add(bulk); }, /*is_rare=*/true);
}

void Generator::crash_during_recovery(const std::string& subject) {
  const Names victims = one_in(2) ? joined({subject}, voters_) : Names{subject};
  const Heal first = fail(victims, some_crash()).fault;
  crash_at_file_operation(victims, Activity::restart, [&] { heal(first); });
}

// A node that cannot store its term or vote must not act on it. The restart shows what it has stored.
void Generator::fail_disk_during_election(const std::string& subject) {
  using enum nemesis::DiskCall;
  const nemesis::DiskCall call = random_.one_of(std::array{write, write, fsync, rename});
  const Heal error = inject(nemesis::IoError{.selector = {}, .call = call, .once = one_in(3)}, {subject});
  start_election_without(subject, /*prefers_transfer=*/true);
  await_election({}, timeouts(300));
  heal(error);
  restart({subject});
}

void Generator::start_election_without(const std::string& subject, bool prefers_transfer) {
  const Names others = without(followers(), {subject});
  if (!prefers_transfer || !target_.transfer || others.empty()) return restart({leader_});
  transfer(leader_, others.front(), timeouts(100));
}

Failure Generator::some_crash() {
  return profile_.has(Failure::power_failure) && one_in(2) ? Failure::power_failure : Failure::kill;
}

void Generator::slow_down_disks(const Names& nodes) {
  if (profile_.degradations.empty()) return;
  lag_ = milliseconds(log_uniform(random_, 8, 64));
  degradations_.push_back(inject(nemesis::SlowDisk{{}, lag_}, nodes));
}

// A snapshot replaces the state under everything that uses it: watchers, reads and the node's own maintenance.
void Generator::disturb_installation(const std::string& subject) {
  if (has_watchers()) wait(400ms, 800ms);  // until some have received changes
  const bool acts = std::ranges::count(supported_activities(capabilities_), Activity::action) > 0 && one_in(2);
  const bool is_killed = !acts && one_in(3);
  const Heal reset = is_killed ? Heal() : reset_connections({subject});
  absences_.push_back(fail({subject}, is_killed ? Failure::kill : Failure::partition));
  heal(reset);
  const Heal absence = absences_.back().fault;
  await_leader();
  script::Bulk missed{.at = leader_, .count = 128, .keys = 32, .concurrency = 16};
  force(missed, snapshot_install_activity);
  missed.timeout = profile_.pace.request_timeout(missed.timeout);
  add(missed);
  const bool is_idle = reports(target_, "last_log_index") && one_in(2);
  switch_load(!is_idle);
  if (is_idle ? !one_in(4) : one_in(4)) {  // A new leader knows nothing of the subject's log.
    start_election_without(subject, /*prefers_transfer=*/one_in(2));
    wait(timeouts(50), timeouts(150));  // until it has committed an entry, and perhaps compacted its log
    await_leader();
  }
  absences_.pop_back();
  if (one_in(2)) slow_down_disks({subject});
  const script::Await installation{script::LogLine{subject, snapshot_install_activity, /*is_activity=*/true},
                                   5s + timeouts(300)};
  if (acts) {
    act_after_rename(subject, Activity::snapshot_transfer, [&] { heal(absence); });
  } else if (one_in(3)) {
    crash_at_file_operation({subject}, Activity::snapshot_transfer, [&] { heal(absence); });
  } else {
    if (profile_.has(Failure::disk_error) && !one_in(4))  // as the leader prepares what the subject lacks
      degradations_.push_back(
          inject(nemesis::IoError{.selector = {}, .call = nemesis::DiskCall::read, .once = true}, {leader_}));
    heal(absence);
  }
  if (absences_.empty() && target_.activities.contains(snapshot_install_activity)) add(installation);
  heal_everything();
  await_leader();
  if (is_idle) {  // Entries must arrive without a further write. After a snapshot, either index may be the higher one.
    const std::string is_complete = " >= " + let(leader_ + ".commit_index");
    await_all({subject + ".last_log_index" + is_complete + " or " + subject + ".commit_index" + is_complete},
              progress_bound());
  }
  require_catch_up();
  wait(300ms, 600ms);  // for the watchers
  add(script::CompareState{voters_, /*is_baseline=*/true});
  if (acts || one_in(2)) restart({subject});
  await_leader();
  add(script::CompareState{voters_});
}

}  // namespace ordeal::harness::generate
