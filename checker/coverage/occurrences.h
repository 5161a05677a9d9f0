// Turns the events of a run's history into what happened in the cluster: elections, depositions, nodes that lag and
// catch up. Pure; one thread at a time.
//
//   event                                                 occurrence
//   n2 says that it leads in term 7, n1 led in term 6     elected, n2;  deposed, n1
//   n1 still claims to lead, and a client reads there     read_begun, n1, of_deposed
//   n3's log lacks what others had committed a second     answered, n3, caught_up
//   ago; at a later answer it has caught up
//
// An occurrence also carries the circumstances that the situations (situations.h) ask for. What the history does not
// reveal stays false; reported() says what it does reveal.

#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checker/availability/cluster_health.h"
#include "checker/event.h"
#include "checker/status/affected.h"
#include "checker/status/leader_claim.h"

namespace ordeal::checker {

enum class OccurrenceKind : std::uint8_t {
  elected,           // `node` leads from now on
  deposed,           // `node` runs, and led until now
  answered,          // `node` reported its status
  read_begun,        // by a client, at `node`
  write_unanswered,  // a client's write at `node` ended as info
  struck,            // a fault was injected
  members_changed,   // the set of voters changed
};

struct Occurrence {
  OccurrenceKind what;
  std::string node{};  // empty: it concerns no single node

  // Whether clients wrote within the last second, or wait for the answer to a write: at any node, and at `node`.
  bool written = false, written_here = false;

  // For read_begun: `node` still says that it leads, though another node was elected since.
  bool of_deposed = false;

  // For answered, compared with the node's previous answer:
  bool restarted_behind = false;  // the first answer after a restart, and other nodes were ahead
  bool caught_up = false;         // it had lagged by more than a second, and does so no longer
  bool by_snapshot = false;       // it now has entries that its log never contained
  bool lost_entries = false;      // its log ends earlier than before, though it was not restarted

  // For struck, considering all faults that are active now:
  bool leader_struck = false;      // the leader, or a link of it
  bool majority_left = true;       // a majority still runs and is connected
  bool anybody_left = true;        // some voter is struck by no fault
  std::size_t faults_at_once = 0;  // faults that are active and strike somebody
};

// What the history reveals about the nodes.
struct Reported {
  bool leaders = false;                       // which node leads
  bool commits = false;                       // how far each node has committed
  bool log_ends = false, log_begins = false;  // of each node
  bool operations = false;                    // what clients requested
};

class Occurrences {
 public:
  explicit Occurrences(const std::vector<std::string>& voters);
  Occurrences(const Occurrences&) = delete;
  Occurrences& operator=(const Occurrences&) = delete;

  // Must be called in the order of the history. Returns what the event shows; valid until the next call.
  const std::vector<Occurrence>& observe(const Event& event);

  const Reported& reported() const { return reported_; }

 private:
  struct Log {
    std::optional<std::int64_t> begin, end;  // the log holds the entries after `begin`, up to `end`
    std::int64_t life = 0, server = 0;
  };
  struct Node {
    std::string name;
    bool leads = false;      // it says so
    bool overtaken = false;  // it still says so, but another node was elected since
    std::int64_t term = 0;
    std::uint64_t open_writes = 0;
    std::optional<std::chrono::nanoseconds> last_write;  // when the last one was called
    std::optional<Log> log;
    bool behind = false, by_snapshot = false;
  };

  Node& node(const std::string& name);
  void client_event(const Event& event);
  void claimed(const LeaderClaim& claim, std::chrono::nanoseconds time);
  void elect(Node& node, const LeaderClaim& claim, std::chrono::nanoseconds time);
  void answered(const Event& event);
  std::int64_t reached_a_second_ago(std::chrono::nanoseconds time);
  void fault_changed(const Affected& fault, const Event& event);
  Occurrence& add(OccurrenceKind what, const Node* node, std::chrono::nanoseconds time);

  std::vector<Occurrence> occurrences_;  // what the last event showed
  Reported reported_;
  std::map<std::string, Node> nodes_;
  std::unordered_map<Process, Node*> open_writes_;
  std::optional<std::chrono::nanoseconds> last_write_;
  Node* leader_ = nullptr;  // the node that was elected last, whether it still runs or not
  ClusterHealth health_;
  std::set<std::string> voters_;
  std::map<std::int64_t, Affected> active_;
  // When each new highest index was first reported.
  std::deque<std::pair<std::chrono::nanoseconds, std::int64_t>> committed_;
};

}  // namespace ordeal::checker
