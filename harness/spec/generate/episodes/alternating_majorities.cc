// The theme in which two sides lead in turns, each with the votes of the nodes between them.
//
// Any two majorities share a node, and every guarantee of a consensus protocol rests on what that node remembers and
// rejects. So the cluster is split into two sides that never reach each other, and as few pivots as give either side a
// majority. The pivots change sides repeatedly, each time with a random part of the leader's log:
//
//   A B | P | C D     A leads and writes 1; P leaves before it receives the entry
//   A B | P   C D     C is elected and writes 2; P restarts, and leaves while the entry is in transit
//   A B   P | C D     A is elected, if P allows it, and writes 3; P leaves when the write is acknowledged
//
// Messages to the pivots are delayed, which leaves time to cut the pivots off after an election.

#include "harness/spec/generate/episodes/generator.h"

#include <array>

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

struct Generator::Sides {
  std::array<Names, 2> nodes;
  Names pivots;
  milliseconds lag;                     // of messages to the pivots
  std::array<Heal, 2> partition{};      // between that side and the pivots, if there is one
  std::array<std::string, 2> leader{};  // the latest leader of that side, if there was one
  Names unwanted{};                     // one node of each side, which the leaders of the other side try to remove
  std::string
      log_end{};  // the variable with a pivot's last index before the turn; empty: the target does not report it
};

void Generator::alternating_majorities() {
  const std::size_t size = voters_.size();
  const bool removes = capabilities_.can(nemesis::Ability::members) && size > 3 && !one_in(size % 2 == 0 ? 4 : 2);
  // An even number of voters needs two pivots, unless a side can get its majority by a removal.
  const std::size_t pivot_count = size % 2 == 0 && !removes ? 2 : 1;
  const auto [left, rest] = split(joined({leader_}, shuffled(followers())), (size - pivot_count) / 2);
  const auto [pivots, right] = split(rest, pivot_count);
  Sides sides{.nodes = {left, right}, .pivots = pivots, .lag = std::min(timeouts(one_in(2) ? 25 : 40), 120ms)};
  if (removes) sides.unwanted = {random_.one_of(left), random_.one_of(right)};

  commit();
  const Heal slow = delay(joined(left, right), pivots, sides.lag);
  cut_from_pivots(sides, 0);
  cut_from_pivots(sides, 1);
  send(leader_, Op::write);  // the pivots lack this entry, so none of them is elected
  wait(20ms, 20ms);
  const Heal partition = cut(left, right);
  // Once the pivots have a leader's whole log, the other side cannot win an election. So that comes last.
  std::vector<Replicated> turns(random_.one_of(std::array<std::size_t, 5>{1, 2, 2, 2, 4}), Replicated::nothing);
  // Without large entries, a log usually arrives in one message.
  turns.push_back(may_write_large() != one_in(4) ? Replicated::some : Replicated::all);
  turns.push_back(Replicated::all);
  lead_side(sides, 0, leader_, turns.front());
  for (std::size_t turn = 1; turn < turns.size(); ++turn) {
    const std::size_t side = turn % 2;
    if (turns[turn] == Replicated::some && reports(target_, "last_log_index")) {
      sides.log_end = let(pivots.front() + ".last_log_index");
    }
    if (one_in(4)) restart(pivots);
    heal(std::exchange(sides.partition[side], {}));
    const milliseconds within = 500ms + timeouts(turns[turn - 1] == Replicated::all ? 300 : 700);
    lead_side(sides, side, await_election(sides.nodes[1 - side], within), turns[turn]);
  }
  heal({slow, partition, sides.partition[0], sides.partition[1]});
}

void Generator::cut_from_pivots(Sides& sides, std::size_t side) {
  if (sides.partition[side].names.empty()) sides.partition[side] = cut(sides.nodes[side], sides.pivots);
}

// The first value is just large enough not to share a message with the second, so it arrives soon even on a slow link.
void Generator::send_two_messages(const std::string& at) {
  const std::uint64_t largest = profile_.scale.value_bytes;
  for (const std::uint64_t bytes : {largest / 64, largest - largest / 256}) {
    script::Call write = call(at, Op::write, "y");
    write.bytes = bytes;
    send(write);
    wait(5ms, 5ms);
  }
}

// One turn, from the election until the pivots leave.
void Generator::lead_side(Sides& sides, std::size_t side, const std::string& leader, Replicated replicated) {
  if (replicated == Replicated::nothing) cut_from_pivots(sides, side);
  if (one_in(2)) send(leader, Op::read);
  if (!sides.unwanted.empty()) attempt(Change::remove, sides.unwanted[1 - side], leader);
  for (std::uint64_t left = 1 + random_.below(4); left > 0; --left) send(leader, Op::write, fresh_key());
  if (sides.leader[side].empty()) send_two_messages(leader);
  if (replicated == Replicated::all && !sides.leader[1 - side].empty()) {
    provoke_stale_reads({sides.leader[1 - side]}, leader);
  } else if (replicated == Replicated::some && !sides.log_end.empty()) {
    await_all({sides.pivots.front() + ".last_log_index > " + sides.log_end}, 20 * sides.lag, /*may_not_happen=*/true);
  } else {
    wait(sides.lag / 2, (replicated == Replicated::nothing ? 2 : 6) * sides.lag);
  }
  cut_from_pivots(sides, side);
  sides.leader[side] = leader;
}

}  // namespace ordeal::harness::generate
