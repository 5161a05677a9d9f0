// What databases promise about transactions, by name, and which anomaly breaks which promise.  Plain values; any
// thread.
//
// Names and order are those of Elle and https://jepsen.io/consistency, which people know:
//
//   read-uncommitted < read-committed < read-atomic < causal < snapshot-isolation < serializable < strict-serializable
//
// "strong-session-" adds that each session sees its own past, "strong-" that everybody sees whatever has returned. What
// breaks a model also breaks every stronger one. Read atomic and causal with sessions are names that Elle lacks.

#pragma once

#include <bitset>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace ordeal::checker {

enum class Consistency : std::uint8_t {
  read_uncommitted,
  read_committed,
  monotonic_view,
  monotonic_snapshot_read,
  monotonic_atomic_view,
  read_atomic,
  update_atomic,
  causal,
  prefix,
  parallel_snapshot_isolation,
  cursor_stability,
  consistent_view,
  forward_consistent_view,
  repeatable_read,
  snapshot_isolation,
  serializable,
  strong_session_read_uncommitted,
  strong_session_read_committed,
  strong_session_read_atomic,
  strong_session_causal,
  strong_session_snapshot_isolation,
  strong_session_serializable,
  strong_read_uncommitted,
  strong_read_committed,
  strong_snapshot_isolation,
  strict_serializable,
};
inline constexpr std::size_t consistency_models = 26;
using ConsistencySet = std::bitset<consistency_models>;

std::string_view to_string(Consistency model);  // "snapshot-isolation"
// Also accepts Elle's other names, such as "PL-SI".
std::optional<Consistency> consistency_named(std::string_view name);
std::vector<std::string_view> consistency_names();  // weaker ones first

// The five kinds of cycles, the worst first; each plain, with an edge of process order, and with one of real time.
enum class Anomaly : std::uint8_t {
  g0,
  g1c,
  g_single,
  g_nonadjacent,
  g2_item,
  g0_process,
  g1c_process,
  g_single_process,
  g_nonadjacent_process,
  g2_item_process,
  g0_realtime,
  g1c_realtime,
  g_single_realtime,
  g_nonadjacent_realtime,
  g2_item_realtime,
  garbage_read,        // somebody read a value that nobody wrote
  duplicate_elements,  // an element occurs twice in one list
  cyclic_versions,     // the values of a register cannot be put into one order
  incompatible_order,  // two lists were read of an object, and neither is a prefix of the other
  g1a,                 // aborted read: of what a failed transaction wrote
  dirty_update,        // an acknowledged append follows one of a failed transaction
  g1b,                 // intermediate read: of a value that its own writer replaced
  future_read,         // a transaction read what it appended only later
  reordered_appends,   // a list holds the appends of one transaction in another order, or only the later one
  internal,            // a transaction does not see its own earlier writes
  lost_update,         // two transactions read the same version, and both replaced it
  // A transaction missed a write of one that it had read from, or that it had seen by way of others; with sessions.
  fractured_read,
  causality_violation,
  fractured_read_process,
  causality_violation_process,
  // There is no single cycle to show, but every order of the writes leads to one.
  no_snapshot_order,
  no_serial_order,
  no_snapshot_order_process,
  no_serial_order_process,
  no_snapshot_order_realtime,
  no_serial_order_realtime,
};
inline constexpr std::size_t anomalies = 36;
using AnomalySet = std::bitset<anomalies>;

std::string_view to_string(Anomaly anomaly);  // "G-single-item-realtime"
std::string_view in_words(Anomaly anomaly);   // "read skew: ..."

ConsistencySet broken_by(Anomaly anomaly);        // including all stronger models
ConsistencySet stronger_than(Consistency model);  // including the model itself

// Those of `models` that no other one implies.
std::vector<Consistency> strongest_of(const ConsistencySet& models);

// Which order `model` promises between transactions: none, that within each session, or real time.
enum class PromisedOrder : std::uint8_t { none, session, real_time };
PromisedOrder promised_order(Consistency model);

}  // namespace ordeal::checker
