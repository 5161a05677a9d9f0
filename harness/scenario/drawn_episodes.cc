// What may happen to the cluster in a drawn scenario. Each episode leaves a majority that can go on.

#include "harness/scenario/drawn_steps.h"

namespace ordeal::harness {

// All messages between the followers take long when the leader goes. So they are candidates at the same time, votes
// come in later terms, and the new leader is asked before it has committed anything.
void DrawnSteps::elect_slowly() {
  const std::string slow = name('l'), written = key(/*reads=*/false);
  step("delay: {{as: {}, from: {}, to: {}, by: {}ms}}", slow, list(present()), list(followers_),
       std::array{10, 20, 40}[draw_.below(3)]);
  invoke(leader_, /*reads=*/false, written);
  const std::string unheard = name('c');
  step("cut: {{as: {}, between: {}, and: {}}}", unheard, leader_, list(followers_));
  for (int left = 6; left > 0; --left) {
    wait(milliseconds(20), milliseconds(200));
    for (const std::string& node : some_of(followers_)) send(node, /*reads=*/true, written);
  }
  step("heal: {}", slow);
  step("heal: {}", unheard);
  look();
}

// The leader hands over to a node whose messages are slow, and all others restart between their votes and its first
// entry. Nothing but their votes tells them of its term, and those whose votes it does not need may hear nothing at
// all, and stand in the same term. They go on without it, and then it gets another turn.
void DrawnSteps::elect_unheard() {
  draw_.shuffle(followers_);
  Names voters = present();
  const std::string elected = voters.back(), slow = name('l'), cut = name('c'), asked = name('t'), written = name('k');
  voters.pop_back();
  const int delay = std::array{40, 100, 160}[draw_.below(3)];
  invoke(leader_, /*reads=*/false);
  wait(milliseconds(50), milliseconds(200));  // until all are level
  step("delay: {{as: {}, from: {}, to: {}, by: {}ms}}", slow, elected, list(voters), delay);
  const std::string apart = draw_.below(3) == 0 ? "" : name('c');
  if (!apart.empty()) {
    const Names all = present();
    const auto aware = all.end() - static_cast<std::ptrdiff_t>(majority());
    step("drop: {{as: {}, from: {}, to: {}}}", apart, list({aware, all.end()}), list({all.begin(), aware}));
  }
  step("note: {{{}: now}}", asked);
  step("transfer: {{from: {}, to: {}, expect: any, within: {}ms}}", leader_, elected, delay);
  // Some servers make a connection for their request, which takes one delay more.
  step("await: now > {} + {}", asked, delay / 2 + (draw_.below(3) == 0 ? 2 : 1) * delay);
  send(elected, /*reads=*/false, written);
  const std::string restart = stop(voters, Blow::restart);
  step("cut: {{as: {}, between: {}, and: {}}}", cut, elected, list(voters));
  step("heal: {}", slow);
  if (!apart.empty()) step("heal: {}", apart);
  step("{}", restart);
  away_.push_back({.nodes = {elected}, .back = "heal: " + cut});
  look();
  invoke(leader_, /*reads=*/false, written);
  bring_back(/*all=*/true);
  wait(milliseconds(200), milliseconds(800));
  look();
  step("transfer: {{from: {}, to: {}, expect: any, within: 500ms}}", leader_, elected);
  pass_time();
  invoke(elected, /*reads=*/true, written);
  look();
}

// A write is acknowledged by the smallest majority. One of that restarts and the others go, so that the write is lost
// unless this one has kept it, and votes for nobody who lacks it.
void DrawnSteps::lose_a_narrow_majority() {
  draw_.shuffle(followers_);
  const auto border = followers_.begin() + static_cast<std::ptrdiff_t>(majority() - 1);
  Names holders(followers_.begin(), border);
  holders.push_back(leader_);
  draw_.shuffle(holders);
  const std::string keeper = holders.back(), cut = name('c'), slow = disks_ ? name('d') : "";
  step("cut: {{as: {}, between: {}, and: {}}}", cut, list(holders), list({border, followers_.end()}));
  if (draw_.below(4) == 0) write_much();
  if (disks_) step("slow_disk: {{as: {}, nodes: {}, delay: {}ms}}", slow, keeper, std::array{40, 150}[draw_.below(2)]);
  invoke(leader_, /*reads=*/false, name('k'));
  const std::string restart = stop({keeper}, Blow::power_failure);
  holders.pop_back();
  away_.push_back({.nodes = holders, .back = stop(holders, Blow::kill)});
  if (disks_) step("heal: {}", slow);
  step("heal: {}", cut);
  step("{}", restart);
  // Of an even number of voters only half are left, who elect nobody.
  if (voters_ - holders.size() >= majority()) {
    look();
    invoke(leader_, /*reads=*/false);
  }
  bring_back(/*all=*/true);
  look();
}

// What the followers say to the leader is under way for longer than an election takes. So when the leader, which was
// stopped meanwhile, goes on, it hears first what they answered while it still led, and may take that for the answer
// to the read that waits for it. A follower that hears the leader late may ask it twice for the same read.
void DrawnSteps::answer_late() {
  const std::string old = leader_, slow = name('l'), late = name('l');
  const bool asks_twice = draw_.heads();
  if (asks_twice) {
    step("delay: {{as: {}, from: {}, to: {}, by: {}ms}}", slow, old, followers_.front(),
         std::array{300, 600}[draw_.below(2)]);
    pass_time();
    send(followers_.front(), /*reads=*/true);
    pass_time();
  }
  step("delay: {{as: {}, from: {}, to: {}, by: {}ms}}", late, list(followers_), old,
       std::array{900, 3500}[draw_.below(2)]);
  pass_time();
  away_.push_back({.nodes = {old}, .back = stop({old}, Blow::pause)});
  look();
  overtake(old, leader_);
  bring_back(/*all=*/true);
  pass_time();
  if (asks_twice) step("heal: {}", slow);
  step("heal: {}", late);
  look();
}

// Either a server joins, in half of the cases as a permanent learner; or one is removed without being told to stop.
// All nodes must be present.
void DrawnSteps::change_members() {
  if (known_ == nodes_) {
    const std::string joins = fmt::format("n{}", ++known_);
    step("member: {{add: {}, ask: {}}}", joins, leader_);
    if (target_.members->promote && draw_.heads()) {
      learner_ = joins;
    } else {
      if (target_.members->promote) step("member: {{promote: {}, ask: {}}}", joins, leader_);
      ++voters_;
    }
  } else if (voters_ > 3) {
    remove(draw_.below(4) == 0 ? leader_ : followers_[draw_.below(followers_.size())]);
    --voters_;
  }
  let_members_be_known();
}

// After a restart some servers (etcd's) know of a change of members only if another entry follows it in the log. Until
// then a majority of the members that are left may not be enough for them.
void DrawnSteps::let_members_be_known() {
  look();
  for (int left = 2; left > 0; --left) {
    invoke(leader_, /*reads=*/false);
    look();
  }
}

// Removes servers while some nodes do not hear of it and others may be elected, so that the outcome is unknown.
// Afterwards the removal is requested again until it is done.
void DrawnSteps::change_in_trouble() {
  if (voters_ < 4 || !learner_.empty()) return;
  draw_.shuffle(followers_);
  const Names gone(followers_.begin(), followers_.begin() + (voters_ > 4 && draw_.heads() ? 2 : 1));
  Names side{leader_}, others;
  for (const std::string& node : followers_) (draw_.heads() ? side : others).push_back(node);
  const std::string cut = others.empty() ? "" : name('c');
  if (!cut.empty()) step("cut: {{as: {}, between: {}, and: {}}}", cut, list(side), list(others));
  for (const std::string& node : gone)
    step("member: {{remove: {}, ask: {}, expect: any, within: 100ms}}", node, leader_);
  send(leader_, /*reads=*/false);
  const bool dies = draw_.below(3) == 0;
  if (dies) step("kill: {}", leader_);
  pass_time();
  for (const std::string& node : others) {
    if (draw_.heads()) step("member: {{remove: {}, ask: {}, expect: any, within: 100ms}}", gone.front(), node);
    if (draw_.heads()) send(node, draw_.heads());
  }
  pass_time();
  if (dies) step("start: {}", leader_);
  if (!cut.empty()) step("heal: {}", cut);
  commit(leader_);  // until then a leader's list of members may show a removal that will be truncated
  const std::string leads = name('L');
  step("await: {{leader: {}, within: 60s}}", leads);
  for (const std::string& node : gone) {
    step("member: {{remove: {}, ask: {}, within: 60s}}", node, leads);
    removed_.push_back(node);
    --voters_;
  }
  let_members_be_known();
}

// The nodes that the blow strikes, among those that are present.
Names DrawnSteps::struck_by(Blow blow) {
  Names struck = some_of(followers_);
  switch (blow) {
    case Blow::none:
    case Blow::transfer:
      return {};
    case Blow::blackout:
      return present();
    case Blow::restart:
      if (draw_.heads() || struck.empty()) struck.push_back(leader_);
      return struck;
    default:
      if (draw_.below(3) != 0) struck.clear();
      struck.push_back(leader_);
      return struck;
  }
}

void DrawnSteps::strike() {
  use(1);
  draw_.shuffle(followers_);
  const auto hearing = followers_.begin() + static_cast<std::ptrdiff_t>(draw_.below(followers_.size() + 1));
  Names side(followers_.begin(), hearing);
  Names deaf(hearing, followers_.end());
  side.push_back(leader_);
  if (!learner_.empty()) (deaf.empty() || draw_.below(4) != 0 ? side : deaf).push_back(learner_);

  std::string slow, late, cut, one_way, bridged;
  if (!followers_.empty() && draw_.below(4) == 0) {  // packets on their way may arrive after the next election
    late = name('l');
    const int delay = std::array{20, 100, 300, 1000}[draw_.below(4)];
    const Names some{followers_.begin(),
                     followers_.begin() + 1 + static_cast<std::ptrdiff_t>(draw_.below(followers_.size()))};
    const bool sends = draw_.heads();
    step("delay: {{as: {}, from: {}, to: {}, by: {}ms}}", late, sends ? leader_ : list(some),
         sends ? list(some) : leader_, delay);
  }
  if (disks_ && draw_.below(4) == 0) {
    slow = name('d');
    const int delay = std::array{20, 60, 200}[draw_.below(3)];
    step("slow_disk: {{as: {}, nodes: {}, delay: {}ms}}", slow, list(draw_.heads() ? side : followers_), delay);
  }
  if (!deaf.empty() && draw_.below(4) != 0) {
    if (draw_.below(4) == 0) {
      one_way = name('c');
      step("drop: {{as: {}, from: [{}], to: {}}}", one_way, leader_, list(deaf));
    } else if (deaf.size() > 1 && draw_.below(3) == 0) {  // one node hears both sides, and may vote for both
      bridged = name('c');
      step("cut: {{as: {}, between: {}, and: {}}}", bridged, list(side), list({deaf.begin(), deaf.end() - 1}));
    } else {
      cut = name('c');
      step("cut: {{as: {}, between: {}, and: {}}}", cut, list(side), list(deaf));
    }
  }
  for (std::uint64_t left = 1 + draw_.below(4); left > 0; --left) {
    const Names all = present();
    send(draw_.below(4) != 0 ? leader_ : all[draw_.below(all.size())], draw_.below(6) == 0);
  }
  if (draw_.below(8) == 0) write_much();
  if (draw_.below(4) != 0) pass_time();

  const Blow blow = slow.empty() || draw_.heads() ? blows[draw_.below(blows.size())] : Blow::power_failure;
  if (blow == Blow::transfer && target_.transfer && !followers_.empty()) {
    step("transfer: {{from: {}, to: {}, expect: any, within: 500ms}}", leader_, followers_.front());
    overtake(leader_, followers_.front());
  }
  const Names struck = struck_by(blow);
  if (!struck.empty()) {
    const std::string back = stop(struck, blow);
    if (blow == Blow::restart || blow == Blow::blackout) {
      step("{}", back);
    } else {
      away_.push_back({.nodes = struck, .back = back, .answers = blow == Blow::pause});
      if (blow == Blow::pause) send(leader_, /*reads=*/true);  // the node answers this request when it is resumed
    }
  }
  if (!struck.empty() && draw_.below(3) == 0) disturb_election(struck);
  if (!bridged.empty()) {
    pass_time();
    use(3);
  }
  for (const std::string& fault : {slow, late, one_way, bridged}) {
    if (!fault.empty()) step("heal: {}", fault);
  }
  go_on(cut, side, deaf);
}

// Some of the nodes that vote now, or have just voted, lose what they have not synced.
void DrawnSteps::disturb_election(const Names& struck) {
  Names voters;
  std::ranges::copy_if(followers_, std::back_inserter(voters),
                       [&](const std::string& node) { return std::ranges::find(struck, node) == struck.end(); });
  voters = some_of(voters);
  if (voters.empty()) return;
  pass_time();
  step("{}", stop(voters, Blow::restart));
}

// If one side of the cut is a majority, it goes on without the other. Otherwise the cut heals, and if that is not
// enough, all nodes come back.
void DrawnSteps::go_on(const std::string& cut, const Names& side, const Names& deaf) {
  const Names gone = away();
  const auto left = [&](const Names& nodes) {
    return static_cast<std::size_t>(std::ranges::count_if(nodes, [&](const std::string& node) {
      return node != learner_ && std::ranges::find(gone, node) == gone.end();
    }));
  };
  const bool deaf_go_on = left(deaf) >= majority();
  if (!cut.empty() && (deaf_go_on || left(side) >= majority())) {
    if (deaf_go_on && draw_.heads()) send(leader_, /*reads=*/true);
    away_.push_back({.nodes = deaf_go_on ? side : deaf, .back = "heal: " + cut, .answers = true});
    return;
  }
  if (!cut.empty()) step("heal: {}", cut);
  if (left(side) + left(deaf) < majority()) bring_back(/*all=*/true);
}

}  // namespace ordeal::harness
