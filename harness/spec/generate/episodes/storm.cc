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

#include "harness/spec/generate/episodes/generator.h"

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

enum class Generator::Move : std::uint8_t { fail, restart, degrade, transfer, change_members, batch, action };

struct Generator::Storm {
  std::vector<Move> moves{};  // the more frequent ones are repeated
  milliseconds hop{0};        // the delay of every message
  Names learners{};
  Names removable{};  // the cluster can spare all of these
};

void Generator::storm_round() {
  restore_members();
  const bool was_idle = !load_is_on_;
  switch_load(one_in(3));
  if (was_idle && load_is_on_) wait(1s, 1s);  // the checks need acknowledged operations, which are rare in the waves
  Storm storm{.moves = {Move::fail}, .learners = learners_};
  for (const Move move : {Move::fail, Move::restart, Move::degrade, Move::transfer, Move::batch, Move::action})
    storm.moves.insert(storm.moves.end(), random_.one_of(std::array{0U, 0U, 1U, 3U}), move);
  if (profile_.changes_members) storm.moves.insert(storm.moves.end(), storm.moves.size() / 4 + 1, Move::change_members);
  const int waves = random_.between(1, 3);
  std::multimap<int, Heal> faults;  // by the wave before which they heal
  if (members().size() > 1 && std::ranges::count(profile_.degradations, Degradation::delay) > 0 && !one_in(3)) {
    storm.hop = timeouts(random_.between(5, 18));
    faults.emplace(waves, delay(members(), members(), storm.hop));
  }
  if (std::ranges::count(profile_.degradations, Degradation::slow_disk) > 0 && one_in(2)) {
    const milliseconds lag = timeouts(random_.between(5, 30));
    faults.emplace(waves, inject(nemesis::SlowDisk{{}, lag}, one_in(3) ? members() : Names{random_.one_of(voters_)}));
  }
  // Each wave gives all members new names. These are the latest names for which it is known who votes.
  Names known_voters = joined({leader_}, voters_);
  voters_ = members();
  learners_.clear();
  for (int wave = 0; wave < waves; ++wave) {
    while (faults.contains(wave)) heal(faults.extract(faults.lower_bound(wave)).mapped());
    find_storm_leader(storm, /*is_new=*/false);
    if (attempts_.empty() && storm.learners.empty()) known_voters = voters_;
    if (attempts_.empty() && profile_.changes_members && known_voters.size() > profile_.min_voters)
      storm.removable = split(one_in(3) ? shuffled(known_voters) : known_voters, profile_.min_voters).second;
    storm_wave(storm);
    for (const Heal& fault : std::exchange(degradations_, {})) faults.emplace(wave + (one_in(4) ? 2 : 1), fault);
    std::size_t dispensable = known_voters.size() / 3;  // a wave without a majority would be wasted
    for (const Absence& absence : std::exchange(absences_, {})) {
      const bool lasts = absence.nodes.size() <= dispensable && one_in(2);
      if (lasts) dispensable -= absence.nodes.size();
      faults.emplace(wave + (lasts ? 2 : 1), absence.fault);
    }
  }
  for (const auto& [wave, fault] : faults) degradations_.push_back(fault);
  const bool may_have_shrunk = std::ranges::count(attempts_, Change::remove, &script::ChangeMember::kind) > 0;
  if (voters_.size() > 2 && !one_in(3))
    continue_without_leader(/*must_elect=*/known_voters.size() > 2 && !may_have_shrunk);
  suspect_ = one_in(2) ? leader_ : voters_.back();
  if (!attempts_.empty() || !storm.learners.empty()) {
    voters_ = known_voters;
    leader_ = voters_.front();
    learners_ = storm.learners;
  }
  verify();
  if (one_in(3)) require_every_voter_leads();
}

// A leader that stays would repair what only a part of the cluster has. The next leader reveals it instead.
void Generator::continue_without_leader(bool must_elect) {
  const Heal partition = fail({leader_}, Failure::partition).fault;
  heal_everything();
  degradations_.push_back(partition);
  const script::Leader other{name('L'), with_non_voters({leader_})};
  add(script::Await{other, must_elect ? progress_bound() : timeouts(400), /*may_not_happen=*/!must_elect});
  invoke(other.name, Op::read);
  provoke_stale_reads({leader_}, other.name);
}

// Replaces the servers that the last round has removed. The last new server may stay a learner.
void Generator::restore_members() {
  const auto size = static_cast<std::size_t>(profile_.settings.nodes) + random_.below(2);
  for (std::size_t count = members().size(); profile_.changes_members && count < size; ++count) {
    if (!learners_.empty()) complete(Change::promote, learners_.front());
    add_server(/*may_reuse_address=*/true);
    require_catch_up();
  }
}

void Generator::storm_wave(const Storm& storm) {
  const std::string old = leader_;
  if (voters_.size() > 1 && random_.below(5) < 2) {
    depose_leader(storm);
  } else {
    if (one_in(4)) absences_.push_back(fail({voters_.back()}, random_.one_of(profile_.failures)));
    if (target_.transfer && one_in(2)) {
      make_move(storm, Move::transfer);
      std::swap(voters_.front(), voters_.back());
      leader_ = voters_.front();
      wait_for_hops(storm, 4);
    } else {
      start_writes(storm);
    }
  }
  for (int left = random_.between(1, 3); left > 0; --left) make_move(storm, random_.one_of(storm.moves));
  if (one_in(2)) send(leader_, Op::read);
  send(leader_, Op::write, one_in(2) ? "x" : fresh_key());
  wait(timeouts(20), timeouts(150));
  send(one_in(2) ? old : voters_.back(), Op::read);
}

void Generator::wait_for_hops(const Storm& storm, int most) {
  const milliseconds time = (storm.hop + 1ms) * random_.between(1, 4 * most) / 4;
  wait(time, time);
}

// The next step meets writes that are in flight, or that have just been acknowledged.
void Generator::start_writes(const Storm& storm) {
  if (one_in(2)) {
    make_move(storm, Move::batch);
    return wait_for_hops(storm, 2);
  }
  send(leader_, Op::write, fresh_key());
  invoke(leader_, Op::write);
  read_in_all_modes(voters_.back());
}

// The leader loses its majority, at once or link by link, and acts until another node is elected.
void Generator::depose_leader(const Storm& storm) {
  const std::string old = leader_;
  const auto [loyal, others] = split(voters_, up_to(voters_.size() / 2));
  if (one_in(4)) {
    degradations_.push_back(cut(loyal, {others.front()}));
    wait(timeouts(100), timeouts(300));
  } else {
    start_writes(storm);
  }
  absences_.push_back({loyal, one_in(3) ? drop(loyal, others) : cut(loyal, with_non_voters(others))});
  maybe_change_clocks({old});
  if (!one_in(3)) make_move(storm, Move::change_members);
  if (!one_in(3)) make_move(storm, Move::batch);
  send(old, Op::write, fresh_key());
  if (one_in(2)) {
    wait_for_hops(storm, 1);
    restart({one_in(2) ? old : others.back()});
  }
  // A leader that sleeps has no chance to step down, so only its clock tells it that its lease has ended.
  const bool sleeps = profile_.has(Failure::pause) && (profile_.has_clock_faults || one_in(2));
  const Heal paused = sleeps ? fail({old}, Failure::pause).fault : Heal{};
  find_storm_leader(storm, /*is_new=*/true);
  send(leader_, Op::read);
  if (!paused.names.empty() || one_in(2)) provoke_stale_reads({old}, leader_);
  heal(paused);
  if (one_in(2)) rejoin(storm, old);
}

// The deposed leader repairs its log, and must then rely on the result: it restarts, or leads again.
void Generator::rejoin(const Storm& storm, const std::string& deposed) {
  for (int left = random_.between(0, 2); left > 0; --left) invoke(leader_, Op::write, fresh_key());
  heal_everything();
  wait(timeouts(100) + 4 * storm.hop, timeouts(200) + 4 * storm.hop);
  if (!target_.transfer || !one_in(3)) return restart({deposed});
  transfer(leader_, deposed, timeouts(100));
  find_storm_leader(storm, /*is_new=*/false);
  start_writes(storm);
}

// Unlike await_leader(), it also considers the nodes that have failed or may have been removed.
void Generator::find_storm_leader(const Storm& storm, bool is_new) {
  script::Leader leader{.name = leader_ = name('L'), .except = removed_, .newly_elected = is_new};
  while (leader.followers.size() + 1 < voters_.size()) leader.followers.push_back(name('F'));
  add(script::Await{leader, timeouts(300) + 4 * storm.hop, /*may_not_happen=*/true});
  voters_ = joined({leader_}, shuffled(leader.followers));
}

// The moves of a wave concentrate on the leader and one peer.
void Generator::make_move(const Storm& storm, Move move) {
  const std::string peer = voters_.back();
  const Names others = joined({peer}, without(voters_, {leader_})), some = joined({peer}, random_subset(voters_));
  const Names victims =
      random_.one_of(std::array<Names, 7>{{{leader_}, {leader_}, {peer}, {peer}, others, some, voters_}});
  switch (move) {
    case Move::fail:
      return absences_.push_back(fail(victims, random_.one_of(profile_.failures)));
    case Move::restart:
      return restart(victims);
    case Move::degrade:
      return degrade(peer);
    case Move::transfer:
      if (target_.transfer && peer != leader_) transfer(leader_, peer, 10ms);
      return;
    case Move::change_members:
      if (!storm.learners.empty() && !one_in(4)) {
        if (!one_in(3)) absences_.push_back(fail(storm.learners, Failure::partition));
        return attempt(Change::promote, storm.learners.front(), leader_, 30ms);
      }
      for (const std::string& node : shuffled(storm.removable)) {
        attempt(Change::remove, node, leader_, 30ms);
        if (one_in(5)) break;
      }
      return;
    case Move::batch: {
      script::Bulk bulk = batch(/*is_large=*/false);
      bulk.within = timeouts(100);
      bulk.concurrency = bulk.count;
      bulk.waits = false;
      return add(bulk);
    }
    case Move::action:
      if (!target_.roles.empty()) fail_other_role();
      if (std::ranges::count(supported_activities(capabilities_), Activity::action) > 0) start_action(victims.front());
      return;
  }
}

}  // namespace ordeal::harness::generate
