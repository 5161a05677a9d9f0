// The evidence that a run records for its obligations (verdict/obligations.h), as events of the history like those of
// run_events.h. Pure; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checker/event.h"

namespace ordeal::harness {

// f "intent": what the run sets out to do. A history without it has no "read-back" or "convergence" either.
struct RunIntent {
  std::vector<std::string> fault_kinds{};
  bool has_load = true;
  bool is_directed = false;   // as opposed to a search: every step matters
  bool checks_steps = false;  // this field and the next are those of the Policy
  std::uint64_t min_operations = 100;
  bool has_final_write = false;                   // earlier versions make none
  std::chrono::nanoseconds steps_down_within{0};  // 0: the target sets no limit, or the run's settings may void it
};

// f "recovery": whether one node served a read after healing.
struct NodeRecovery {
  std::string node;
  // Time from the call until the node served; nullopt: it did not within the bound.
  std::optional<std::chrono::nanoseconds> after;
  std::uint64_t attempts = 0;
  // The error of the last failed read that the bound did not cut short: "refused", "no_leader"; empty: there was none.
  std::string last_error;
  // Why the node need not serve: it refuses to run on damaged files, or only the leader serves, and it does. Empty: it
  // must serve.
  std::string excused{};
  bool ended = false;              // its program had ended, so it was not asked until the bound
  std::uint64_t last_failure = 0;  // the index of the event with `last_error`; 0: unknown
};

// f "read-back": the final reads. A key is what one operation reads, such as a register, a set, or all accounts.
struct ReadBack {
  std::uint64_t keys = 0;  // with an acknowledged write
  std::uint64_t read = 0, read_at_every_node = 0;
  std::uint64_t failed = 0;  // the remaining keys were not tried
  // The first failure that lasted for the whole recovery bound; empty: none did.
  std::string failure{};
  bool is_loss = false;                  // that read succeeded, but lacked an acknowledged write
  std::uint64_t streams_behind = 0;      // watches that could not be resumed
  std::vector<std::string> lost_keys{};  // some of those that lacked an acknowledged write
};

// f "convergence": whether one member caught up after healing.
struct MemberProgress {
  enum class State : std::uint8_t {
    converged,
    behind,
    unresponsive,
    unobservable  // the target offers no way to find out, or the node need not catch up
  };
  std::string node{};
  State state = State::unobservable;
  std::string detail{};          // what was compared, or the reason for another state
  bool has_other_value = false;  // it is behind by a local read, whatever its index
};

// f "final-write": whether each group accepted a write after its members were compared.
struct FinalWrites {
  std::uint64_t accepted = 0;
  std::string failure{};  // of the first group that did not; empty: none
  std::string excuse{};   // why the cluster need not serve; empty: it must
  std::vector<std::string> not_checked{};
  bool is_loss = false;  // the writes were acknowledged, but no read returned them
};

// f "drivers": what the test commands did under faults, and what they found afterwards. Earlier versions record none.
struct DriverEvidence {
  bool saw_packets = false;                                    // false: the next two are unknown
  std::chrono::nanoseconds first_traffic{0}, last_traffic{0};  // of their data to a node; zero: there was none
  std::chrono::nanoseconds quiet{0};                           // for which they have suspended the faults
  std::uint64_t setup_checks = 0;                              // SdkAssertions::checks before the first fault
  bool has_daemons = false;                                    // the setup has left processes running
  bool lost_leader = false;           // the probe found one before the faults, and none afterwards
  std::vector<std::string> absent{};  // the addresses of nodes that are gone, and the directories of corrupted ones
};

inline constexpr const char* unhealed_event = "unhealed";  // its field "what" names what healing could not undo

checker::Event to_event(const FinalWrites& writes);
checker::Event to_event(const DriverEvidence& drivers);
checker::Event to_event(const RunIntent& intent);
checker::Event to_event(const ReadBack& reads);
checker::Event to_event(const MemberProgress& member);

std::optional<FinalWrites> final_writes_of(const checker::Event& event);
std::optional<DriverEvidence> drivers_of(const checker::Event& event);
std::optional<RunIntent> intent_of(const checker::Event& event);
std::optional<ReadBack> read_back_of(const checker::Event& event);
std::optional<MemberProgress> member_progress_of(const checker::Event& event);

}  // namespace ordeal::harness
