// Writes the steps of a drawn scenario (drawn_scenario.h), and keeps track of what they will have done to the cluster:
// who leads, who votes, who is away. So every step that waits can come about. Pure; one thread.

#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/scenario/scenario.h"
#include "nemesis/plan/draw.h"

namespace ordeal::harness {

class DrawnSteps {
 public:
  DrawnSteps(std::uint64_t seed, const Target& target);

  std::string yaml();  // may be called once

 private:
  using milliseconds = std::chrono::milliseconds;

  enum class Blow : std::uint8_t { none, kill, pause, power_failure, restart, blackout, transfer };
  // Each is as likely as it is frequent in this list.
  static constexpr std::array blows{Blow::none,          Blow::kill,    Blow::kill,    Blow::pause,    Blow::pause,
                                    Blow::power_failure, Blow::restart, Blow::restart, Blow::blackout, Blow::transfer};

  // Nodes that take no part at present, and the step that brings them back.
  struct Away {
    Names nodes;
    std::string back;
    bool answers = false;  // at once, or when they are resumed
  };

  static constexpr std::string_view whatever = "expect: [ok, fail, info]";

  static std::string list(const Names& names);
  static Names all_but(Names names, const Names& unwanted);
  template <typename... Parts>
  void step(fmt::format_string<Parts...> format, Parts&&... parts) {
    steps_ += "  - " + fmt::format(format, std::forward<Parts>(parts)...) + "\n";
  }
  // For another round, or a part of one, within the thousand steps that a scenario may have.
  bool has_room(std::ptrdiff_t most = 500) const {
    return std::ranges::count(steps_, '\n') + std::ssize(unanswered_) < most;
  }
  std::string name(char kind) { return fmt::format("{}{}", kind, ++names_); }

  // Which episodes a scenario has (drawn_scenario.cc).
  struct Episode;
  static std::span<const Episode> episodes();
  bool target_allows(const Episode& episode) const;
  void choose_if_offered(const std::string& knob, const std::string& choice);
  void draw_timing();
  void play(const Episode& episode);
  void play_any();
  void come_together();

  // What episodes are made of (steps.cc).

  std::size_t majority() const { return voters_ / 2 + 1; }
  Names present() const;
  Names away() const;
  // Chooses each of them with a probability of one half.
  Names some_of(const Names& names);

  // Those that may not be taken for a leader or a follower, with `also`.
  Names outsiders(Names also) const;

  // Waits for a leader, and binds new names to it and its followers.
  void look();

  // Demands that the followers learn of all that the leader has committed. Only where the target tells that.
  void let_all_catch_up();
  // Returns the name of a leader of a new term; if none comes in time, that of some node. It is none of `others`.
  std::string await_election(const Names& others, milliseconds within);

  milliseconds timeouts(int percent) const { return std::max(election_timeout_ * percent / 100, milliseconds(1)); }
  // How long a step waits for what must come, since a majority is undisturbed.
  milliseconds patience() const { return std::chrono::ceil<milliseconds>(2 * target_.elects_within) + timeouts(500); }
  void pass_time() { wait(timeouts(10), timeouts(200)); }
  void wait(milliseconds least, milliseconds most);
  void let_status_be_seen(int answers);  // of each node, by the check `status`

  void separate(const std::string& as, const Names& some, const Names& others);
  void delay(const std::string& as, const Names& from, const Names& to, milliseconds by);
  // Asks the leader for it, and waits so long for the answer, whatever that is.
  void hand_over(const std::string& successor, milliseconds within);

  // A later write hides the loss of an earlier one. So some keys are written only once, and read at the end.
  std::string key(bool reads);
  std::string call(const std::string& at, bool reads, const std::string& key);
  void invoke(const std::string& at, bool reads) { invoke(at, reads, key(reads)); }
  void invoke(const std::string& at, bool reads, const std::string& key);
  void send(const std::string& at, bool reads) { send(at, reads, key(reads)); }
  void send(const std::string& at, bool reads, const std::string& key);
  void await_answers();          // to all that was sent
  void use(std::uint64_t most);  // invokes up to so many reads and writes

  // Writes until it succeeds, which it must: a majority is undisturbed.
  void commit(const std::string& at);
  // Writes, and leaves the followers that hear the leader the time to get it, so that any of these may be elected.
  void replicate_a_write();
  // So many entries that whoever misses them may need a snapshot, or several messages.
  void write_much();
  // Sends a read in each of the modes that the clients know.
  void read_in_all_modes(const std::string& at, const std::string& key);
  // Values of which two do not fit into one message, and a few fill a file. Only where they are drawn. `once`: each to
  // a key of its own, so that the state grows.
  void write_long(const std::string& at, std::uint64_t writes, bool once = false);

  // Writes at the successor, then reads the same key at the old leader, which may not know yet that it is one.
  void overtake(const std::string& old, const std::string& successor);
  void ask_the_overtaken();

  void remove(const std::string& node);

  void bring_back(bool all);

  // Stops the nodes, and returns the step that brings them back.
  std::string stop(const Names& nodes, Blow blow);

  void restart(const Names& nodes) { step("{}", stop(nodes, Blow::restart)); }
  void jump_clocks(const Names& nodes);

  // The episodes, by their files. But for a strike, each begins with all nodes present and at least three voters, and
  // may leave nodes away.

  // strike.cc
  void strike_and_go_on();
  void strike();
  Names struck_by(Blow blow);
  void disturb_election(const Names& struck);
  void leave_a_majority(const std::string& cut, const Names& side, const Names& deaf);

  // returns.cc
  Names leave_the_leader_behind(int writes);
  void let_it_catch_up(const std::string& node);
  void depose();
  void lead_again();
  void depose_over_a_bridge();
  void fail_to_hand_over();
  void catch_up_under_two_leaders();
  void rely_on_the_returning(bool leaderless);
  void rely_on_the_returning() { rely_on_the_returning(/*leaderless=*/draw_.below(6) == 0); }

  // elections.cc
  void elect_slowly();
  void elect_unheard();
  void vote_late();
  void elect_among_rivals();
  void challenge_the_leader();

  // messages.cc
  void hear_late();
  void follow_late();
  void answer_late();
  void reorder_messages();

  // disks.cc
  Names narrow_the_majority(const std::string& cut);
  void lose_a_narrow_majority();
  void rest_on_one(const std::string& cut, Names holders, const std::string& trouble);
  std::string trouble_disk(const std::string& node);
  std::string slow_down_disks(const Names& nodes, milliseconds lag);
  void damage_a_narrow_majority();
  void crash_at_work();

  // members.cc
  void change_members();
  void add_the_spare();
  void promote_the_learner();
  void change_in_absence();
  void do_with_a_bare_majority();
  void compare_members_of(const Names& nodes);
  void change_in_trouble();
  void ask_to_remove(const std::string& node, const std::string& asked);
  void finish_removing(const Names& gone);
  void let_members_be_known();

  // tug_of_war.cc
  struct Camps;
  enum class Heard : std::uint8_t { nothing, some, all };  // of a leader's log, by the pivots
  void tug_of_war();
  void part(Camps& camps, std::size_t camp);
  void lead_camp(Camps& camps, std::size_t camp, const std::string& leader, Heard heard);

  nemesis::Draw draw_;
  const Target& target_;
  std::uint64_t seed_;
  const Episode* theme_ = nullptr;
  std::size_t nodes_ = 3;               // at the start
  std::size_t known_ = 3, voters_ = 3;  // at present; `known_` counts all that ever ran
  std::string learner_;
  Names removed_;
  bool counts_ = false;  // uses counters instead of registers
  // Uses faults of disks, for which every system call of the nodes is watched, so everything takes longer.
  bool disks_ = false;
  std::uint64_t clock_jumps_in_ = 0;  // wall clocks are set at one of so many occasions; 0: never
  bool has_defaults_ = false;         // of all knobs but those for the timing and the snapshots
  std::map<std::string, std::string> knobs_;
  milliseconds election_timeout_{0};  // with these knobs
  int long_writes_left_ = 0;
  Names read_modes_;
  std::string steps_;
  int names_ = 0, written_ = 0;
  int writes_left_ = 150;  // for write_much(), since a scenario has only so many steps
  std::string leader_;
  Names followers_;
  std::vector<Away> away_;
  Names unanswered_;
};

}  // namespace ordeal::harness
