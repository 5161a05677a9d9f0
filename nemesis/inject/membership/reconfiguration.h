// Gives some nodes the roles that a step or a fault wants them to have. Every membership change goes through it.
//
// The idea: trust no response. It may be lost, it may come before the change commits, and a new leader may roll the
// change back. So each round reads the member list, and sends the one request that comes next (plan/members.h). A list
// counts as committed when a majority of its voters return it. For example, to replace n3:
//
//   the leader lists     n2 lists      the round
//   n1 n2 n3                           requests the removal of n3
//   n1 n2                n1 n2 n3      waits, because the cluster may still need the data of n3
//   n1 n2                n1 n2         adds n3, and starts it as a new server without data
//   n1 n2 n3 (learner)                 promotes n3, or waits for the cluster to do that
//   n1 n2 n3             n1 n2 n3      is the last
//
// The roster has no voters from before the first request until the last round, so no check relies on a wrong majority.
// The caller must hold the lock that guards the roster.

#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "nemesis/inject/control.h"
#include "nemesis/inject/injector.h"

namespace ordeal::nemesis {

class Reconfiguration {
 public:
  struct Goal {
    Nodes nodes{};    // all other nodes stay as they are
    Wanted wanted{};  // those of `nodes` that shall be members
    // For a fault: a removal must leave this many voters, of which a majority runs. A step does what it specifies.
    std::optional<int> min_voters{};
    std::optional<MemberChange::What> step{};  // what a step specifies
    bool retries = true;                       // false: one request is sent, and later rounds only observe
    std::chrono::milliseconds list_timeout{500}, request_timeout{1500}, election_timeout{5000};
    std::function<bool(const Node&)> may_restart{};  // a new server that has exited; empty: never
  };
  struct Progress {
    bool done = false;    // the goal is committed
    bool failed = false;  // the only request was not accepted
    int added = 0, promoted = 0, removed = 0;
    bool deposed_leader = false;
    std::string said{};               // the last response, or the last obstacle
    Members members{};                // as they were last listed
    std::optional<Reply> unheeded{};  // the response to the last request, while the list does not show that change
    bool changed() const { return added + promoted + removed > 0; }
  };

  // `injector` pauses a leader that cannot be deposed in another way.
  Reconfiguration(Cluster& cluster, Control& control, Injector& injector, Goal goal)
      : cluster_(cluster), control_(control), injector_(injector), goal_(std::move(goal)) {}

  // One round, with requests to `asked`. Releases `lock`, if there is one, whenever it waits for the target.
  void advance(const std::optional<Node>& asked, std::unique_lock<std::mutex>* lock = nullptr);
  void remove_concurrently(const Nodes& nodes, const Node& leader);

  const Progress& progress() const { return progress_; }
  MembershipView view() const;  // of the last round

 private:
  using Time = Roster::Time;
  using What = MemberChange::What;

  template <typename Wait>
  auto unlocked(const Wait& wait) const;

  bool read_members(const Node& asked);
  bool majority_agrees();
  void close_requests();
  void count(What what);
  bool confirm();
  bool is_obsolete(const Member& member) const;
  bool has_stalled(const Node& node) const;
  std::optional<MemberChange> next() const;
  void finish();

  void add(const Member& member);
  void join(const Member& member);
  void promote(const Member& member);
  void remove(const Member& member);
  void start_server(const Node& node);
  void restart_if_exited(const Node& node);
  void depose_leader();
  bool send(What what, const Members& members);
  void set_voters(const Nodes& voters);

  Cluster& cluster_;
  Control& control_;
  Injector& injector_;
  Roster& roster_ = control_.roster;
  const ChangeRules rules_ = control_.rules();
  const Goal goal_;
  Progress progress_;
  Node asked_;
  std::optional<MemberChange> last_change_;
  std::uint64_t listed_at_revision_ = 0;
  std::unique_lock<std::mutex>* lock_ = nullptr;
  std::optional<Time> depose_at_;
  Time next_restart_{};
};

}  // namespace ordeal::nemesis
