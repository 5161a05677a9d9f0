// The episode in which everything is drawn: who hears the leader, what is slow, and what strikes whom.

#include "harness/scenario/drawn/steps.h"

namespace ordeal::harness {

using namespace std::chrono_literals;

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
    const milliseconds lag = timeouts(draw_.one_of(std::array{10, 40, 120, 350}));
    const Names some{followers_.begin(),
                     followers_.begin() + 1 + static_cast<std::ptrdiff_t>(draw_.below(followers_.size()))};
    draw_.heads() ? delay(late, {leader_}, some, lag) : delay(late, some, {leader_}, lag);
  }
  if (disks_ && draw_.below(4) == 0) {
    const milliseconds lag = std::array{20ms, 60ms, 200ms}[draw_.below(3)];
    slow = slow_down_disks(draw_.heads() ? side : followers_, lag);
  }
  if (!deaf.empty() && draw_.below(4) != 0) {
    if (draw_.below(4) == 0) {
      one_way = name('c');
      step("drop: {{as: {}, from: [{}], to: {}}}", one_way, leader_, list(deaf));
    } else if (deaf.size() > 1 && draw_.below(3) == 0) {  // one node hears both sides, and may vote for both
      bridged = name('c');
      separate(bridged, side, {deaf.begin(), deaf.end() - 1});
    } else {
      cut = name('c');
      separate(cut, side, deaf);
    }
  }
  jump_clocks(side);
  for (std::uint64_t left = 1 + draw_.below(4); left > 0; --left) {
    const Names all = present();
    const bool reads = draw_.below(6) == 0;
    send(draw_.below(4) != 0 ? leader_ : all[draw_.below(all.size())], reads);
  }
  if (draw_.below(8) == 0) write_much();
  if (draw_.below(4) != 0) pass_time();

  const Blow blow = slow.empty() || draw_.heads() ? blows[draw_.below(blows.size())] : Blow::power_failure;
  if (blow == Blow::transfer && target_.transfer && !followers_.empty()) {
    hand_over(followers_.front(), 500ms);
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
  const Names voters = some_of(all_but(followers_, struck));
  if (voters.empty()) return;
  pass_time();
  restart(voters);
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

// Some of those that are away may stay so, and then the next strike meets a cluster that is weakened already.
void DrawnSteps::strike_and_go_on() {
  strike();
  look();
  use(2);
  ask_the_overtaken();
  if (!away_.empty() && draw_.below(3) == 0) write_much();
  if (!away_.empty() && draw_.heads()) rely_on_the_returning();
  bring_back(draw_.heads());
  if (draw_.heads()) pass_time();
  look();
}

}  // namespace ordeal::harness
