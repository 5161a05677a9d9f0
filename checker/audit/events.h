// The events that record what the harness has read and done besides the operations of its clients. They belong to the
// nemesis, so no check of operations sees them. Pure; any thread.
//
//   f "audit"   value {"purpose":"routine","local":true,"began_ns":51000,"replicas":[{"node":"n2","keys":[["x",7]]}]}
//   f "probe"   value {"f":"write","key":"audit-3","value":9,"type":"ok","began_ns":48000}
//   f "backup", "restore", "recover" and "move" have the form of a fault, so that reports show them beside the faults

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checker/event.h"

namespace ordeal::checker {

struct KeyState {
  std::string key{};
  Value value{};
  std::int64_t created = 0, modified = 0, version = 0;  // 0: the key is absent, or the protocol has no such number
  bool operator==(const KeyState&) const = default;
};

// What one node returned.
struct Replica {
  std::string node{};
  std::vector<KeyState> keys{};  // in the order of the reads, up to the first that failed
  std::string error{};           // of that read
  std::int64_t revision = 0;     // of the store, at the first read; 0: unknown
  std::string members{};         // "n1, n2, n3 (learner)"; empty: not read
  bool leads = false;
  bool operator==(const Replica&) const = default;
};

struct Audit {
  enum class Purpose : std::uint8_t {
    routine,
    comparison,  // a step asked for it, and the reads must not be stale
    survivor,    // before a forced recovery
    rebuilt,     // all keys of a restored or recovered cluster, which are its state from now on
    new_cluster  // the other nodes and the members of that cluster
  };

  Purpose purpose = Purpose::routine;
  bool is_local = false;  // false: the reads are linearizable, and another node may have served them
  Process process = 0;    // names the reader in a witness
  std::chrono::nanoseconds began{0};
  // Since `quiet_since`, the harness has been waiting for the replicas, which may take `bound`. 0: it does not wait.
  std::chrono::nanoseconds quiet_since{0}, bound{0};
  std::string expected_members{};  // empty: the nodes must only agree
  std::vector<Replica> replicas{};
  bool operator==(const Audit&) const = default;
};

// A request of the harness that is no operation of a client.
struct Probe {
  Event call, completion;  // with the index of the event that records them
};

// The beginning or the end of something that an operator does.
struct OperatorAction {
  std::string kind{};  // "backup"
  std::int64_t id = 0;
  std::vector<std::string> nodes{};
  bool has_ended = false, has_succeeded = false;
  std::string note{};
  bool backup_has_changed = false;  // a restore has found that the backup was still being written after its end
  bool was_sole_voter = false, stopped_gracefully = false;  // of the survivor of a recovery
  bool operator==(const OperatorAction&) const = default;

  bool rebuilds_cluster() const { return kind == "restore" || kind == "recover"; }
};

Event to_event(const Audit& audit);
Event to_event(const Probe& probe);
Event to_event(const OperatorAction& action);

// nullopt: the event is of another kind.
std::optional<Audit> audit_of(const Event& event);
std::optional<Probe> probe_of(const Event& event);
std::optional<OperatorAction> operator_action_of(const Event& event);

}  // namespace ordeal::checker
