// What may happen to the cluster in a drawn scenario. Each episode leaves a majority that can go on.

#include "harness/scenario/drawn_steps.h"

namespace ordeal::harness {

// The leader is left with the largest minority, or with less, and goes on taking writes that nobody may ever see. The
// others write fewer or more than that, and then its side must give up what it has, also across a restart.
void DrawnSteps::depose() {
  draw_.shuffle(followers_);
  const std::size_t loyal = draw_.heads() ? voters_ - majority() - 1 : 0;
  const auto border = followers_.begin() + static_cast<std::ptrdiff_t>(loyal);
  Names side(followers_.begin(), border);
  side.push_back(leader_);
  if (!learner_.empty()) side.push_back(learner_);
  const std::string old = leader_, cut = name('c');
  invoke(old, /*reads=*/false);
  step("cut: {{as: {}, between: {}, and: {}}}", cut, list(side), list({border, followers_.end()}));
  for (int left = draw_.heads() ? 3 : 20; left > 0; --left) send(old, /*reads=*/false);
  const std::string resume = draw_.heads() ? stop({old}, Blow::pause) : "";
  jump_clocks({old});
  away_.push_back({.nodes = side, .back = "heal: " + cut});
  look();
  for (std::uint64_t left = draw_.heads() ? 0 : 7; left > 0; --left) invoke(leader_, /*reads=*/false);
  overtake(old, leader_);
  if (!resume.empty()) step("{}", resume);
  if (draw_.below(3) == 0) {
    rely_on_the_returning();
  } else {
    wait(milliseconds(100), milliseconds(200));
    bring_back(/*all=*/true);
    wait(milliseconds(200), milliseconds(600));
    invoke(leader_, /*reads=*/false);
    if (draw_.heads()) step("{}", stop(side, Blow::restart));
    wait(milliseconds(500), milliseconds(700));  // for several answers to the question for the status
  }
  bring_back(/*all=*/true);
  look();
}

// In half of the cases, and mostly back: that prolongs whatever is measured by the wrong clock.
void DrawnSteps::jump_clocks(const Names& nodes) {
  if (!clocks_ || draw_.heads()) return;
  const std::string jump = name('j');
  step("clock: {{as: {}, nodes: {}, kind: jump, by: {}}}", jump, list(nodes), draw_.below(4) != 0 ? "-60s" : "60s");
  away_.push_back({.nodes = {}, .back = "heal: " + jump});
}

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
  const std::string keeper = holders.back(), cut = name('c');
  step("cut: {{as: {}, between: {}, and: {}}}", cut, list(holders), list({border, followers_.end()}));
  if (draw_.below(4) == 0) write_much();
  const std::string trouble = disks_ ? trouble_disk(keeper) : "";
  invoke(leader_, /*reads=*/false, name('k'));
  const std::string restart = stop({keeper}, Blow::power_failure);
  holders.pop_back();
  away_.push_back({.nodes = holders, .back = stop(holders, Blow::kill)});
  if (disks_) step("heal: {}", trouble);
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

// Returns the name of the fault.
std::string DrawnSteps::trouble_disk(const std::string& node) {
  const std::string fault = name('d');
  const std::uint64_t kind = draw_.below(8);
  if (kind == 0) step("disk_full: {{as: {}, nodes: {}}}", fault, node);
  if (kind == 1 || kind == 2)
    step("io_error: {{as: {}, nodes: {}, call: {}, error: eio}}", fault, node, draw_.heads() ? "write" : "fsync");
  if (kind > 2) step("slow_disk: {{as: {}, nodes: {}, delay: {}ms}}", fault, node, draw_.heads() ? 40 : 150);
  return fault;
}

// The same with a file that is damaged. That node may refuse to run from then on, so no episode may follow.
void DrawnSteps::damage_a_narrow_majority() {
  draw_.shuffle(followers_);
  const auto border = followers_.begin() + static_cast<std::ptrdiff_t>(majority() - 1);
  Names holders(followers_.begin(), border);
  holders.push_back(leader_);
  const std::string cut = name('c'), damage = name('d'), keeper = holders.front();
  step("cut: {{as: {}, between: {}, and: {}}}", cut, list(holders), list({border, followers_.end()}));
  invoke(leader_, /*reads=*/false, name('k'));
  if (long_writes_left_ > 0) long_writes_left_ = 6;
  write_long(leader_, 12);
  invoke(leader_, /*reads=*/false, name('k'));
  wait(milliseconds(100), milliseconds(200));
  holders.erase(holders.begin());
  const std::string back = stop(holders, Blow::kill);
  step("corrupt: {{as: {}, nodes: {}}}", damage, keeper);
  step("heal: [{}, {}]", cut, damage);
  const std::string elected = name('L');
  step("await: {{elected: {}, not: {}, within: 1500ms}}", elected, list(outsiders(holders)));
  invoke(elected, /*reads=*/false);
  step("{}", back);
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

// Between the leader and one follower, messages arrive after those that were sent later, while clients write. Then the
// others go, so that nobody repairs what the last of them do to the receiver.
void DrawnSteps::reorder_messages() {
  draw_.shuffle(followers_);
  const std::string late = name('l');
  std::string sender = leader_, receiver = followers_.front();
  if (draw_.below(4) == 0) std::swap(sender, receiver);
  step("delay: {{as: {}, from: {}, to: {}, by: 600ms, overtaken: yes}}", late, sender, receiver);
  for (int left = 10; left > 0; --left) {
    invoke(leader_, /*reads=*/false);
    wait(milliseconds(20), milliseconds(40));
  }
  Names others = present();
  std::erase(others, receiver);
  const std::string back = stop(others, Blow::kill);
  wait(milliseconds(700), milliseconds(800));
  step("heal: {}", late);
  step("{}", back);
  look();
}

// The successor does not hear the leader, is not heard, or is gone. The others must go on without it, and later with
// it.
void DrawnSteps::fail_to_hand_over() {
  draw_.shuffle(followers_);
  const std::string successor = followers_.back();
  followers_.pop_back();
  const bool is_gone = draw_.heads();
  if (is_gone) {
    away_.push_back({.nodes = {successor}, .back = stop({successor}, draw_.heads() ? Blow::kill : Blow::pause)});
  } else {
    const std::string one_way = name('c');
    const bool mute = draw_.below(4) != 0;
    step("drop: {{as: {}, from: {}, to: {}}}", one_way, mute ? successor : leader_, mute ? list(present()) : successor);
    away_.push_back({.nodes = {successor}, .back = "heal: " + one_way});
  }
  step("transfer: {{from: {}, to: {}, expect: any, within: 100ms}}", leader_, successor);
  // One that stands for election again and again may keep the others from writing, which Raft allows.
  if (is_gone) commit(leader_);
  wait(milliseconds(100), milliseconds(800));
  invoke(leader_, /*reads=*/false);
  rely_on_the_returning();
  bring_back(/*all=*/true);
  look();
}

// A majority hides what one of its nodes has got wrong. So when those that were away return, as many others go as may,
// and the cluster depends on what they have made of their logs: while they catch up, or after it and a restart; as
// followers, or with one of them as the leader.
void DrawnSteps::rely_on_the_returning() {
  Names returning = away(), leaving = present();
  const bool learner_is_here = std::erase(returning, learner_) == 0 && !learner_.empty();
  if (returning.empty()) return;
  draw_.shuffle(leaving);
  leaving.resize(voters_ - majority());
  if (learner_is_here) leaving.push_back(learner_);
  const std::string slow = draw_.below(4) == 0 ? name('l') : "", one = draw_.one_of(returning);
  if (!slow.empty()) step("delay: {{as: {}, from: {}, to: {}, by: 60ms}}", slow, list(returning), list(present()));
  const bool others_go_first = draw_.below(3) == 0;
  std::string back = others_go_first ? stop(leaving, Blow::kill) : "";
  if (others_go_first && draw_.heads()) {  // then nobody leads, and they must find a leader among themselves
    Names staying = present();
    std::erase_if(staying, [&](const std::string& node) { return std::ranges::count(leaving, node) > 0; });
    step("{}", stop(staying, Blow::restart));
  }
  bring_back(/*all=*/true);
  wait(milliseconds(50), milliseconds(800));
  if (draw_.heads()) step("{}", stop(returning, Blow::restart));
  if (!others_go_first) back = stop(leaving, Blow::kill);
  if (!slow.empty()) step("heal: {}", slow);
  away_.push_back({.nodes = leaving, .back = back});
  look();
  commit(leader_);
  if (!target_.transfer || draw_.heads()) return;
  step("transfer: {{from: {}, to: {}, expect: any, within: 500ms}}", leader_, one);
  invoke(one, /*reads=*/true);
  look();
  commit(leader_);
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
  jump_clocks(side);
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
  leave_a_majority(cut, side, deaf);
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
void DrawnSteps::leave_a_majority(const std::string& cut, const Names& side, const Names& deaf) {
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
