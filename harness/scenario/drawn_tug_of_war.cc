// An episode of a drawn scenario: two camps lead in turns, each with the votes of the nodes between them.
//
// Two majorities have a node in common, and everything that a consensus protocol promises rests on what that node
// remembers and refuses. So the cluster is split into two camps that never hear each other, and as few pivots as give
// either a majority. The pivots change sides again and again, and each time it is drawn how much of the leader's log
// they take along:
//
//   A B | P | C D     A leads and writes 1; P leaves before it hears of that
//   A B | P   C D     C is elected and writes 2; P restarts, and leaves while that is under way
//   A B   P | C D     A is elected, if P allows it, and writes 3; P leaves when that is acknowledged
//
// What the camps send to the pivots is delayed, so that there is time to part them after an election.

#include <utility>

#include "harness/scenario/drawn_steps.h"

namespace ordeal::harness {

struct DrawnSteps::Camps {
  std::array<Names, 2> nodes;
  Names pivots;
  std::array<std::string, 2> parted;  // the cut between that camp and the pivots; empty: there is none
  std::array<std::string, 2> leader;  // the last of that camp; empty: there was none
  Names unwanted;                     // each leader is asked to remove those of them that are in the other camp
  milliseconds delay{0};
};

void DrawnSteps::tug_of_war() {
  draw_.shuffle(followers_);
  const Names all = present();
  const bool removes = target_.members && voters_ > 3 && learner_.empty() && draw_.heads();
  // Of an even number two are pivots, unless a camp may get its majority by a removal.
  const std::ptrdiff_t pivots = voters_ % 2 == 0 && !removes ? 2 : 1;
  const auto first = all.begin() + (std::ssize(all) - pivots) / 2;
  Camps camps{.nodes = {Names(all.begin(), first), Names(first + pivots, all.end())},
              .pivots = {first, first + pivots},
              .parted = {"", name('c')},
              .leader = {},
              .unwanted = {},
              .delay = milliseconds(draw_.heads() ? 70 : 120)};
  Names both = camps.nodes[0];
  both.insert(both.end(), camps.nodes[1].begin(), camps.nodes[1].end());
  draw_.shuffle(both);
  if (removes) camps.unwanted.assign(both.begin(), both.begin() + 2);

  const std::string slow = name('l'), war = name('c');
  commit(leader_);
  step("delay: {{as: {}, from: {}, to: {}, by: {}ms}}", slow, list(both), list(camps.pivots), camps.delay.count());
  step("cut: {{as: {}, between: {}, and: {}}}", war, list(camps.nodes[0]), list(camps.nodes[1]));
  step("cut: {{as: {}, between: {}, and: {}}}", camps.parted[1], list(camps.nodes[1]), list(camps.pivots));
  lead_camp(camps, 0, leader_);
  for (std::size_t turn = 1, turns = 3 + draw_.below(3); turn < turns; ++turn) {
    const std::size_t camp = turn % 2;
    if (draw_.below(4) == 0) step("{}", stop(camps.pivots, Blow::restart));
    step("heal: {}", std::exchange(camps.parted[camp], ""));
    const std::string elected = name('L');
    step("await: {{elected: {}, not: {}, within: 3s}}", elected, list(outsiders(camps.nodes[1 - camp])));
    lead_camp(camps, camp, elected);
  }
  step("heal: [{}, {}, {}, {}]", slow, war, camps.parted[0], camps.parted[1]);
  removes ? finish_removing(camps.unwanted) : look();
}

// One turn, from the election until the pivots leave.
void DrawnSteps::lead_camp(Camps& camps, std::size_t camp, const std::string& leader) {
  const auto part = [&] {
    camps.parted[camp] = name('c');
    step("cut: {{as: {}, between: {}, and: {}}}", camps.parted[camp], list(camps.nodes[camp]), list(camps.pivots));
  };
  enum class Heard : std::uint8_t { nothing, some, all };
  const Heard heard = draw_.one_of(std::array{Heard::nothing, Heard::nothing, Heard::some, Heard::all});
  if (heard == Heard::nothing) part();
  if (draw_.heads()) send(leader, /*reads=*/true);
  for (const std::string& node : camps.unwanted) {
    if (std::ranges::count(camps.nodes[1 - camp], node) > 0) ask_to_remove(node, leader);
  }
  for (std::uint64_t left = 1 + draw_.below(4); left > 0; --left) send(leader, /*reads=*/false, name('k'));
  write_long(leader, 3);
  if (heard == Heard::all && !camps.leader[1 - camp].empty()) {
    overtake(camps.leader[1 - camp], leader);
  } else if (heard == Heard::all) {
    invoke(leader, /*reads=*/false);
  } else {
    wait(camps.delay / 2, 6 * camps.delay);
  }
  if (heard != Heard::nothing) part();
  camps.leader[camp] = leader;
}

}  // namespace ordeal::harness
