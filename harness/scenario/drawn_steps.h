// Writes the steps of a drawn scenario (drawn_scenario.h), and keeps track of what they will have done to the cluster:
// who leads, who votes, who is away. So every step that waits can come about. Pure; one thread.

#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/scenario/scenario.h"
#include "nemesis/plan/draw.h"

namespace ordeal::harness {

class DrawnSteps {
 public:
  DrawnSteps(std::uint64_t seed, const Target& target);

  std::string yaml(std::uint64_t seed);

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

  static std::string list(const Names& names);
  template <typename... Parts>
  void step(fmt::format_string<Parts...> format, Parts&&... parts) {
    steps_ += "  - " + fmt::format(format, std::forward<Parts>(parts)...) + "\n";
  }
  // For another round, or a part of one, within the thousand steps that a scenario may have.
  bool has_room(std::ptrdiff_t most = 500) const {
    return std::ranges::count(steps_, '\n') + std::ssize(unanswered_) < most;
  }
  std::string name(char kind) { return fmt::format("{}{}", kind, ++names_); }

  Names knobs();
  void play_round();

  std::size_t majority() const { return voters_ / 2 + 1; }
  Names present() const;
  Names away() const;
  // Chooses each of them with a probability of one half.
  Names some_of(const Names& names);

  // Those that may not be taken for a leader or a follower, with `also`.
  Names outsiders(Names also) const;

  // Waits for a leader, and binds new names to it and its followers.
  void look();

  void pass_time() { wait(milliseconds(10), milliseconds(400)); }
  void wait(milliseconds least, milliseconds most);

  // A later write hides the loss of an earlier one. So some keys are written only once, and read at the end.
  std::string key(bool reads);
  std::string call(const std::string& at, bool reads, const std::string& key);
  void invoke(const std::string& at, bool reads) { invoke(at, reads, key(reads)); }
  void invoke(const std::string& at, bool reads, const std::string& key);
  void send(const std::string& at, bool reads) { send(at, reads, key(reads)); }
  void send(const std::string& at, bool reads, const std::string& key);
  void use(std::uint64_t most);  // invokes up to so many reads and writes

  // Writes until it succeeds, which it must: a majority is undisturbed.
  void commit(const std::string& at);
  // So many entries that whoever misses them may need a snapshot, or several messages.
  void write_much();
  // Sends a read in each of the modes that the clients know.
  void read_in_all_modes(const std::string& at, const std::string& key);
  // Up to so many values of which two do not fit into one message, and a few fill a file. Only where they are drawn.
  void write_long(const std::string& at, std::uint64_t most);

  // Writes at the successor, then reads the same key at the old leader, which may not know yet that it is one.
  void overtake(const std::string& old, const std::string& successor);
  void ask_the_overtaken();

  void remove(const std::string& node);

  void bring_back(bool all);

  // Stops the nodes, and returns the step that brings them back.
  std::string stop(const Names& nodes, Blow blow);

  // The episodes, and their parts (drawn_episodes.cc).
  void depose();
  void elect_slowly();
  void elect_unheard();
  void lose_a_narrow_majority();
  void jump_clocks(const Names& nodes);
  std::string trouble_disk(const std::string& node);
  void damage_a_narrow_majority();
  void answer_late();
  void reorder_messages();
  void fail_to_hand_over();
  void rely_on_the_returning();
  Names struck_by(Blow blow);
  void strike();
  void disturb_election(const Names& struck);
  void leave_a_majority(const std::string& cut, const Names& side, const Names& deaf);

  // Those that change the members (drawn_members.cc).
  void change_members();
  void change_in_trouble();
  void ask_to_remove(const std::string& node, const std::string& asked);
  void finish_removing(const Names& gone);
  void let_members_be_known();

  // Two camps that lead in turns (drawn_tug_of_war.cc).
  struct Camps;
  void tug_of_war();
  void lead_camp(Camps& camps, std::size_t camp, const std::string& leader);

  nemesis::Draw draw_;
  const Target& target_;
  std::size_t nodes_ = 3;               // at the start
  std::size_t known_ = 3, voters_ = 3;  // at present; `known_` counts all that ever ran
  std::string learner_;
  Names removed_;
  bool counts_ = false;  // uses counters instead of registers
  // Uses faults of disks, for which every system call of the nodes is watched, so everything takes longer.
  bool disks_ = false;
  bool clocks_ = false;  // sets wall clocks
  // Leaves the target its own timing, which is slow enough for steps to get between an election and the first entry.
  bool patient_ = false;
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
