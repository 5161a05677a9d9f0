#include "harness/scenario/drawn_scenario.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

#include "harness/config/client_abilities.h"
#include "harness/config/input_file.h"
#include "harness/config/open_choices.h"
#include "harness/scenario/drawn_steps.h"
#include "workloads/register.h"

namespace ordeal::harness {
namespace {

constexpr std::string_view whatever = "expect: [ok, fail, info]";

}  // namespace

std::string DrawnSteps::list(const Names& names) {
  return fmt::format("[{}]", fmt::join(names, ", "));
}

DrawnSteps::DrawnSteps(std::uint64_t seed, const Target& target) : draw_(seed), target_(target) {
  nodes_ = std::array<std::size_t, 6>{3, 3, 4, 5, 5, 5}[draw_.below(6)];
  voters_ = known_ = nodes_;
  // For an adapter that was not asked what it can do, only registers are certain.
  const bool is_known = target.client.kind != ClientKind::adapter || !target.client.operations.empty();
  const bool can_count = is_known && why_not_able(target.client, "increment", "").empty();
  counts_ = can_count && draw_.below(4) == 0;
  disks_ = draw_.heads();
  clocks_ = offers(target, {nemesis::ClockSpec{}}) && draw_.heads();
  patient_ = draw_.below(3) == 0;
  if (!counts_ && writes_long_numbers(target.client) && draw_.below(3) == 0) long_writes_left_ = 12;
  read_modes_ = read_modes_of(workloads::RegisterSpec{.read = counts_ ? "linearizable" : "any"}, target.client);
}

std::string DrawnSteps::yaml(std::uint64_t seed) {
  look();
  for (std::uint64_t left = patient_ ? 2 + draw_.below(3) : 3 + draw_.below(8); left > 0 && has_room(); --left)
    play_round();
  bring_back(/*all=*/true);
  look();
  if (!learner_.empty()) remove(std::exchange(learner_, ""));  // it could be asked for reads, which it may refuse
  const bool can_damage = disks_ && voters_ > 2 && !target_.corruptible.empty();
  if (can_damage && (long_writes_left_ > 0 || draw_.below(4) == 0)) damage_a_narrow_majority();
  for (const std::string& call : unanswered_) step("answer: {{to: {}, {}}}", call, whatever);
  commit(leader_);
  for (const std::string& node : present()) invoke(node, /*reads=*/true);
  return fmt::format(
      "name: {}\nteaches: what nobody thought of; seed {}\nexplores: true\nnodes: {}\nspares: {}\nworkload: "
      "{}\nknobs: {{{}}}\n"
      "steps:\n{}",
      drawn_scenario, seed, nodes_, target_.members ? 1 : 0, counts_ ? "counter" : "register", fmt::join(knobs(), ", "),
      steps_);
}

void DrawnSteps::play_round() {
  const auto comes = [&](std::uint64_t once_in) { return away_.empty() && voters_ > 2 && draw_.below(once_in) == 0; };
  if (patient_ && comes(1)) {
    tug_of_war();
    if (draw_.heads()) return;
  }
  if (target_.members && comes(3)) draw_.below(3) != 0 ? change_members() : change_in_trouble();
  if (comes(2)) depose();
  if (comes(6)) answer_late();
  if (comes(8)) reorder_messages();
  if (comes(5)) elect_slowly();
  if (comes(4)) lose_a_narrow_majority();
  if (target_.transfer && comes(4)) elect_unheard();
  if (target_.transfer && comes(8)) fail_to_hand_over();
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

Names DrawnSteps::knobs() {
  Names chosen;
  for (const auto& [knob, choice] : draw_knobs(target_.knobs, draw_)) {
    if (patient_ && target_.knobs.at(knob).contains("fast")) continue;
    chosen.push_back(fmt::format("{}: {}", knob, choice));
  }
  return chosen;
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
  step("await: {{leader: {}{}{}, within: 30s}}", leader_, others.empty() ? "" : ", not: " + list(others),
       followers_.empty() ? "" : ", followers: " + list(followers_));
}

void DrawnSteps::wait(milliseconds least, milliseconds most) {
  const std::string began = name('t');
  const auto time = std::chrono::duration_cast<milliseconds>(draw_.spread(least, most));
  step("note: {{{}: now}}", began);
  step("await: now > {} + {}", began, time.count());
}

std::string DrawnSteps::key(bool reads) {
  if (!reads && draw_.below(3) == 0) return name('k');
  return draw_.below(3) == 0 ? "y" : "x";
}

std::string DrawnSteps::call(const std::string& at, bool reads, const std::string& key) {
  const std::string where = fmt::format("at: {}, key: {}", at, key);
  if (reads) return fmt::format("{}, read: {}", where, read_modes_[draw_.below(read_modes_.size())]);
  if (!counts_) return fmt::format("{}, write: {}", where, ++written_);
  return fmt::format("{}, increment: 1, session: {}, serial: 1, retry_at: {}", where, name('s'), list(present()));
}

void DrawnSteps::invoke(const std::string& at, bool reads, const std::string& key) {
  step("invoke: {{{}, timeout: 500ms, {}}}", call(at, reads, key), whatever);
}

void DrawnSteps::send(const std::string& at, bool reads, const std::string& key) {
  unanswered_.push_back(name('w'));
  step("send: {{as: {}, {}, timeout: 2s}}", unanswered_.back(), call(at, reads, key));
}

void DrawnSteps::use(std::uint64_t most) {
  for (std::uint64_t left = draw_.below(most + 1); left > 0; --left) {
    const Names all = present();
    invoke(draw_.heads() ? leader_ : all[draw_.below(all.size())], draw_.heads());
  }
}

void DrawnSteps::commit(const std::string& at) {
  // Its client repeats an increment; a step repeats a write only if it must succeed.
  const std::string patience = counts_ ? fmt::format("10s, {}", whatever) : "30s";
  step("invoke: {{{}, timeout: {}}}", call(at, /*reads=*/false, name('k')), patience);
}

void DrawnSteps::write_much() {
  const int writes = std::array{8, 20, 60}[draw_.below(3)];
  if (writes > writes_left_ || !has_room(600)) return;
  writes_left_ -= writes;
  write_long(leader_, 4);
  for (int left = writes; left > 1; --left) send(leader_, /*reads=*/false);
  invoke(leader_, /*reads=*/false);
}

void DrawnSteps::write_long(const std::string& at, std::uint64_t most) {
  for (std::uint64_t left = draw_.below(most + 1); left > 0 && long_writes_left_ > 0; --left, --long_writes_left_) {
    unanswered_.push_back(name('w'));
    step("send: {{as: {}, {}, bytes: 700KiB, timeout: 2s}}", unanswered_.back(), call(at, /*reads=*/false, key(false)));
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
  step("member: {{remove: {}, ask: {}}}", node, leader_);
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
    step("power_failure: {{as: {}, nodes: {}, torn: {}}}", failure, list(nodes), draw_.heads() ? "yes" : "no");
    return "heal: " + failure;
  }
  step("kill: {}", list(nodes));
  return "start: " + list(nodes);
}

std::string draw_scenario(std::uint64_t seed, const Target& target) {
  return DrawnSteps(seed, target).yaml(seed);
}

}  // namespace ordeal::harness
