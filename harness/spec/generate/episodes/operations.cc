// What operators do to a cluster, each together with the faults and the membership changes that make it hard. Every
// case is a row that needs only the keys of the target file that describe it.

#include <algorithm>

#include "checker/lease/lease_check.h"
#include "harness/spec/generate/model/cluster_model.h"
#include "harness/spec/generate/random_script.h"
#include "harness/spec/plan/nemesis_section.h"

namespace ordeal::harness::generate {
namespace {

using namespace std::chrono_literals;

// Many clients write to few keys, so that a state that mixes two moments shows.
script::Bulk dense_writes(const ClusterModel& model, std::uint64_t count) {
  script::Bulk bulk{.at = model.leader, .count = count, .keys = 24, .concurrency = 8};
  bulk.timeout = model.profile.pace.request_timeout(500ms);
  return bulk;
}

// A backup of a few small keys ends before any write can interfere with it.
void write_cold_keys(ClusterModel& model) {
  constexpr std::uint64_t keys = 64, most_bytes = 16 << 10;
  const std::uint64_t bytes =
      std::min({most_bytes, max_value_bytes(model.target), model.target.limits.state_bytes / (2 * keys)});
  model.add(script::Bulk{
      .at = model.leader, .count = keys, .keys = keys, .first_key = 100, .bytes = bytes, .concurrency = 8});
}

void write_in_background(ClusterModel& model, milliseconds time) {
  script::Bulk bulk = dense_writes(model, 1'000'000);
  bulk.within = time;
  bulk.waits = false;
  model.add(bulk);
}

// Leaves a majority that works.
void disturb_follower(ClusterModel& model) {
  if (model.largest_minority() > model.absent().size() && !model.one_in(3))
    model.take_out({model.random.one_of(model.followers())});
  model.degrade(model.pick(model.present()));
}

void grow(ClusterModel& model, bool promotes) {
  model.add_server(/*may_reuse_address=*/true);
  if (promotes && !model.learners.empty()) model.complete(Change::promote, model.learners.front());
  model.await_leader();
  model.require_catch_up();
}

// The data then holds a promotion, a learner or a removal, in the log or in a snapshot.
void give_members_a_past(ClusterModel& model) {
  model.add(dense_writes(model, 48));
  if (!model.profile.changes_members || model.one_in(5)) return;
  grow(model, /*promotes=*/!model.one_in(3));
  if (model.learners.empty() && model.voters.size() > 3 && model.one_in(3)) {
    model.complete(Change::remove, model.random.one_of(model.followers()));
    model.await_leader();
  }
  model.add(dense_writes(model, model.up_to(128)));
}

// The arguments of a rebuild apply to one start, and the next start replays what the rebuild has left.
void verify_rebuilt(ClusterModel& model, int new_members) {
  model.await_leader();
  model.require_catch_up();
  model.heal(model.kill(model.one_in(2) ? model.voters : Names{model.pick(model.voters)}));
  model.await_leader();
  model.commit();
  while (model.profile.changes_members && new_members-- > 0) grow(model, /*promotes=*/true);
  model.verify(/*is_brief=*/true);
}

void restore_backup(ClusterModel& model) {
  const Names founders = node_names(model.profile.settings.nodes);
  write_cold_keys(model);
  give_members_a_past(model);
  model.add(script::Backup{model.leader});  // in case the next one fails
  model.commit();                           // which that backup lacks
  disturb_follower(model);
  model.await_leader();
  write_in_background(model, 3s);
  model.wait(50ms, 300ms);
  if (model.one_in(4)) model.heal_everything();  // A node that is still catching up may take the backup.
  model.add(script::Backup{model.random.one_of(model.present())});
  model.wait(20ms, 200ms);
  model.add(script::Rebuild{.from_backup = true});
  model.become(founders, {});  // the nodes that joined later are spares again
  verify_rebuilt(model, /*new_members=*/model.one_in(2) ? 1 : 0);
}

void recover_from_survivor(ClusterModel& model) {
  const std::string survivor = model.random.one_of(model.voters);
  if (survivor != model.leader && model.largest_minority() > 0 && model.one_in(4)) model.take_out({survivor});
  model.one_in(3) ? write_in_background(model, 2s) : model.commit();
  model.wait(200ms, 500ms);
  if (model.absences.empty() && !model.one_in(3)) model.kill(model.members());
  model.add(script::Rebuild{.survivor = survivor});
  model.become({survivor}, without(model.with_non_voters(model.voters), {survivor}));
  verify_rebuilt(model, /*new_members=*/model.random.between(1, 2));
}

// The second survivor may be a member that joined after the first recovery, or one whose log holds such joins.
void recover_lost_quorum(ClusterModel& model) {
  model.one_in(2) ? give_members_a_past(model) : model.add(dense_writes(model, 48));
  recover_from_survivor(model);
  if (model.voters.size() > 1) recover_from_survivor(model);
}

// In a rolling upgrade, the other nodes replace whatever a new version has lost. Here, nobody can.
void upgrade_while_stopped(ClusterModel& model, const Names& nodes) {
  const Names others = without(model.members(), nodes);
  model.absences.push_back(model.fail(others, Failure::stop));
  const Heal stop = model.fail(nodes, Failure::stop).fault;
  model.degradations.push_back(model.inject(nemesis::Upgrade{{}, /*keep=*/true}, nodes));
  model.heal(stop);
}

// Each version reads what the other has stored, and some nodes miss entries or crash while the versions differ.
void roll_versions(ClusterModel& model) {
  give_members_a_past(model);
  for (int rolls = model.target.upgrade->allows_downgrade ? 2 : 1; rolls > 0; --rolls) {
    model.add(script::CompareState{model.voters, /*is_baseline=*/true});
    const bool stops_all = model.profile.has(Failure::stop) && model.largest_minority() > 0 && model.one_in(2);
    const std::size_t first_batch = stops_all ? 1 : model.up_to(model.members().size());
    const auto [first, rest] = split(model.shuffled(model.members()), first_batch);
    for (const Names& nodes : {first, rest}) {
      if (nodes.empty()) continue;
      if (stops_all && nodes == rest) {
        upgrade_while_stopped(model, nodes);
      } else {
        if (model.one_in(2)) disturb_follower(model);
        model.degradations.push_back(model.inject(nemesis::Upgrade{{}, /*keep=*/true}, nodes));
      }
      model.await_leader(model.progress_bound());
      model.write_batch(/*min_entries=*/32);
      model.heal_everything();
      model.await_leader();
      model.require_catch_up();
    }
    model.add(script::CompareState{model.voters});
  }
}

// A shutdown may wait for a peer that is gone, or for requests in flight.
void stop_nodes(ClusterModel& model) {
  for (int left = 3; left > 0; --left) {
    write_in_background(model, 500ms);
    if (model.largest_minority() > 0 && model.one_in(2)) model.take_out({model.random.one_of(model.followers())});
    model.absences.push_back(
        model.fail(model.one_in(3) ? model.present() : Names{model.pick(model.present())}, Failure::stop));
    model.heal_everything();
    model.await_leader();
    model.require_catch_up();
  }
}

void change_members_with_one_down(ClusterModel& model) {
  const std::string down = model.random.one_of(model.followers());
  model.absences.push_back(model.fail({down}, Failure::kill));
  model.await_leader();
  model.commit();
  const std::string spare = model.next_spare();
  model.complete(Change::add, spare);
  if (!model.learners.empty()) model.complete(Change::promote, spare);
  model.commit();
  model.complete(Change::remove, model.one_in(2) ? down : spare);
  model.await_leader();
  model.commit();
  model.verify(/*is_brief=*/true);
}

void transfer_under_writes(ClusterModel& model) {
  for (int left = 3; left > 0; --left) {
    write_in_background(model, 500ms);
    model.wait(20ms, 100ms);
    model.add(script::TransferLeadership{model.leader, model.random.one_of(model.followers())});
    model.await_leader();
    model.commit();
  }
}

void move_member(ClusterModel& model, const std::string& moved, const std::string& to) {
  model.add(script::MoveMember{moved, to});
  for (Names* nodes : {&model.voters, &model.learners}) std::ranges::replace(*nodes, moved, to);
  model.removed = joined(without(model.removed, {to}), {moved});
  model.suspect = to;
  model.await_leader();
  model.require_catch_up();
}

// The voter takes the address that the learner has left, which the other nodes may still associate with it.
void move_learner_and_voter(ClusterModel& model) {
  if (model.target.members->promote) grow(model, /*promotes=*/false);
  for (const std::string& learner : Names(model.learners)) move_member(model, learner, model.next_spare());
  const std::string voter = model.random.one_of(model.voters);
  move_member(model, voter, model.removed.empty() ? model.next_spare() : Names(model.removed).front());
  model.verify();
}

void cut_off_leader(ClusterModel& model) {
  const std::string leader = model.leader;
  const Names others = model.followers();
  model.absences.push_back({{leader}, model.one_in(3) ? model.drop(others, {leader}) : model.cut({leader}, others)});
  model.await_all({leader + R"(.role != "leader")"}, *model.target.steps_down_within + 1s, /*may_not_happen=*/true);
  model.verify(/*is_brief=*/true);
}

// Only the leader knows when a lease was renewed, so its loss, its pause and its clock matter most.
void disturb_leases(ClusterModel& model) {
  const milliseconds ttl = 1s * workloads::LeaseSpec().ttl;
  for (int left = 3; left > 0; --left) {
    model.wait(ttl / 4, ttl);
    if (model.largest_minority() > 0) model.take_out({model.one_in(4) ? model.pick(model.followers()) : model.leader});
    model.wait(ttl / 4, 2 * ttl);
    model.heal_everything();
    model.await_leader();
    model.commit();
  }
  const milliseconds quiet =
      model.one_in(3) ? 6 * ttl + checker::LeaseCheck::grace : 2 * ttl;  // until all must be gone
  model.wait(quiet, quiet);
}

struct OperationCase : Case {
  void (*perform)(ClusterModel&);
  OperationSettings settings;
};
using OperationLoad = OperationSettings::Load;
constexpr OperationCase operation_cases[]{
    {{"forced recovery", Case::recovery | Case::kills, 3}, recover_lost_quorum, {.load = OperationLoad::none}},
    {{"backup and restore", Case::backup | Case::kills, 2}, restore_backup, {.load = OperationLoad::none}},
    {{"moved members", Case::moves | Case::peers, 2}, move_learner_and_voter, {}},
    {{"leases", Case::leases}, disturb_leases, {.load = OperationLoad::leases}},
    {{"membership changes with a node down", Case::members | Case::kills | Case::five_nodes},
     change_members_with_one_down,
     {.nodes = 4}},
    {{"upgrades", Case::upgrades}, roll_versions, {}},
    {{"stepping down", Case::step_down | Case::peers}, cut_off_leader, {}},
    {{"stopped nodes", Case::stops}, stop_nodes, {}},
    {{"transfers under writes", Case::transfer | Case::peers}, transfer_under_writes, {}},
};

}  // namespace

script::Script operations_script(std::uint64_t seed, const Capabilities& capabilities) {
  const OperationCase* row = case_at(seed, operation_cases, capabilities);
  if (row == nullptr) return storm_script(seed, capabilities);
  nemesis::Draw random(seed);
  ClusterModel model(operations_profile(row->settings, capabilities, random), capabilities, random);
  model.start(/*with_load=*/true);
  row->perform(model);
  model.conclude(/*every_voter_leads=*/false);
  script::Script script = model.take_script("operations test", row->name, seed);
  script.has_load &= row->settings.load != OperationLoad::none;
  return script;
}

}  // namespace ordeal::harness::generate
