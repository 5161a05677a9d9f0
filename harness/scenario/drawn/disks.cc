// Episodes that depend on what the disks keep.

#include "harness/scenario/drawn/steps.h"

namespace ordeal::harness {

using namespace std::chrono_literals;

// Cuts off all but the smallest majority, and returns that, with the leader as its last.
Names DrawnSteps::narrow_the_majority(const std::string& cut) {
  draw_.shuffle(followers_);
  const auto border = followers_.begin() + static_cast<std::ptrdiff_t>(majority() - 1);
  Names holders(followers_.begin(), border);
  holders.push_back(leader_);
  separate(cut, holders, {border, followers_.end()});
  return holders;
}

// A write is acknowledged by the smallest majority. One of that restarts and the others go, so that the write is lost
// unless this one has kept it, and votes for nobody who lacks it.
void DrawnSteps::lose_a_narrow_majority() {
  const std::string cut = name('c');
  Names holders = narrow_the_majority(cut);
  draw_.shuffle(holders);
  if (draw_.below(4) == 0) write_much();
  rest_on_one(cut, holders, disks_ ? trouble_disk(holders.back()) : "");
}

// The last of the holders is the one that must keep the write. `trouble`: a fault of its disk, or empty.
void DrawnSteps::rest_on_one(const std::string& cut, Names holders, const std::string& trouble) {
  const std::string keeper = holders.back();
  const Names others = all_but(present(), holders);
  invoke(leader_, /*reads=*/false, name('k'));
  const std::string back = stop({keeper}, Blow::power_failure);
  holders.pop_back();
  away_.push_back({.nodes = holders, .back = stop(holders, Blow::kill)});
  if (!trouble.empty()) step("heal: {}", trouble);
  restart(others);  // or the kernel of the dead leader would deliver the write to them when the cut heals
  step("heal: {}", cut);
  step("{}", back);
  // Of an even number of voters only half are left, who elect nobody.
  if (voters_ - holders.size() >= majority()) {
    look();
    invoke(leader_, /*reads=*/false);
  }
}

// Returns the name of the fault.
std::string DrawnSteps::trouble_disk(const std::string& node) {
  const std::uint64_t kind = draw_.below(6);
  if (kind > 2) return slow_down_disks({node}, draw_.heads() ? 40ms : 150ms);
  const std::string fault = name('d');
  if (kind == 0) {
    step("disk-full: {{as: {}, nodes: {}}}", fault, node);
  } else {
    step("io-error: {{as: {}, nodes: {}, call: {}, error: EIO}}", fault, node, draw_.heads() ? "write" : "fsync");
  }
  return fault;
}

// Returns the name of the fault.
std::string DrawnSteps::slow_down_disks(const Names& nodes, milliseconds lag) {
  const std::string fault = name('d');
  step("slow-disk: {{as: {}, nodes: {}, delay: {}ms}}", fault, list(nodes), lag.count());
  return fault;
}

// The smallest majority falls apart, and a file of the one that is left is damaged. That node may refuse to run from
// then on, so no episode may follow.
void DrawnSteps::damage_a_narrow_majority() {
  const std::string cut = name('c'), damage = name('d');
  Names holders = narrow_the_majority(cut);
  const std::string keeper = holders.front();
  invoke(leader_, /*reads=*/false, name('k'));
  write_long(leader_, 3 + draw_.below(3));
  await_answers();
  invoke(leader_, /*reads=*/false, name('k'));
  holders.erase(holders.begin());
  const std::string back = stop(holders, Blow::kill);
  step("corrupt-file: {{as: {}, nodes: {}}}", damage, keeper);
  step("heal: [{}, {}]", cut, damage);
  invoke(await_election(holders, 500ms + timeouts(400)), /*reads=*/false);
  step("{}", back);
}

// What a server writes in several steps must bear a crash between any two. So the disks are slow, which makes the time
// between the steps long, and again and again all nodes crash while they have work: entries, a snapshot, a new file or
// a vote.
void DrawnSteps::crash_at_work() {
  const milliseconds lag = std::clamp(timeouts(20), 15ms, 40ms);
  const std::string slow = slow_down_disks(present(), lag);
  for (int left = 4; left > 0 && has_room(); --left) {
    write_long(leader_, 4);
    send(leader_, /*reads=*/false);
    await_answers();
    for (int writes = 2; writes > 0; --writes) send(leader_, /*reads=*/false);
    if (target_.transfer && draw_.below(4) == 0) hand_over(followers_.front(), 20ms);
    wait(lag / 8, 3 * lag);
    restart(present());
    look();
  }
  step("heal: {}", slow);
}

}  // namespace ordeal::harness
