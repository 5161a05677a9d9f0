// Generates the steps of a random script (random_script.h). It tracks their effect on the cluster (who leads, who
// votes, who is absent), so that a correct cluster reaches every state that a step requires. Pure; one thread.
//
// Never make two random choices in the arguments of one call: compilers evaluate them in different orders.

#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/spec/generate/builder.h"
#include "harness/spec/generate/profile.h"
#include "harness/spec/generate/swept_script.h"
#include "harness/spec/target/capabilities.h"
#include "nemesis/plan/draw.h"
#include "nemesis/plan/voting_group.h"

namespace ordeal::harness::generate {

class Generator : Builder {
 public:
  // The arguments must outlive it.
  Generator(const Profile& profile, const Capabilities& capabilities, nemesis::Draw& random)
      : profile_(profile), capabilities_(capabilities), random_(random) {}

  std::vector<script::Step> generate() &&;
  SweptScript generate_short(PreparedState state) &&;  // with the profile's focus as its activity

 private:
  using milliseconds = std::chrono::milliseconds;
  using Change = script::ChangeMember::Kind;
  enum class Op : std::uint8_t { read, write };
  static constexpr std::uint64_t large_transfer = 100'000;  // bytes; it takes many packets

  // Nodes that may be down or unreachable, and the step that brings them back.
  struct Absence {
    Names nodes;
    Heal fault;
    Activity recovery = Activity::catch_up;  // what healing starts
    std::uint64_t missed_bytes = 0;
  };

  // The grammar (grammar.cc)

  struct Interruptible {
    Activity activity;
    std::string subject;  // the node that the activity is about
    std::function<void()> start;
    std::function<void()> finish = [] {};  // waits for the result; skipped if a trigger interrupts the activity
    std::uint64_t bytes = 0;               // that the subject will receive
  };
  void episode(Activity first);
  void prepare(Activity activity);
  void fall_behind(Activity recovery);
  void diverge(Activity recovery = Activity::truncation);
  void reelect();
  void move_leadership(const std::string& successor);
  void replace_leader(std::optional<milliseconds> within = {});
  Activity next_activity();
  void perform(Activity activity);
  void replicate(Activity activity);
  void elect();
  Heal some_action(const std::string& node);
  void start_action(const std::string& node);
  void run_action();
  void transfer_leadership();
  void recover();
  void run(const Interruptible& work);
  std::optional<nemesis::Trigger> interruption_point(const Interruptible& work);
  Names victims_around(const std::string& subject);

  // Short scripts (short_scripts.cc)

  void enter(PreparedState state);
  void perform_once(Activity activity);
  void run_each_action();

  // Themes (themes.cc, alternating_majorities.cc)

  void themed_episode(Theme::Kind kind);
  void replicate_write();
  void restart_voters();
  void delayed_votes();
  void competing_candidates();
  void disruptive_candidate();
  void lagging_leader();
  void reordered_messages();
  void failed_transfer();
  struct Sides;
  enum class Replicated : std::uint8_t { nothing, some, all };  // how much of a leader's log the pivots receive
  void alternating_majorities();
  void cut_from_pivots(Sides& sides, std::size_t side);
  void send_two_messages(const std::string& at);
  void lead_side(Sides& sides, std::size_t side, const std::string& leader, Replicated replicated);

  // Storms (storm.cc)

  struct Storm;
  enum class Move : std::uint8_t;
  void storm_round();
  void continue_without_leader(bool must_elect);
  void restore_members();
  void storm_wave(const Storm& storm);
  void wait_for_hops(const Storm& storm, int most);
  void start_writes(const Storm& storm);
  void depose_leader(const Storm& storm);
  void rejoin(const Storm& storm, const std::string& deposed);
  void find_storm_leader(const Storm& storm, bool is_new);
  void make_move(const Storm& storm, Move move);

  // Storage (storage.cc)

  void storage_round();
  bool has_watchers() const { return std::holds_alternative<workloads::WatchSpec>(profile_.settings.workload); }
  void change_few_keys();
  void crash_at_file_operation(const Names& victims, Activity activity, const std::function<void()>& start,
                               bool is_rare = false);
  void act_after_rename(const std::string& subject, Activity activity, const std::function<void()>& start);
  void crash_during_writes(const std::string& subject);
  void crash_during_rollover(const std::string& subject);
  void crash_during_recovery(const std::string& subject);
  void fail_disk_during_election(const std::string& subject);
  void start_election_without(const std::string& subject, bool prefers_transfer);
  Failure some_crash();
  void slow_down_disks(const Names& nodes);
  void disturb_installation(const std::string& subject);

  // Faults (faults.cc)

  Absence fail(const Names& nodes, Failure failure);  // in one step
  Heal reset_connections(const Names& nodes);
  void take_out(const Names& nodes);  // with a failure that certainly stops replication
  Heal crash(const Names& nodes);
  void restart(const Names& nodes) { heal(crash(nodes)); }
  void degrade(const std::string& subject);
  script::Links links_around(const std::string& subject);
  void maybe_change_clocks(const Names& nodes);
  void fail_other_role();
  void heal_everything();
  void corrupt_bare_majority();
  void stay_idle();

  // Oracles (oracles.cc)

  void verify();
  Names choose_majority();
  enum class Obstacle : std::uint8_t { none, bridge, restart };
  void require_majority_serves(Obstacle obstacle = Obstacle::none);
  void require_catch_up();
  void require_leadership();
  void require_every_voter_leads();
  void require_restart_changes_nothing();

  // Membership changes (membership.cc)

  void change_members();
  void maybe_change_members_during_absence();
  void add_server(bool may_reuse_address);
  void attempt(Change kind, const std::string& node, const std::string& at, milliseconds timeout = milliseconds(100));
  void attempt_removals(const std::string& at, const Names& candidates);
  void complete(Change kind, const std::string& node, std::optional<Duration> within = {});
  void settle_attempts();
  void settle_membership();
  Names doubtful() const;

  // Nodes and waits (generator.cc)

  static bool contains(const Names& names, const std::string& name) { return std::ranges::count(names, name) > 0; }
  static Names without(Names names, const Names& unwanted);
  static Names joined(Names names, const Names& more);                         // adds no name twice
  static std::pair<Names, Names> split(const Names& names, std::size_t size);  // the first part has this size
  Names random_subset(const Names& names);
  Names shuffled(Names names);
  bool one_in(std::uint64_t n) { return random_.below(n) == 0; }
  std::uint64_t up_to(std::uint64_t max) { return log_uniform(random_, 1, max); }

  std::size_t majority() const { return nemesis::VotingGroup(voters_).majority(); }
  std::size_t largest_minority() const { return nemesis::VotingGroup(voters_).tolerated_failures(); }
  Names members() const { return joined(voters_, learners_); }
  Names absent() const;
  Names present() const { return without(voters_, absent()); }
  Names followers() const { return without(present(), {leader_}); }
  Names with_non_voters(const Names& nodes) const { return joined(joined(nodes, removed_), learners_); }
  std::string pick(const Names& nodes);  // prefers the suspect; the leader if there is no choice

  milliseconds timeouts(int percent) const {
    return std::max(profile_.election_timeout * percent / 100, milliseconds(1));
  }
  milliseconds progress_bound() const;  // for anything that a healthy majority must achieve
  void wait(milliseconds min, milliseconds max);
  void wait_for_status_polls(int polls);  // so that the check `status` sees the current state
  // Binds new names to the present voters. With `within`, the script continues even if none of them leads by then.
  void await_leader(std::optional<milliseconds> within = {});
  // Returns the name of the leader of a new term, or of some node if there is none in time. It is not in `except`.
  std::string await_election(const Names& except, milliseconds within);
  std::string let(const std::string& expression);  // returns the name of the variable
  void await_all(const Names& conditions, std::optional<Duration> within, bool may_not_happen = false);

  // Client requests (requests.cc)

  // A later write hides the loss of an earlier one. So some keys are written only once, and read at the end.
  std::string fresh_key() { return name('k'); }
  script::Call call(const std::string& at, Op op, const std::string& key);
  void invoke(const std::string& at, Op op, const std::string& key = "x");
  void send(const std::string& at, Op op, const std::string& key = "x") { send(call(at, op, key)); }
  void send(const script::Call& call) { in_flight_.push_back(Builder::send(call)); }
  void send_cas(const std::string& at);
  void receive_oldest(std::size_t requests);
  void commit();  // a write that must succeed, because a majority is healthy
  script::Bulk batch(bool is_large);
  bool may_write_large() const { return large_bytes_ < 3 * profile_.scale.batch_bytes; }
  script::Bulk doomed_batch();                                 // all at once, for a leader that is cut off
  void force(script::Bulk& bulk, const char* activity) const;  // if its volume is known
  void fill_state();
  std::uint64_t write_batch(std::uint64_t min_entries = 1);  // returns its size in bytes
  void read_in_all_modes(const std::string& at);
  // Writes at `leader`, and then reads the same key at nodes that may not know of that leader or write yet.
  void provoke_stale_reads(const Names& stale, const std::string& leader);
  void switch_load(bool on);
  // Such a script pauses the load during planned outages, or most of its operations would fail.
  bool is_mostly_idle() const { return profile_.theme != nullptr || profile_.is_storm; }

  const Profile& profile_;
  const Capabilities capabilities_;
  const Target& target_ = capabilities_.target;
  nemesis::Draw& random_;

  // No two names in these three lists stand for the same node.
  Names voters_, learners_, removed_;
  std::string leader_;   // one of the voters; during an episode, only presumably the leader
  std::string suspect_;  // the node that was disturbed last, perhaps by a name that the lists no longer use
  std::vector<Absence> absences_;
  std::vector<Heal> degradations_;
  milliseconds lag_{0};                         // the longest delay among the degradations
  std::vector<script::ChangeMember> attempts_;  // whose outcome is indeterminate
  bool has_new_member_ = false;                 // whose address some nodes may not know yet
  std::vector<script::Receive> in_flight_;
  bool load_is_on_ = true;
  std::int64_t last_value_ = 0;
  std::uint64_t pending_bytes_ = profile_.scale.pending_bytes;  // 0 once they were sent
  std::uint64_t large_bytes_ = 0;                               // written so far
};

}  // namespace ordeal::harness::generate
