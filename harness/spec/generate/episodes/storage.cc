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

#include "harness/spec/generate/model/cluster_model.h"
#include "harness/spec/generate/random_script.h"
#include "harness/spec/plan/consistency_section.h"

namespace ordeal::harness::generate {
namespace {

using namespace std::chrono_literals;

bool has_watchers(const ClusterModel& model) {
  return std::holds_alternative<workloads::WatchSpec>(model.profile.settings.workload);
}

// With few keys, maintenance is short, and a random point is more often one of its last.
void change_few_keys(ClusterModel& model) {
  const std::string key(1, model.random.one_of(std::array{'x', 'y', 'z'}));
  for (std::uint64_t left = model.up_to(3); left > 0; --left) model.invoke(model.leader, Op::write, key);
  if (!can_delete(model.target) || allows_stale_reads(model.target, "linearizable") || model.one_in(3)) return;
  script::Call removal = model.call(model.leader, Op::write, key);
  removal.value = {};
  model.add(script::Invoke{removal, any_outcome()});
}

Failure some_crash(ClusterModel& model) {
  return model.profile.has(Failure::power_failure) && model.one_in(2) ? Failure::power_failure : Failure::kill;
}

// Most operations are writes and syncs. So the count sometimes begins at one of the rare kinds, which is where a
// server's work on its files changes phase. With `is_rare`, it always does.
void crash_at_file_operation(ClusterModel& model, const Names& victims, Activity activity,
                             const std::function<void()>& start, bool is_rare = false) {
  using enum nemesis::EventKind;
  nemesis::Event event{.kind = model.random.one_of(std::array{fsync, synced, synced, file_operation}),
                       .at = nemesis::Place::named,
                       .node = victims.front()};
  event.count = model.one_in(2) ? model.random.between(1, 24) : static_cast<std::int64_t>(model.up_to(6));
  if (activity == Activity::action) event.count = model.random.between(1, model.one_in(4) ? 48 : 16);
  const bool needs_node = activity == Activity::snapshot_transfer || activity == Activity::restart;  // to come back
  nemesis::Trigger point{.events = {event}, .within = (is_rare ? 20s : needs_node ? 3s : 400ms) + 4 * model.lag};
  if (is_rare || (activity != Activity::replication && model.one_in(5))) {
    point.events.front() = {file_operation, 1, event.at, event.node,
                            model.random.one_of(std::array{"create", "rename"})};
    event.count = static_cast<std::int64_t>(model.up_to(4));
    if (!model.one_in(4)) point.events.push_back(event);
  }
  const bool sees_files = model.profile.has_disk_faults && model.capabilities.can(point);
  if (!sees_files) {
    start();
    model.wait(1ms, 100ms);
  }
  model.absences.push_back(model.fail(victims, some_crash(model)));
  model.interrupt(name_of(activity), sees_files ? std::optional(point) : std::nullopt);
  if (!sees_files) return;
  const script::FaultInjected crash{model.absences.back().fault.names.front()};
  start();
  model.add(script::Await{crash, is_rare ? 200ms : point.within, /*may_not_happen=*/true});
}

// An action must not interfere with the node's other work on its files. That work is held just after it has replaced a
// file, while the action runs.
void act_after_rename(ClusterModel& model, const std::string& subject, Activity activity,
                      const std::function<void()>& start) {
  nemesis::Trigger point{.within = 3s + 4 * model.lag};
  for (const char* kind : {"rename", ""}) {
    point.events.push_back({nemesis::EventKind::file_operation, static_cast<std::int64_t>(model.up_to(2)),
                            nemesis::Place::named, subject, kind});
  }
  Heal stall;
  if (model.profile.has_disk_faults && model.capabilities.can(point)) {
    stall = model.add_named('f', {.fault = nemesis::Pause{}, .nodes = {subject}, .is_stall = true});
    model.interrupt(name_of(activity), point);
  }
  start();
  for (const std::string& name : stall.names)
    model.add(script::Await{script::FaultInjected{name}, point.within, /*may_not_happen=*/true});
  const Heal action = model.some_action(subject);
  model.wait(100ms + 4 * model.lag, 100ms + 8 * model.lag);
  model.heal(stall);
  model.heal(action);
}

void crash_during_rollover(ClusterModel& model, const std::string& subject) {
  script::Bulk bulk{.at = model.leader, .keys = 32};
  model.force(bulk, log_rollover_activity);
  crash_at_file_operation(model, {subject}, model.profile.focus, [&] { model.add(bulk); }, /*is_rare=*/true);
}

void slow_down_disks(ClusterModel& model, const Names& nodes) {
  if (model.profile.degradations.empty()) return;
  model.lag = milliseconds(log_uniform(model.random, 8, 64));
  model.degradations.push_back(model.inject(nemesis::SlowDisk{{}, model.lag}, nodes));
}

void crash_during_writes(ClusterModel& model, const std::string& subject) {
  if (model.profile.rolls_log_over) return crash_during_rollover(model, subject);
  const Names victims = model.one_in(4) ? joined({subject}, model.voters) : Names{subject};
  // Just after a response, which may have overtaken a sync.
  if (model.profile.focus == Activity::replication && model.one_in(3)) {
    slow_down_disks(model, victims);
    for (std::uint64_t left = model.up_to(3); left > 0; --left)
      model.invoke(model.leader, Op::write, model.fresh_key());
    return model.absences.push_back(
        model.fail(victims, model.profile.has(Failure::power_failure) ? Failure::power_failure : Failure::kill));
  }
  script::Bulk bulk{.at = model.leader,
                    .count = 1000,
                    .keys = 32,
                    .concurrency = log_uniform(model.random, 4, 64),
                    .within = 150ms,
                    .waits = false};
  bulk.timeout = model.profile.pace.request_timeout(300ms);
  crash_at_file_operation(model, victims, model.profile.focus, [&] { model.add(bulk); });
}

void crash_during_recovery(ClusterModel& model, const std::string& subject) {
  const Names victims = model.one_in(2) ? joined({subject}, model.voters) : Names{subject};
  const Heal first = model.fail(victims, some_crash(model)).fault;
  crash_at_file_operation(model, victims, Activity::restart, [&] { model.heal(first); });
}

void start_election_without(ClusterModel& model, const std::string& subject, bool prefers_transfer) {
  const Names others = without(model.followers(), {subject});
  if (!prefers_transfer || !model.target.transfer || others.empty()) return model.restart({model.leader});
  model.transfer(model.leader, others.front(), model.timeouts(100));
}

// A node that cannot store its term or vote must not act on it. The restart shows what it has stored.
void fail_disk_during_election(ClusterModel& model, const std::string& subject) {
  using enum nemesis::DiskCall;
  const nemesis::DiskCall call = model.random.one_of(std::array{write, write, fsync, rename});
  const Heal error = model.inject(nemesis::IoError{.selector = {}, .call = call, .once = model.one_in(3)}, {subject});
  start_election_without(model, subject, /*prefers_transfer=*/true);
  model.await_election({}, model.timeouts(300));
  model.heal(error);
  model.restart({subject});
}

// A snapshot replaces the state under everything that uses it: watchers, reads and the node's own maintenance.
void disturb_installation(ClusterModel& model) {
  if (!model.suspect.empty()) {  // A leader may keep its log for a while after it has sent a snapshot.
    model.restart({model.leader});
    model.await_leader();
  }
  const std::string subject = model.suspect = model.random.one_of(model.followers());
  if (has_watchers(model)) model.wait(400ms, 800ms);  // until some have received changes
  const bool acts = supports(model.capabilities, Activity::action) && model.one_in(2);
  const bool is_killed = !acts && model.one_in(3);
  const Heal reset = is_killed ? Heal() : model.reset_connections({subject});
  model.absences.push_back(model.fail({subject}, is_killed ? Failure::kill : Failure::partition));
  model.heal(reset);
  const Heal absence = model.absences.back().fault;
  model.await_leader();
  script::Bulk missed{.at = model.leader, .count = 128, .keys = 32, .concurrency = 16};
  model.force(missed, snapshot_install_activity);
  missed.timeout = model.profile.pace.request_timeout(missed.timeout);
  model.add(missed);
  const bool is_idle = reports(model.target, "last_log_index") && model.one_in(2);
  model.switch_load(!is_idle);
  if (is_idle ? !model.one_in(4) : model.one_in(4)) {  // A new leader knows nothing of the subject's log.
    start_election_without(model, subject, /*prefers_transfer=*/model.one_in(2));
    // Until it has committed an entry, and perhaps compacted its log.
    model.wait(model.timeouts(50), model.timeouts(150));
    model.await_leader();
  }
  model.absences.pop_back();
  if (model.one_in(2)) slow_down_disks(model, {subject});
  const script::Await installation{script::LogLine{subject, snapshot_install_activity, /*is_activity=*/true},
                                   5s + model.timeouts(300)};
  if (acts) {
    act_after_rename(model, subject, Activity::snapshot_transfer, [&] { model.heal(absence); });
  } else if (model.one_in(3)) {
    crash_at_file_operation(model, {subject}, Activity::snapshot_transfer, [&] { model.heal(absence); });
  } else if (!is_killed && model.capabilities.can({nemesis::DiskFullSpec{}}) && model.one_in(5)) {
    model.absences.push_back({{subject}, model.inject(nemesis::DiskFull{}, {subject})});
    model.heal(absence);
    model.add(script::Await{installation.what, 1s + model.timeouts(300), /*may_not_happen=*/true});
    model.wait(100ms, 300ms);
  } else {
    if (model.profile.has(Failure::disk_error) && !model.one_in(4))  // as the leader prepares what the subject lacks
      model.degradations.push_back(model.inject(
          nemesis::IoError{.selector = {}, .call = nemesis::DiskCall::read, .once = true}, {model.leader}));
    model.heal(absence);
  }
  if (model.absences.empty() && model.target.activities.contains(snapshot_install_activity)) model.add(installation);
  model.heal_everything();
  model.await_leader();
  if (is_idle) {  // Entries must arrive without a further write. After a snapshot, either index may be the higher one.
    const std::string is_complete = " >= " + model.let(model.leader + ".commit_index");
    model.await_all({subject + ".last_log_index" + is_complete + " or " + subject + ".commit_index" + is_complete},
                    model.progress_bound());
  }
  model.require_catch_up();
  model.wait(300ms, 600ms);  // for the watchers
  model.add(script::CompareState{model.voters, /*is_baseline=*/true});
  if (acts || model.one_in(2)) model.restart({subject});
  model.await_leader();
  model.add(script::CompareState{model.voters});
}

// Periodic tasks, such as garbage collection, act on what a node has recovered only after some time.
void stay_idle(ClusterModel& model) {
  model.switch_load(false);
  model.wait(model.timeouts(800), model.timeouts(1000));
  model.switch_load(true);
  model.await_leader();
  model.commit();
}

void crash_during_action(ClusterModel& model, const std::string& subject) {
  crash_at_file_operation(model, {subject}, Activity::action,
                          [&] { model.degradations.push_back(model.some_action(subject)); });
}

// Compares the members' keys and revisions before and after the disturbance of one voter.
template <void (*disturb)(ClusterModel&, const std::string& subject)>
void compared(ClusterModel& model) {
  const std::string subject = model.suspect = model.random.one_of(model.voters);
  // New writes hide a revision that has gone back, but only the load has watchers.
  if (model.profile.focus == Activity::action) {
    model.switch_load(model.one_in(has_watchers(model) ? 2 : 6));
  } else if (model.one_in(3)) {
    model.switch_load(model.one_in(2));
  }
  if (!has_watchers(model) || model.one_in(2)) change_few_keys(model);
  model.add(script::CompareState{model.voters, /*is_baseline=*/true});
  disturb(model, subject);
  model.heal_everything();
  model.await_leader();
  model.add(script::CompareState{model.voters});
  if (!has_watchers(model) || model.load_is_on) return;
  model.switch_load(true);
  model.wait(100ms, 300ms);
}

// Gives a turn to each kind of fault that the other cases and strategies choose rarely or never. A preallocated log
// needs no space, so a full disk must meet other work: a snapshot, an action or a log rollover.
void inject_rare_faults(ClusterModel& model) {
  using namespace nemesis;
  // A correct system may be unable to return to its old version.
  std::vector<Fault> faults{Transfer{}, DiskFull{}, IoError{},    CrashLoop{},
                            Stop{},     Starve{},   DnsFailure{}, Upgrade{{}, /*keep=*/true}};
  std::erase_if(faults, [&](const Fault& fault) { return !model.capabilities.can(entry_of({.fault = fault}, {})); });
  model.random.shuffle(faults);
  for (const Fault& fault : faults) {
    const bool fills_disk = std::holds_alternative<DiskFull>(fault),
               on_names = std::holds_alternative<DnsFailure>(fault);
    const std::string subject = model.pick(std::holds_alternative<Transfer>(fault) ? model.followers() : model.voters);
    const bool acts = fills_disk && supports(model.capabilities, Activity::action) && model.one_in(2);
    model.switch_load(!acts);  // or the node would run out of space before the action
    model.degradations.push_back(model.inject(fault, {subject}));
    if (acts) model.degradations.push_back(model.some_action(subject));
    if (on_names) model.heal(model.reset_connections({subject}));
    script::Bulk bulk{.at = model.leader, .count = 128, .keys = 32, .concurrency = 16, .within = fills_disk ? 10s : 1s};
    if (fills_disk && model.one_in(4)) model.force(bulk, log_rollover_activity);
    model.wait(200ms, 400ms);
    model.add(bulk);
    model.heal_everything();
    if (on_names) model.restart({subject});  // a correct process may cache the failed lookups
    model.await_leader();
    model.require_catch_up();
  }
}

struct StorageCase : Case {
  Activity focus;
  void (*round)(ClusterModel&);
  bool is_repeated = true;  // false: one round, on three nodes
};
constexpr StorageCase storage_cases[]{
    {{"action", Case::actions, 3}, Activity::action, compared<crash_during_action>},
    {{"snapshot-transfer", Case::peers, 2}, Activity::snapshot_transfer, disturb_installation},
    {{"replication", 0, 2}, Activity::replication, compared<crash_during_writes>},
    {{"rare faults"}, Activity::snapshot_save, inject_rare_faults, /*is_repeated=*/false},
    {{"snapshot-save"}, Activity::snapshot_save, compared<crash_during_writes>},
    {{"restart"}, Activity::restart, compared<crash_during_recovery>},
    {{"election", Case::io_errors}, Activity::election, compared<fail_disk_during_election>},
};

}  // namespace

script::Script storage_script(std::uint64_t seed, const Capabilities& capabilities) {
  if (!capabilities.can({nemesis::KillSpec{}})) return storm_script(seed, capabilities);
  const StorageCase& row = *case_at(seed, storage_cases, capabilities);
  nemesis::Draw random(seed);
  Profile profile = storage_profile(row.focus, capabilities, random);
  if (!row.is_repeated) {
    profile.scale.episodes = 1;
    profile.settings.nodes = nearest_size(capabilities.target, 3);
  }
  ClusterModel model(std::move(profile), capabilities, random);
  model.start(/*with_load=*/true);
  model.repeat([&](bool) { row.round(model); });
  model.wait(400ms, 600ms);  // So far, the load may have met only stopped nodes.
  model.conclude();
  if (model.chooses_corruption()) {
    if (capabilities.can({nemesis::StopSpec{}}) && !model.one_in(3)) {
      model.heal(model.fail(model.voters, Failure::stop).fault);  // Some files are written only at a shutdown.
      model.await_leader();
      model.commit();
    }
    model.corrupt_bare_majority();
    stay_idle(model);
  }
  return model.take_script("storage test", row.name, seed);
}

}  // namespace ordeal::harness::generate
