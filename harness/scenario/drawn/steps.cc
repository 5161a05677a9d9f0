// The steps of which episodes are made.

#include <fmt/ranges.h>

#include "harness/clients/deadline.h"
#include "harness/cluster/cluster_status.h"
#include "harness/scenario/drawn/steps.h"
#include "harness/scenario/stage.h"

namespace ordeal::harness {

using namespace std::chrono_literals;

std::string DrawnSteps::list(const Names& names) {
  return fmt::format("[{}]", fmt::join(names, ", "));
}

Names DrawnSteps::all_but(Names names, const Names& unwanted) {
  std::erase_if(names, [&](const std::string& name) { return std::ranges::count(unwanted, name) > 0; });
  return names;
}

Names DrawnSteps::present() const {
  Names all{leader_};
  all.insert(all.end(), followers_.begin(), followers_.end());
  return all;
}

Names DrawnSteps::away() const {
  Names all;
  for (const Away& one : away_) {
    for (const std::string& node : one.nodes) {
      if (std::ranges::find(all, node) == all.end()) all.push_back(node);
    }
  }
  return all;
}

Names DrawnSteps::some_of(const Names& names) {
  Names some;
  std::ranges::copy_if(names, std::back_inserter(some), [&](const std::string&) { return draw_.heads(); });
  return some;
}

Names DrawnSteps::outsiders(Names also) const {
  also.insert(also.end(), removed_.begin(), removed_.end());
  if (!learner_.empty() && std::ranges::find(also, learner_) == also.end()) also.push_back(learner_);
  return also;
}

void DrawnSteps::look() {
  const Names others = outsiders(away());
  leader_ = name('L');
  followers_.clear();
  while (followers_.size() + others.size() + 1 < known_) followers_.push_back(name('F'));
  step("await: {{leader: {}{}{}, within: {}ms}}", leader_, others.empty() ? "" : ", not: " + list(others),
       followers_.empty() ? "" : ", followers: " + list(followers_), patience().count());
}

// A majority hides a follower that is stuck, and the next restart may free it. The write comes in between for servers
// that tell the commit index only together with entries.
void DrawnSteps::let_all_catch_up() {
  if (followers_.empty() || !scenarios_may_ask(target_, "commit_index")) return;
  const std::string committed = name('e');
  step("note: {{{}: {}.commit_index}}", committed, leader_);
  commit(leader_);
  Names conditions;
  for (const std::string& node : followers_)
    conditions.push_back(fmt::format("{}.commit_index >= {}", node, committed));
  step("await: {{that: {}, within: {}ms}}", list(conditions), patience().count());
}

std::string DrawnSteps::await_election(const Names& others, milliseconds within) {
  const std::string elected = name('L');
  step("await: {{elected: {}, not: {}, within: {}ms}}", elected, list(outsiders(others)), within.count());
  return elected;
}

void DrawnSteps::wait(milliseconds least, milliseconds most) {
  const std::string began = name('t');
  const auto time =
      std::chrono::duration_cast<milliseconds>(draw_.spread(std::max(least, 1ms), std::max({least, most, 1ms})));
  step("note: {{{}: now}}", began);
  step("await: now > {} + {}", began, time.count());
}

void DrawnSteps::let_status_be_seen(int answers) {
  const milliseconds time = answers * status_interval + 10ms;
  wait(time, time);
}

void DrawnSteps::separate(const std::string& as, const Names& some, const Names& others) {
  step("cut: {{as: {}, between: {}, and: {}}}", as, list(some), list(others));
}

void DrawnSteps::delay(const std::string& as, const Names& from, const Names& to, milliseconds by) {
  step("delay: {{as: {}, from: {}, to: {}, by: {}ms}}", as, list(from), list(to), by.count());
}

void DrawnSteps::hand_over(const std::string& successor, milliseconds within) {
  step("transfer: {{from: {}, to: {}, expect: any, within: {}ms}}", leader_, successor, within.count());
}

std::string DrawnSteps::key(bool reads) {
  if (!reads && draw_.below(3) == 0) return name('k');
  return draw_.below(3) == 0 ? "y" : "x";
}

std::string DrawnSteps::call(const std::string& at, bool reads, const std::string& key) {
  const std::string where = fmt::format("at: {}, key: {}", at, key);
  if (reads) return fmt::format("{}, read: {}", where, read_modes_[draw_.below(read_modes_.size())]);
  if (!counts_) return fmt::format("{}, write: {}", where, ++written_);
  return fmt::format("{}, increment: 1, session: {}, serial: 1, retry-at: {}", where, name('s'), list(present()));
}

void DrawnSteps::invoke(const std::string& at, bool reads, const std::string& key) {
  step("invoke: {{{}, timeout: 500ms, {}}}", call(at, reads, key), whatever);
}

void DrawnSteps::send(const std::string& at, bool reads, const std::string& key) {
  unanswered_.push_back(name('w'));
  step("send: {{as: {}, {}, timeout: 2s}}", unanswered_.back(), call(at, reads, key));
}

void DrawnSteps::await_answers() {
  for (const std::string& call : std::exchange(unanswered_, {})) step("receive: {{to: {}, {}}}", call, whatever);
}

void DrawnSteps::use(std::uint64_t most) {
  for (std::uint64_t left = draw_.below(most + 1); left > 0; --left) {
    const Names all = present();
    const bool reads = draw_.heads();  // not as an argument: compilers differ in the order in which they draw those
    invoke(draw_.heads() ? leader_ : all[draw_.below(all.size())], reads);
  }
}

void DrawnSteps::commit(const std::string& at) {
  const std::string write = call(at, /*reads=*/false, name('k'));
  if (!counts_) return step("invoke: {{{}, timeout: {}ms}}", write, patience().count());
  // A step may not repeat an increment that was left open. Its client does, for several times the timeout.
  step("invoke: {{{}, timeout: {}ms, {}}}", write, (patience() / Deadline::patience).count(), whatever);
}

void DrawnSteps::replicate_a_write() {
  invoke(leader_, /*reads=*/false);
  wait(20ms, 40ms);
}

void DrawnSteps::write_much() {
  const int writes = std::array{8, 20, 60}[draw_.below(3)];
  if (writes > writes_left_ || !has_room(600)) return;
  writes_left_ -= writes;
  write_long(leader_, draw_.below(4));
  for (int left = writes; left > 1; --left) send(leader_, /*reads=*/false);
  invoke(leader_, /*reads=*/false);
}

// The first is only so long that the second does not fit beside it: that message arrives soon, on a slow link, too.
void DrawnSteps::write_long(const std::string& at, std::uint64_t writes, bool once) {
  for (std::uint64_t left = writes; left > 0 && long_writes_left_ > 0; --left, --long_writes_left_) {
    unanswered_.push_back(name('w'));
    step("send: {{as: {}, {}, bytes: {}KiB, timeout: 2s}}", unanswered_.back(),
         call(at, /*reads=*/false, once ? name('k') : key(false)), left == writes ? 16 : 1020);
    if (left == writes) wait(5ms, 5ms);
  }
}

void DrawnSteps::read_in_all_modes(const std::string& at, const std::string& key) {
  for (const std::string& mode : read_modes_) {
    unanswered_.push_back(name('w'));
    step("send: {{as: {}, at: {}, key: {}, read: {}, timeout: 2s}}", unanswered_.back(), at, key, mode);
  }
}

void DrawnSteps::overtake(const std::string& old, const std::string& successor) {
  const std::string written = key(/*reads=*/false);
  invoke(successor, /*reads=*/false, written);
  read_in_all_modes(old, written);
}

void DrawnSteps::ask_the_overtaken() {
  for (const Away& one : away_) {
    if (one.answers && draw_.heads()) overtake(one.nodes[draw_.below(one.nodes.size())], leader_);
  }
}

void DrawnSteps::remove(const std::string& node) {
  step("member: {{remove: {}, at: {}}}", node, leader_);
  removed_.push_back(node);
}

void DrawnSteps::bring_back(bool all) {
  while (!away_.empty() && (all || draw_.heads())) {
    const auto one = away_.begin() + static_cast<std::ptrdiff_t>(draw_.below(away_.size()));
    step("{}", one->back);
    away_.erase(one);
  }
}

std::string DrawnSteps::stop(const Names& nodes, Blow blow) {
  if (blow == Blow::pause) {
    step("pause: {}", list(nodes));
    return "resume: " + list(nodes);
  }
  if (disks_ && (blow == Blow::power_failure || (blow != Blow::kill && draw_.heads()))) {
    const std::string failure = name('p');
    step("power-failure: {{as: {}, nodes: {}, torn: {}}}", failure, list(nodes), draw_.heads() ? "yes" : "no");
    return "heal: " + failure;
  }
  step("kill: {}", list(nodes));
  return "start: " + list(nodes);
}

// Mostly back: that prolongs whatever is measured by the wrong clock.
void DrawnSteps::jump_clocks(const Names& nodes) {
  if (clock_jumps_in_ == 0 || draw_.below(clock_jumps_in_) != 0) return;
  const std::string jump = name('j');
  step("clock: {{as: {}, nodes: {}, kind: jump, by: {}}}", jump, list(nodes), draw_.below(4) != 0 ? "-60s" : "60s");
  away_.push_back({.nodes = {}, .back = "heal: " + jump});
}

}  // namespace ordeal::harness
