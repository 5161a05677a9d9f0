#include "harness/scenario/drawn_scenario.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

#include "harness/config/client_abilities.h"
#include "harness/config/input_file.h"
#include "harness/config/open_choices.h"
#include "harness/scenario/drawn/steps.h"
#include "workloads/register.h"

namespace ordeal::harness {

using namespace std::chrono_literals;

struct DrawnSteps::Episode {
  enum class Wish : std::uint8_t { none, welcome, needed };

  std::string_view name;
  void (DrawnSteps::*play)();
  int rounds = 4;         // of a scenario whose theme it is
  std::size_t nodes = 0;  // of such a scenario; 0: any number
  // The shortest election timeout that leaves its steps the time to get between the stages.
  milliseconds least_timeout{0};
  Wish disks = Wish::none, long_writes = Wish::none, snapshots = Wish::none;
  bool shuns_pre_vote = false;  // with it, a candidate that gets no answer does not stand again
  bool hands_over = false, changes_members = false;
  // It is about more than Raft's core, such as progress or leases, which a knob may give up on purpose: it is played
  // without those.
  bool needs_defaults = false;
  bool sets_clocks = false;  // at every occasion, if the target allows it
  bool damages = false;      // a file, at the end, since that node may refuse to run from then on
};

std::span<const DrawnSteps::Episode> DrawnSteps::episodes() {
  using enum Episode::Wish;
  using Steps = DrawnSteps;
  static constexpr Episode all[]{
      {.name = "random faults", .play = &Steps::strike_and_go_on, .rounds = 6},
      {.name = "alternating majorities",
       .play = &Steps::tug_of_war,
       .rounds = 1,
       .least_timeout = 200ms,
       .long_writes = welcome},
      {.name = "deposed leaders", .play = &Steps::depose, .snapshots = welcome},
      {.name = "bare majorities", .play = &Steps::lose_a_narrow_majority, .rounds = 6, .disks = welcome},
      {.name = "membership changes",
       .play = &Steps::change_members,
       .nodes = 5,
       .least_timeout = 200ms,  // or a leader that is cut off steps down before it was asked twice
       .changes_members = true},
      {.name = "voter restarts",
       .play = &Steps::elect_unheard,
       .rounds = 3,
       .least_timeout = 200ms,
       .disks = welcome,
       .hands_over = true},
      {.name = "delayed messages to the leader", .play = &Steps::hear_late, .least_timeout = 300ms, .hands_over = true},
      {.name = "crashes during disk writes",
       .play = &Steps::crash_at_work,
       .rounds = 2,
       .disks = needed,
       .snapshots = welcome},
      {.name = "delayed votes",
       .play = &Steps::vote_late,
       .least_timeout = 100ms,
       .shuns_pre_vote = true,
       .hands_over = true},
      {.name = "follower catch-up",
       .play = &Steps::catch_up_under_two_leaders,
       .rounds = 2,
       .long_writes = needed,
       .snapshots = needed},
      {.name = "delayed heartbeat responses", .play = &Steps::answer_late, .rounds = 3},
      {.name = "reordered messages", .play = &Steps::reorder_messages, .rounds = 3, .least_timeout = 200ms},
      {.name = "slow elections", .play = &Steps::elect_slowly, .rounds = 3, .least_timeout = 200ms},
      {.name = "failed leadership transfers", .play = &Steps::fail_to_hand_over, .rounds = 3, .hands_over = true},
      {.name = "file corruption",
       .play = &Steps::lose_a_narrow_majority,
       .rounds = 1,
       .disks = needed,
       .long_writes = needed,
       .damages = true},
      {.name = "alternating majorities of four nodes",
       .play = &Steps::tug_of_war,
       .rounds = 1,
       .nodes = 4,
       .least_timeout = 200ms},
      {.name = "deposed leaders with clock jumps",
       .play = &Steps::depose,
       .least_timeout = 200ms,  // or the lease has ended before the clock is set
       .needs_defaults = true,
       .sets_clocks = true},
      {.name = "re-elected leaders",
       .play = &Steps::lead_again,
       .rounds = 3,
       .nodes = 3,
       .least_timeout = 200ms,
       .disks = needed,
       .hands_over = true},
      {.name = "bridge partitions",
       .play = &Steps::depose_over_a_bridge,
       .rounds = 2,
       .nodes = 4,
       .needs_defaults = true},
      {.name = "joining nodes",
       .play = &Steps::change_members,
       .rounds = 3,
       .nodes = 3,
       .snapshots = welcome,
       .changes_members = true},
      {.name = "competing candidates",
       .play = &Steps::elect_among_rivals,
       .nodes = 5,
       .least_timeout = 200ms,
       .needs_defaults = true},
      {.name = "disruptive candidates",
       .play = &Steps::challenge_the_leader,
       .rounds = 2,
       .least_timeout = 300ms,
       .needs_defaults = true},
      {.name = "lagging followers", .play = &Steps::follow_late, .rounds = 1, .least_timeout = 100ms},
  };
  return all;
}

bool DrawnSteps::target_allows(const Episode& episode) const {
  return (!episode.hands_over || target_.transfer) && (!episode.changes_members || target_.members) &&
         (!episode.damages || !target_.corruptible.empty());
}

DrawnSteps::DrawnSteps(std::uint64_t seed, const Target& target) : draw_(seed), target_(target), seed_(seed) {
  std::vector<const Episode*> themes;
  for (const Episode& episode : episodes()) {
    if (target_allows(episode)) themes.push_back(&episode);
  }
  theme_ = themes[seed % themes.size()];  // so that consecutive seeds come to all of them
  const auto granted = [&](Episode::Wish wish, std::uint64_t once_in) {
    if (wish == Episode::Wish::none) return draw_.below(once_in) == 0;
    return wish == Episode::Wish::needed || draw_.below(4) != 0;
  };
  nodes_ = theme_->nodes > 0 ? theme_->nodes : draw_.one_of(std::array<std::size_t, 5>{3, 3, 4, 5, 5});
  voters_ = known_ = nodes_;
  disks_ = granted(theme_->disks, 3);
  if (offers(target, {nemesis::ClockSpec{}})) clock_jumps_in_ = theme_->sets_clocks ? 1 : draw_.below(3) == 0 ? 2 : 0;
  if (writes_long_numbers(target.client) && granted(theme_->long_writes, 8)) long_writes_left_ = 36;
  // For an adapter that was not asked what it can do, only registers are certain.
  const bool is_known = target.client.kind != ClientKind::adapter || !target.client.operations.empty();
  const bool can_count =
      is_known && why_not_able(target.client, "increment", "").empty() && !allows_stale_reads(target, "linearizable");
  // Counters are read in one mode only, and clocks matter to the others.
  counts_ = can_count && long_writes_left_ == 0 && !theme_->sets_clocks && draw_.below(4) == 0;
  read_modes_ = read_modes_of(workloads::RegisterSpec{.read = counts_ ? "linearizable" : "any"}, target.client);
  // A knob mostly switches something off, and with it the bugs that are in there.
  const bool no_pre_vote = theme_->shuns_pre_vote && draw_.below(4) != 0;
  has_defaults_ = theme_->needs_defaults || (!no_pre_vote && draw_.below(3) == 0);
  if (!has_defaults_) knobs_ = draw_knobs(target.knobs, draw_);
  if (no_pre_vote) choose_if_offered("elections", "without-pre-vote");
  if (granted(theme_->snapshots, 8)) {
    for (const char* choice : {"often", "always"}) choose_if_offered("snapshots", choice);
  }
  draw_timing();
}

void DrawnSteps::choose_if_offered(const std::string& knob, const std::string& choice) {
  const auto choices = target_.knobs.find(knob);
  if (choices != target_.knobs.end() && choices->second.contains(choice)) knobs_[knob] = choice;
}

// Mostly the quickest timing that the theme bears. Where the target's file tells no timeout it is guessed, and the
// guess is right in some of the scenarios.
void DrawnSteps::draw_timing() {
  std::vector<std::pair<std::chrono::nanoseconds, std::string>> timings;
  for (const auto& [choice, timeout] : target_.election_timeouts) timings.emplace_back(timeout, choice);
  if (timings.empty()) {
    if (theme_->least_timeout > 0ms) std::erase_if(knobs_, [](const auto& knob) { return knob.second == "fast"; });
    election_timeout_ = draw_.one_of(std::array{150ms, 300ms, 1000ms});
    return;
  }
  std::ranges::sort(timings);
  while (timings.size() > 1 && timings.front().first < theme_->least_timeout) timings.erase(timings.begin());
  const auto& [timeout, choice] = draw_.below(4) == 0 ? draw_.one_of(timings) : timings.front();
  election_timeout_ = std::chrono::ceil<milliseconds>(timeout);
  knobs_.erase(std::string(timing_knob));
  if (!choice.empty()) knobs_.emplace(timing_knob, choice);
}

std::string DrawnSteps::yaml() {
  look();
  for (int left = theme_->rounds; left > 0 && has_room(); --left) {
    play(*theme_);
    if (theme_->changes_members || draw_.below(3) == 0) play_any();
    if (draw_.below(3) == 0) strike_and_go_on();
  }
  come_together();
  if (!learner_.empty()) remove(std::exchange(learner_, ""));  // it could be asked for reads, which it may refuse
  const bool can_damage = disks_ && voters_ > 2 && !target_.corruptible.empty();
  if (can_damage && (theme_->damages || long_writes_left_ > 2)) {
    damage_a_narrow_majority();
    look();
  }
  await_answers();
  commit(leader_);
  for (const std::string& node : present()) invoke(node, /*reads=*/true);
  Names knobs;
  for (const auto& [knob, choice] : knobs_) knobs.push_back(fmt::format("{}: {}", knob, choice));
  return fmt::format(
      "name: {}\ndescription: Generated scenario focused on {}; seed {}\nexploratory: true\nnodes: {}\nspares: {}\n"
      "workload: {}\nknobs: {{{}}}\nsteps:\n{}",
      drawn_scenario, theme_->name, seed_, nodes_, target_.members ? 1 : 0, counts_ ? "counter" : "register",
      fmt::join(knobs, ", "), steps_);
}

void DrawnSteps::play(const Episode& episode) {
  if (!has_room()) return;
  // Only a strike copes with nodes that are away, and with two voters, of which none may fail.
  if (episode.play == &DrawnSteps::strike_and_go_on || voters_ <= 2) return strike_and_go_on();
  if (!away_.empty()) come_together();
  (this->*episode.play)();
  come_together();
  let_all_catch_up();
}

void DrawnSteps::play_any() {
  const Episode& episode = draw_.one_of(episodes());
  const bool suits = election_timeout_ >= episode.least_timeout && (disks_ || episode.disks != Episode::Wish::needed) &&
                     (has_defaults_ || !episode.needs_defaults);
  play(target_allows(episode) && suits ? episode : episodes().front());
}

void DrawnSteps::come_together() {
  bring_back(/*all=*/true);
  look();
}

std::string draw_scenario(std::uint64_t seed, const Target& target) {
  return DrawnSteps(seed, target).yaml();
}

}  // namespace ordeal::harness
