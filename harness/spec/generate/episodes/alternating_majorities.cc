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

#include <array>

#include "harness/spec/generate/episodes/strategies.h"

namespace ordeal::harness::generate {
namespace {

using namespace std::chrono_literals;

enum class Replicated : std::uint8_t { nothing, some, all };  // how much of a leader's log the pivots receive

struct Sides {
  std::array<Names, 2> nodes;
  Names pivots;
  milliseconds lag;                     // of messages to the pivots
  std::array<Heal, 2> partition{};      // between that side and the pivots, if there is one
  std::array<std::string, 2> leader{};  // the latest leader of that side, if there was one
  Names unwanted{};                     // one node of each side, which the leaders of the other side try to remove
  std::string log_end{};                // the variable with a pivot's last index before the turn; empty: unknown
};

void cut_from_pivots(ClusterModel& model, Sides& sides, std::size_t side) {
  if (sides.partition[side].names.empty()) sides.partition[side] = model.cut(sides.nodes[side], sides.pivots);
}

// The first value is just large enough not to share a message with the second, so it arrives soon even on a slow link.
void send_two_messages(ClusterModel& model, const std::string& at) {
  const std::uint64_t largest = model.profile.scale.value_bytes;
  for (const std::uint64_t bytes : {largest / 64, largest - largest / 256}) {
    script::Call write = model.call(at, Op::write, "y");
    write.bytes = bytes;
    model.send(write);
    model.wait(5ms, 5ms);
  }
}

// One turn, from the election until the pivots leave.
void lead_side(ClusterModel& model, Sides& sides, std::size_t side, const std::string& leader, Replicated replicated) {
  if (replicated == Replicated::nothing) cut_from_pivots(model, sides, side);
  if (model.one_in(2)) model.send(leader, Op::read);
  if (!sides.unwanted.empty()) model.attempt(Change::remove, sides.unwanted[1 - side], leader);
  for (std::uint64_t left = 1 + model.random.below(4); left > 0; --left)
    model.send(leader, Op::write, model.fresh_key());
  if (sides.leader[side].empty()) send_two_messages(model, leader);
  if (replicated == Replicated::all && !sides.leader[1 - side].empty()) {
    model.provoke_stale_reads({sides.leader[1 - side]}, leader);
  } else if (replicated == Replicated::some && !sides.log_end.empty()) {
    model.await_all({sides.pivots.front() + ".last_log_index > " + sides.log_end}, 20 * sides.lag,
                    /*may_not_happen=*/true);
  } else {
    model.wait(sides.lag / 2, (replicated == Replicated::nothing ? 2 : 6) * sides.lag);
  }
  cut_from_pivots(model, sides, side);
  sides.leader[side] = leader;
}

}  // namespace

void alternating_majorities(ClusterModel& model) {
  const std::size_t size = model.voters.size();
  const bool removes =
      model.capabilities.can(nemesis::Ability::members) && size > 3 && !model.one_in(size % 2 == 0 ? 4 : 2);
  // An even number of voters needs two pivots, unless a side can get its majority by a removal.
  const std::size_t pivot_count = size % 2 == 0 && !removes ? 2 : 1;
  const auto [left, rest] = split(joined({model.leader}, model.shuffled(model.followers())), (size - pivot_count) / 2);
  const auto [pivots, right] = split(rest, pivot_count);
  Sides sides{
      .nodes = {left, right}, .pivots = pivots, .lag = std::min(model.timeouts(model.one_in(2) ? 25 : 40), 120ms)};
  if (removes) sides.unwanted = {model.random.one_of(left), model.random.one_of(right)};

  model.commit();
  const Heal slow = model.delay(joined(left, right), pivots, sides.lag);
  cut_from_pivots(model, sides, 0);
  cut_from_pivots(model, sides, 1);
  model.send(model.leader, Op::write);  // the pivots lack this entry, so none of them is elected
  model.wait(20ms, 20ms);
  const Heal partition = model.cut(left, right);
  // Once the pivots have a leader's whole log, the other side cannot win an election. So that comes last.
  std::vector<Replicated> turns(model.random.one_of(std::array<std::size_t, 5>{1, 2, 2, 2, 4}), Replicated::nothing);
  // Without large entries, a log usually arrives in one message.
  turns.push_back(model.may_write_large() != model.one_in(4) ? Replicated::some : Replicated::all);
  turns.push_back(Replicated::all);
  lead_side(model, sides, 0, model.leader, turns.front());
  for (std::size_t turn = 1; turn < turns.size(); ++turn) {
    const std::size_t side = turn % 2;
    if (turns[turn] == Replicated::some && reports(model.target, "last_log_index")) {
      sides.log_end = model.let(pivots.front() + ".last_log_index");
    }
    if (model.one_in(4)) model.restart(pivots);
    model.heal(std::exchange(sides.partition[side], {}));
    const milliseconds within = 500ms + model.timeouts(turns[turn - 1] == Replicated::all ? 300 : 700);
    lead_side(model, sides, side, model.await_election(sides.nodes[1 - side], within), turns[turn]);
  }
  model.heal({slow, partition, sides.partition[0], sides.partition[1]});
}

}  // namespace ordeal::harness::generate
