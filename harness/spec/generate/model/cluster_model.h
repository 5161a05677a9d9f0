// The cluster as a strategy (../episodes) sees it while it generates a script. Each function appends steps and tracks
// their effect (who leads, who votes, who is absent), so that a correct cluster reaches every state that a step
// requires. The model does not know which strategy calls it. Pure; one thread.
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
#include "harness/spec/target/capabilities.h"
#include "nemesis/plan/draw.h"
#include "nemesis/plan/voting_group.h"

namespace ordeal::harness::generate {

using std::chrono::milliseconds;
using Change = script::ChangeMember::Kind;
enum class Op : std::uint8_t { read, write };
inline constexpr std::uint64_t large_transfer = 100'000;  // bytes; it takes many packets

// Nodes that may be down or unreachable, and the step that brings them back.
struct Absence {
  Names nodes;
  Heal fault;
  Activity recovery = Activity::catch_up;  // what healing starts
  std::uint64_t missed_bytes = 0;
};

inline bool contains(const Names& names, const std::string& name) {
  return std::ranges::count(names, name) > 0;
}
Names without(Names names, const Names& unwanted);
Names joined(Names names, const Names& more);                         // adds no name twice
std::pair<Names, Names> split(const Names& names, std::size_t size);  // the first part has this size

class ClusterModel : public Builder {
 public:
  // The target and `draw` must outlive it.
  ClusterModel(Profile chosen, const Capabilities& allowed, nemesis::Draw& draw);

  // The parts of a script, in this order (cluster_model.cc)

  // A script with many planned outages starts without the load, or most of its operations would fail.
  void start(bool with_load);
  void repeat(const std::function<void(bool is_first)>& episode);  // as often as the profile specifies
  void conclude(bool every_voter_leads = true);
  script::Script take_script(std::string_view strategy, std::string_view row, std::uint64_t seed);

  // Faults (faults.cc)

  Absence fail(const Names& nodes, Failure failure);  // in one step
  Heal reset_connections(const Names& nodes);
  void take_out(const Names& nodes);  // with a failure that certainly stops replication
  Heal crash(const Names& nodes);
  void restart(const Names& nodes) { heal(crash(nodes)); }
  void degrade(const std::string& subject);
  void maybe_change_clocks(const Names& nodes);
  void fail_other_role();
  void maybe_lose_node();  // no episode can follow
  void heal_everything();
  Heal some_action(const std::string& node);
  void start_action(const std::string& node);
  bool chooses_corruption();  // false if the target or the profile rules it out
  void corrupt_bare_majority();

  // Oracles (oracles.cc)

  void verify(bool is_brief = false);  // heals everything; a brief one usually ends when all nodes have caught up
  void require_catch_up();
  void require_every_voter_leads();
  void move_leadership(const std::string& successor);
  void replace_leader(std::optional<milliseconds> within = {});

  // Membership changes (membership.cc)

  void maybe_change_members_during_absence();
  void add_server(bool may_reuse_address);
  std::string next_spare() const;  // the first node that has never been a member
  void become(const Names& new_voters,
              const Names& lost);  // after a restore or a forced recovery, which ends all faults
  void attempt(Change kind, const std::string& node, const std::string& at, milliseconds timeout = milliseconds(100));
  void attempt_removals(const std::string& at, const Names& candidates);
  void complete(Change kind, const std::string& node, std::optional<Duration> within = {});

  // Nodes and waits (cluster_model.cc)

  Names random_subset(const Names& names);
  Names shuffled(Names names);
  bool one_in(std::uint64_t n) { return random.below(n) == 0; }
  std::uint64_t up_to(std::uint64_t max) { return log_uniform(random, 1, max); }

  std::size_t majority() const { return nemesis::VotingGroup(voters).majority(); }
  std::size_t largest_minority() const { return nemesis::VotingGroup(voters).tolerated_failures(); }
  Names members() const { return joined(voters, learners); }
  Names absent() const;
  Names present() const { return without(voters, absent()); }
  Names followers() const { return without(present(), {leader}); }
  Names with_non_voters(const Names& nodes) const { return joined(joined(nodes, removed), learners); }
  std::string pick(const Names& nodes);  // prefers the suspect; the leader if there is no choice

  milliseconds timeouts(int percent) const {
    return std::max(profile.election_timeout * percent / 100, milliseconds(1));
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
  void commit();  // a write that must succeed, because a majority is healthy
  script::Bulk batch(bool is_large);
  bool may_write_large() const { return large_bytes_ < 3 * profile.scale.batch_bytes; }
  script::Bulk doomed_batch();                                 // all at once, for a leader that is cut off
  void force(script::Bulk& bulk, const char* activity) const;  // if its volume is known
  void fill_state();
  std::uint64_t write_batch(std::uint64_t min_entries = 1);  // returns its size in bytes
  void read_in_all_modes(const std::string& at);
  // Writes at `writer`, and then reads the same key at nodes that may not know of that leader or write yet.
  void provoke_stale_reads(const Names& stale, const std::string& writer);
  void switch_load(bool on);

  const Profile profile;
  const Capabilities capabilities;
  const Target& target = capabilities.target;
  nemesis::Draw& random;

  // No two names in these three lists stand for the same node.
  Names voters, learners, removed;
  std::string leader;   // one of the voters; during an episode, only presumably the leader
  std::string suspect;  // the node that was disturbed last, perhaps by a name that the lists no longer use
  std::vector<Absence> absences;
  std::vector<Heal> degradations;
  milliseconds lag{0};                         // the longest delay among the degradations
  std::vector<script::ChangeMember> attempts;  // whose outcome is indeterminate
  bool has_new_member = false;                 // whose address some nodes may not know yet
  bool load_is_on = true;

 private:
  script::Links links_around(const std::string& subject);
  Names choose_majority();
  void require_leadership();
  void require_restart_changes_nothing();
  void settle_attempts();
  void settle_membership();
  Names doubtful() const;
  void receive_oldest(std::size_t requests);
  enum class Obstacle : std::uint8_t { none, bridge, restart };
  void require_majority_serves(Obstacle obstacle = Obstacle::none);

  std::vector<script::Receive> in_flight_;
  std::int64_t last_value_ = 0;
  std::uint64_t pending_bytes_ = profile.scale.pending_bytes;  // 0 once they were sent
  std::uint64_t large_bytes_ = 0;                              // written so far
};

}  // namespace ordeal::harness::generate
