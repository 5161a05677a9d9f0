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

#include "harness/scenario/drawn/steps.h"
#include "harness/scenario/stage.h"

namespace ordeal::harness {

using namespace std::chrono_literals;

struct DrawnSteps::Camps {
  std::array<Names, 2> nodes;
  Names pivots;
  std::array<std::string, 2> parted;  // the cut between that camp and the pivots; empty: there is none
  std::array<std::string, 2> leader;  // the last of that camp; empty: there was none
  Names unwanted;                     // one of each camp, whom the leaders of the other are asked to remove
  milliseconds lag{0};                // of what the camps send to the pivots
  bool shows_log = false;             // the target tells where a node's log ends
  std::string log_end;                // the note of where that of a pivot did before the turn
};

void DrawnSteps::tug_of_war() {
  draw_.shuffle(followers_);
  const Names all = present();
  const bool removes = target_.members && voters_ > 3 && learner_.empty() && draw_.below(voters_ % 2 == 0 ? 4 : 2) != 0;
  // Of an even number two are pivots, unless a camp may get its majority by a removal.
  const std::ptrdiff_t pivots = voters_ % 2 == 0 && !removes ? 2 : 1;
  const auto first = all.begin() + (std::ssize(all) - pivots) / 2;
  Camps camps{.nodes = {Names(all.begin(), first), Names(first + pivots, all.end())},
              .pivots = {first, first + pivots},
              .parted = {},
              .leader = {},
              .unwanted = {},
              .lag = std::min(timeouts(draw_.heads() ? 25 : 40), 120ms),
              .shows_log = scenarios_may_ask(target_, "last_log_index"),
              .log_end = {}};
  Names both = camps.nodes[0];
  both.insert(both.end(), camps.nodes[1].begin(), camps.nodes[1].end());
  if (removes) camps.unwanted = {draw_.one_of(camps.nodes[0]), draw_.one_of(camps.nodes[1])};

  const std::string slow = name('l'), war = name('c');
  commit(leader_);
  delay(slow, both, camps.pivots, camps.lag);
  part(camps, 0);
  part(camps, 1);
  send(leader_, /*reads=*/false);  // the pivots lack this entry, so none of them is elected
  wait(20ms, 20ms);
  separate(war, camps.nodes[0], camps.nodes[1]);
  // Once the pivots have all that a leader has, the other camp is not elected any more. So that comes last.
  std::vector<Heard> turns(draw_.one_of(std::array<std::size_t, 5>{1, 2, 2, 2, 4}), Heard::nothing);
  // Without long entries, a log mostly comes in one message.
  turns.push_back((long_writes_left_ > 0) == (draw_.below(4) != 0) ? Heard::some : Heard::all);
  turns.push_back(Heard::all);
  lead_camp(camps, 0, leader_, turns.front());
  for (std::size_t turn = 1; turn < turns.size(); ++turn) {
    const std::size_t camp = turn % 2;
    if (turns[turn] == Heard::some && camps.shows_log) {
      camps.log_end = name('e');
      step("note: {{{}: {}.last_log_index}}", camps.log_end, camps.pivots.front());
    }
    if (draw_.below(4) == 0) restart(camps.pivots);
    step("heal: {}", std::exchange(camps.parted[camp], ""));
    const milliseconds patience = 500ms + timeouts(turns[turn - 1] == Heard::all ? 300 : 700);
    lead_camp(camps, camp, await_election(camps.nodes[1 - camp], patience), turns[turn]);
  }
  step("heal: [{}, {}, {}, {}]", slow, war, camps.parted[0], camps.parted[1]);
  if (removes) finish_removing(camps.unwanted);
}

void DrawnSteps::part(Camps& camps, std::size_t camp) {
  if (!camps.parted[camp].empty()) return;
  camps.parted[camp] = name('c');
  separate(camps.parted[camp], camps.nodes[camp], camps.pivots);
}

// One turn, from the election until the pivots leave.
void DrawnSteps::lead_camp(Camps& camps, std::size_t camp, const std::string& leader, Heard heard) {
  if (heard == Heard::nothing) part(camps, camp);
  if (draw_.heads()) send(leader, /*reads=*/true);
  if (!camps.unwanted.empty()) ask_to_remove(camps.unwanted[1 - camp], leader);
  for (std::uint64_t left = 1 + draw_.below(4); left > 0; --left) send(leader, /*reads=*/false, name('k'));
  if (camps.leader[camp].empty()) write_long(leader, 2);
  if (heard == Heard::all && !camps.leader[1 - camp].empty()) {
    overtake(camps.leader[1 - camp], leader);
  } else if (heard == Heard::some && camps.shows_log) {
    step("await: {{needs: {}.last_log_index > {}, within: {}ms}}", camps.pivots.front(), camps.log_end,
         (20 * camps.lag).count());
  } else {
    wait(camps.lag / 2, (heard == Heard::nothing ? 2 : 6) * camps.lag);
  }
  if (heard != Heard::nothing) part(camps, camp);
  camps.leader[camp] = leader;
}

}  // namespace ordeal::harness
