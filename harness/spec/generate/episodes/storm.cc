// A storm: dense, overlapping faults and requests whose outcome nobody awaits, and then a calm with the oracles.
//
// Each wave starts an exchange of messages, and makes a few random moves in the middle of it. All messages are usually
// delayed by the same time, so a wait of a few such hops can end in any phase of the exchange. For example:
//
//   transfer: {from: L, to: F}            starts an election
//   sleep: 110ms                          with hops of 50 ms, the votes are on their way
//   kill: {as: f1, nodes: [L, G]}         a move: the voters restart
//   heal: f1
//   drop: {as: c2, from: F, to: [L, G]}   a move, which lasts for one or two waves
//
// Each round prefers other moves, because faults hide each other.

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "harness/spec/generate/episodes/strategies.h"
#include "harness/spec/generate/random_script.h"

namespace ordeal::harness::generate {
namespace {

using namespace std::chrono_literals;

enum class Move : std::uint8_t { fail, restart, degrade, transfer, change_members, batch, action };

struct Storm {
  std::vector<Move> moves{};  // the more frequent ones are repeated
  milliseconds hop{0};        // the delay of every message
  Names learners{};
  Names removable{};  // the cluster can spare all of these
};

// A leader that stays would repair what only a part of the cluster has. The next leader reveals it instead.
void continue_without_leader(ClusterModel& model, bool must_elect) {
  const Heal partition = model.fail({model.leader}, Failure::partition).fault;
  model.heal_everything();
  model.degradations.push_back(partition);
  const script::Leader other{model.name('L'), model.with_non_voters({model.leader})};
  model.add(
      script::Await{other, must_elect ? model.progress_bound() : model.timeouts(400), /*may_not_happen=*/!must_elect});
  model.invoke(other.name, Op::read);
  model.provoke_stale_reads({model.leader}, other.name);
}

// Replaces the servers that the last round has removed. The last new server may stay a learner.
void restore_members(ClusterModel& model) {
  const auto size = static_cast<std::size_t>(model.profile.settings.nodes) + model.random.below(2);
  for (std::size_t count = model.members().size(); model.profile.changes_members && count < size; ++count) {
    if (!model.learners.empty()) model.complete(Change::promote, model.learners.front());
    model.add_server(/*may_reuse_address=*/true);
    model.require_catch_up();
  }
}

void wait_for_hops(ClusterModel& model, const Storm& storm, int most) {
  const milliseconds time = (storm.hop + 1ms) * model.random.between(1, 4 * most) / 4;
  model.wait(time, time);
}

// The moves of a wave concentrate on the leader and one peer.
void make_move(ClusterModel& model, const Storm& storm, Move move) {
  const std::string peer = model.voters.back();
  const Names others = joined({peer}, without(model.voters, {model.leader})),
              some = joined({peer}, model.random_subset(model.voters));
  const Names victims = model.random.one_of(
      std::array<Names, 7>{{{model.leader}, {model.leader}, {peer}, {peer}, others, some, model.voters}});
  switch (move) {
    case Move::fail:
      return model.absences.push_back(model.fail(victims, model.random.one_of(model.profile.failures)));
    case Move::restart:
      return model.restart(victims);
    case Move::degrade:
      return model.degrade(peer);
    case Move::transfer:
      if (model.target.transfer && peer != model.leader) model.transfer(model.leader, peer, 10ms);
      return;
    case Move::change_members:
      if (!storm.learners.empty() && !model.one_in(4)) {
        if (!model.one_in(3)) model.absences.push_back(model.fail(storm.learners, Failure::partition));
        return model.attempt(Change::promote, storm.learners.front(), model.leader, 30ms);
      }
      for (const std::string& node : model.shuffled(storm.removable)) {
        model.attempt(Change::remove, node, model.leader, 30ms);
        if (model.one_in(5)) break;
      }
      return;
    case Move::batch: {
      script::Bulk bulk = model.batch(/*is_large=*/false);
      bulk.within = model.timeouts(100);
      bulk.concurrency = bulk.count;
      bulk.waits = false;
      return model.add(bulk);
    }
    case Move::action:
      if (!model.target.roles.empty()) model.fail_other_role();
      if (supports(model.capabilities, Activity::action)) model.start_action(victims.front());
      return;
  }
}

// The next step meets writes that are in flight, or that have just been acknowledged.
void start_writes(ClusterModel& model, const Storm& storm) {
  if (model.one_in(2)) {
    make_move(model, storm, Move::batch);
    return wait_for_hops(model, storm, 2);
  }
  model.send(model.leader, Op::write, model.fresh_key());
  model.invoke(model.leader, Op::write);
  model.read_in_all_modes(model.voters.back());
}

// Unlike await_leader(), it also considers the nodes that have failed or may have been removed.
void find_storm_leader(ClusterModel& model, const Storm& storm, bool is_new) {
  script::Leader leader{.name = model.leader = model.name('L'), .except = model.removed, .newly_elected = is_new};
  while (leader.followers.size() + 1 < model.voters.size()) leader.followers.push_back(model.name('F'));
  model.add(script::Await{leader, model.timeouts(300) + 4 * storm.hop, /*may_not_happen=*/true});
  model.voters = joined({model.leader}, model.shuffled(leader.followers));
}

// The deposed leader repairs its log, and must then rely on the result: it restarts, or leads again.
void rejoin(ClusterModel& model, const Storm& storm, const std::string& deposed) {
  for (int left = model.random.between(0, 2); left > 0; --left)
    model.invoke(model.leader, Op::write, model.fresh_key());
  model.heal_everything();
  model.wait(model.timeouts(100) + 4 * storm.hop, model.timeouts(200) + 4 * storm.hop);
  if (!model.target.transfer || !model.one_in(3)) return model.restart({deposed});
  model.transfer(model.leader, deposed, model.timeouts(100));
  find_storm_leader(model, storm, /*is_new=*/false);
  start_writes(model, storm);
}

// The leader loses its majority, at once or link by link, and acts until another node is elected.
void depose_leader(ClusterModel& model, const Storm& storm) {
  const std::string old = model.leader;
  const auto [loyal, others] = split(model.voters, model.up_to(model.voters.size() / 2));
  if (model.one_in(4)) {
    model.degradations.push_back(model.cut(loyal, {others.front()}));
    model.wait(model.timeouts(100), model.timeouts(300));
  } else {
    start_writes(model, storm);
  }
  model.absences.push_back(
      {loyal, model.one_in(3) ? model.drop(loyal, others) : model.cut(loyal, model.with_non_voters(others))});
  model.maybe_change_clocks({old});
  if (!model.one_in(3)) make_move(model, storm, Move::change_members);
  if (!model.one_in(3)) make_move(model, storm, Move::batch);
  model.send(old, Op::write, model.fresh_key());
  if (model.one_in(2)) {
    wait_for_hops(model, storm, 1);
    model.restart({model.one_in(2) ? old : others.back()});
  }
  // A leader that sleeps has no chance to step down, so only its clock tells it that its lease has ended.
  const bool sleeps = model.profile.has(Failure::pause) && (model.profile.has_clock_faults || model.one_in(2));
  const Heal paused = sleeps ? model.fail({old}, Failure::pause).fault : Heal{};
  find_storm_leader(model, storm, /*is_new=*/true);
  model.send(model.leader, Op::read);
  if (!paused.names.empty() || model.one_in(2)) model.provoke_stale_reads({old}, model.leader);
  model.heal(paused);
  if (model.one_in(2)) rejoin(model, storm, old);
}

void storm_wave(ClusterModel& model, const Storm& storm) {
  const std::string old = model.leader;
  if (model.voters.size() > 1 && model.random.below(5) < 2) {
    depose_leader(model, storm);
  } else {
    if (model.one_in(4))
      model.absences.push_back(model.fail({model.voters.back()}, model.random.one_of(model.profile.failures)));
    if (model.target.transfer && model.one_in(2)) {
      make_move(model, storm, Move::transfer);
      std::swap(model.voters.front(), model.voters.back());
      model.leader = model.voters.front();
      wait_for_hops(model, storm, 4);
    } else {
      start_writes(model, storm);
    }
  }
  for (int left = model.random.between(1, 3); left > 0; --left)
    make_move(model, storm, model.random.one_of(storm.moves));
  if (model.one_in(2)) model.send(model.leader, Op::read);
  model.send(model.leader, Op::write, model.one_in(2) ? "x" : model.fresh_key());
  model.wait(model.timeouts(20), model.timeouts(150));
  model.send(model.one_in(2) ? old : model.voters.back(), Op::read);
}

void storm_round(ClusterModel& model) {
  restore_members(model);
  const bool was_idle = !model.load_is_on;
  model.switch_load(model.one_in(3));
  // The checks need acknowledged operations, which are rare in the waves.
  if (was_idle && model.load_is_on) model.wait(1s, 1s);
  Storm storm{.moves = {Move::fail}, .learners = model.learners};
  for (const Move move : {Move::fail, Move::restart, Move::degrade, Move::transfer, Move::batch, Move::action})
    storm.moves.insert(storm.moves.end(), model.random.one_of(std::array{0U, 0U, 1U, 3U}), move);
  if (model.profile.changes_members)
    storm.moves.insert(storm.moves.end(), storm.moves.size() / 4 + 1, Move::change_members);
  const int waves = model.random.between(1, 3);
  std::multimap<int, Heal> faults;  // by the wave before which they heal
  if (model.members().size() > 1 && std::ranges::count(model.profile.degradations, Degradation::delay) > 0 &&
      !model.one_in(3)) {
    storm.hop = model.timeouts(model.random.between(5, 18));
    faults.emplace(waves, model.delay(model.members(), model.members(), storm.hop));
  }
  if (std::ranges::count(model.profile.degradations, Degradation::slow_disk) > 0 && model.one_in(2)) {
    const milliseconds lag = model.timeouts(model.random.between(5, 30));
    faults.emplace(waves, model.inject(nemesis::SlowDisk{{}, lag},
                                       model.one_in(3) ? model.members() : Names{model.random.one_of(model.voters)}));
  }
  // Each wave gives all members new names. These are the latest names for which it is known who votes.
  Names known_voters = joined({model.leader}, model.voters);
  model.voters = model.members();
  model.learners.clear();
  for (int wave = 0; wave < waves; ++wave) {
    while (faults.contains(wave)) model.heal(faults.extract(faults.lower_bound(wave)).mapped());
    find_storm_leader(model, storm, /*is_new=*/false);
    if (model.attempts.empty() && storm.learners.empty()) known_voters = model.voters;
    if (model.attempts.empty() && model.profile.changes_members && known_voters.size() > model.profile.min_voters)
      storm.removable =
          split(model.one_in(3) ? model.shuffled(known_voters) : known_voters, model.profile.min_voters).second;
    storm_wave(model, storm);
    for (const Heal& fault : std::exchange(model.degradations, {}))
      faults.emplace(wave + (model.one_in(4) ? 2 : 1), fault);
    std::size_t dispensable = known_voters.size() / 3;  // a wave without a majority would be wasted
    for (const Absence& absence : std::exchange(model.absences, {})) {
      const bool lasts = absence.nodes.size() <= dispensable && model.one_in(2);
      if (lasts) dispensable -= absence.nodes.size();
      faults.emplace(wave + (lasts ? 2 : 1), absence.fault);
    }
  }
  for (const auto& [wave, fault] : faults) model.degradations.push_back(fault);
  const bool may_have_shrunk = std::ranges::count(model.attempts, Change::remove, &script::ChangeMember::kind) > 0;
  if (model.voters.size() > 2 && !model.one_in(3))
    continue_without_leader(model, /*must_elect=*/known_voters.size() > 2 && !may_have_shrunk);
  model.suspect = model.one_in(2) ? model.leader : model.voters.back();
  if (!model.attempts.empty() || !storm.learners.empty()) {
    model.voters = known_voters;
    model.leader = model.voters.front();
    model.learners = storm.learners;
  }
  model.verify();
  if (model.one_in(3)) model.require_every_voter_leads();
}

}  // namespace

script::Script storm_script(std::uint64_t seed, const Capabilities& capabilities) {
  nemesis::Draw random(seed);
  ClusterModel model(storm_profile(focus_at(seed, capabilities), capabilities, random), capabilities, random);
  model.start(/*with_load=*/false);
  model.fill_state();
  model.repeat([&](bool) {
    storm_round(model);
    if (model.profile.scale.state_bytes == 0) return;
    episode(model, model.profile.focus);  // a move rarely falls within a transfer of data
    model.verify();
  });
  model.conclude();
  return model.take_script("storm", name_of(model.profile.focus), seed);
}

}  // namespace ordeal::harness::generate
