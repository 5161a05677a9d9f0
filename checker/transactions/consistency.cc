#include "checker/transactions/consistency.h"

#include <array>
#include <iterator>

namespace ordeal::checker {
namespace {

using C = Consistency;

struct ModelRow {
  C model;
  std::string_view name, adya;  // Adya's name, or another one that Elle accepts; empty: none
  std::vector<C> implies;       // only the models that it implies directly
};

const std::vector<ModelRow>& models() {
  static const std::vector<ModelRow> rows = {
      {C::read_uncommitted, "read-uncommitted", "PL-1", {}},
      {C::read_committed, "read-committed", "PL-2", {C::read_uncommitted}},
      {C::monotonic_view, "monotonic-view", "PL-2L", {C::read_committed}},
      {C::monotonic_snapshot_read, "monotonic-snapshot-read", "PL-MSR", {C::read_committed}},
      {C::monotonic_atomic_view, "monotonic-atomic-view", "", {C::read_committed}},
      {C::read_atomic, "read-atomic", "", {C::monotonic_atomic_view}},
      {C::update_atomic, "update-atomic", "", {C::read_atomic}},
      {C::causal, "causal", "causal-cerone", {C::read_atomic}},
      {C::prefix, "prefix", "", {C::causal}},
      {C::parallel_snapshot_isolation, "parallel-snapshot-isolation", "", {C::causal, C::update_atomic}},
      {C::cursor_stability, "cursor-stability", "PL-CS", {C::read_committed}},
      {C::consistent_view, "consistent-view", "PL-2+", {C::cursor_stability, C::monotonic_view}},
      {C::forward_consistent_view, "forward-consistent-view", "PL-FCV", {C::consistent_view}},
      {C::repeatable_read, "repeatable-read", "PL-2.99", {C::cursor_stability, C::monotonic_atomic_view}},
      {C::snapshot_isolation,
       "snapshot-isolation",
       "PL-SI",
       {C::forward_consistent_view, C::monotonic_snapshot_read, C::parallel_snapshot_isolation, C::prefix}},
      {C::serializable, "serializable", "PL-3", {C::repeatable_read, C::snapshot_isolation}},
      {C::strong_session_read_uncommitted,
       "strong-session-read-uncommitted",
       "strong-session-PL-1",
       {C::read_uncommitted}},
      {C::strong_session_read_committed,
       "strong-session-read-committed",
       "strong-session-PL-2",
       {C::read_committed, C::strong_session_read_uncommitted}},
      {C::strong_session_read_atomic,
       "strong-session-read-atomic",
       "",
       {C::read_atomic, C::strong_session_read_committed}},
      {C::strong_session_causal, "strong-session-causal", "", {C::causal, C::strong_session_read_atomic}},
      {C::strong_session_snapshot_isolation,
       "strong-session-snapshot-isolation",
       "",
       {C::snapshot_isolation, C::strong_session_causal}},
      {C::strong_session_serializable,
       "strong-session-serializable",
       "",
       {C::serializable, C::strong_session_snapshot_isolation}},
      {C::strong_read_uncommitted, "strong-read-uncommitted", "strong-PL-1", {C::strong_session_read_uncommitted}},
      {C::strong_read_committed,
       "strong-read-committed",
       "strong-PL-2",
       {C::strong_session_read_committed, C::strong_read_uncommitted}},
      {C::strong_snapshot_isolation,
       "strong-snapshot-isolation",
       "",
       {C::strong_session_snapshot_isolation, C::strong_read_committed}},
      {C::strict_serializable,
       "strict-serializable",
       "strong-serializable",
       {C::strong_session_serializable, C::strong_snapshot_isolation}},
  };
  return rows;
}

struct AnomalyRow {
  Anomaly anomaly;
  std::string_view name, words;
  std::vector<C> breaks;  // only the weakest models that it breaks
};

const std::vector<AnomalyRow>& rows_of_anomalies() {
  using A = Anomaly;
  static constexpr std::string_view g0 = "write cycle: transactions overwrote each other's writes",
                                    g1c = "circular information flow: transactions depend on each other's writes",
                                    g_single =
                                        "read skew: a transaction missed a write of a transaction that must precede it",
                                    g_nonadjacent = "long fork: transactions observed writes in incompatible orders",
                                    g2 = "write skew: transactions missed each other's writes",
                                    impossible = "no order of the writes explains the reads";
  static const std::vector<AnomalyRow> rows = {
      {A::g0, "G0", g0, {C::read_uncommitted}},
      {A::g1c, "G1c", g1c, {C::read_committed}},
      {A::g_single, "G-single-item", g_single, {C::consistent_view, C::repeatable_read}},
      {A::g_nonadjacent, "G-nonadjacent-item", g_nonadjacent, {C::repeatable_read, C::snapshot_isolation}},
      {A::g2_item, "G2-item", g2, {C::repeatable_read}},
      {A::g0_process, "G0-process", g0, {C::strong_session_read_uncommitted}},
      {A::g1c_process, "G1c-process", g1c, {C::strong_session_read_committed}},
      {A::g_single_process, "G-single-item-process", g_single, {C::strong_session_snapshot_isolation}},
      {A::g_nonadjacent_process, "G-nonadjacent-item-process", g_nonadjacent, {C::strong_session_snapshot_isolation}},
      {A::g2_item_process, "G2-item-process", g2, {C::strong_session_serializable}},
      {A::g0_realtime, "G0-realtime", g0, {C::strong_read_uncommitted}},
      {A::g1c_realtime, "G1c-realtime", g1c, {C::strong_read_committed}},
      {A::g_single_realtime, "G-single-item-realtime", g_single, {C::strong_snapshot_isolation}},
      {A::g_nonadjacent_realtime, "G-nonadjacent-item-realtime", g_nonadjacent, {C::strong_snapshot_isolation}},
      {A::g2_item_realtime, "G2-item-realtime", g2, {C::strict_serializable}},
      {A::garbage_read, "garbage-read", "a read returned a value that no transaction wrote", {C::read_uncommitted}},
      {A::duplicate_elements, "duplicate-elements", "a list contained an element twice", {C::read_uncommitted}},
      {A::cyclic_versions, "cyclic-versions", "the version order of a register has a cycle", {C::read_uncommitted}},
      {A::incompatible_order,
       "incompatible-order",
       "two reads of a list disagree on the order of its elements",
       {C::read_committed}},
      {A::g1a, "G1a", "aborted read: a transaction read a write of a failed transaction", {C::read_committed}},
      {A::dirty_update, "dirty-update", "a transaction built on a write of a failed transaction", {C::read_committed}},
      {A::g1b,
       "G1b",
       "intermediate read: a transaction read a non-final write of another transaction",
       {C::read_committed}},
      {A::future_read, "future-read", "a transaction read a value that it wrote only later", {C::read_committed}},
      {A::reordered_appends,
       "reordered-appends",
       "a list contains the appends of one transaction out of order",
       {C::read_committed}},
      {A::internal,
       "internal",
       "a read contradicts an earlier read or write of the same transaction",
       {C::read_atomic}},
      {A::lost_update,
       "lost-update",
       "two transactions read and then updated the same version",
       {C::cursor_stability, C::update_atomic}},
      {A::fractured_read,
       "fractured-read",
       "a transaction observed only some writes of another transaction",
       {C::read_atomic}},
      {A::causality_violation,
       "causality-violation",
       "a transaction observed an effect but not its cause",
       {C::causal}},
      {A::fractured_read_process,
       "fractured-read-process",
       "a transaction missed a write of its own session, or of a transaction that it read from",
       {C::strong_session_read_atomic}},
      {A::causality_violation_process,
       "causality-violation-process",
       "a transaction missed a write that causally precedes it through a session",
       {C::strong_session_causal}},
      {A::no_snapshot_order, "no-snapshot-order", impossible, {C::repeatable_read, C::snapshot_isolation}},
      {A::no_serial_order, "no-serial-order", impossible, {C::repeatable_read}},
      {A::no_snapshot_order_process, "no-snapshot-order-process", impossible, {C::strong_session_snapshot_isolation}},
      {A::no_serial_order_process, "no-serial-order-process", impossible, {C::strong_session_serializable}},
      {A::no_snapshot_order_realtime, "no-snapshot-order-realtime", impossible, {C::strong_snapshot_isolation}},
      {A::no_serial_order_realtime, "no-serial-order-realtime", impossible, {C::strict_serializable}},
  };
  return rows;
}

constexpr std::size_t place(C model) {
  return static_cast<std::size_t>(model);
}

// For each model everything that it implies, including itself.
const std::array<ConsistencySet, consistency_models>& implied() {
  static const auto sets = [] {
    std::array<ConsistencySet, consistency_models> all;
    // A model implies only rows above it.
    for (const ModelRow& row : models()) {
      all[place(row.model)].set(place(row.model));
      for (const C weaker : row.implies) all[place(row.model)] |= all[place(weaker)];
    }
    return all;
  }();
  return sets;
}

const AnomalyRow& row_of(Anomaly anomaly) {
  return rows_of_anomalies()[static_cast<std::size_t>(anomaly)];
}

}  // namespace

std::string_view to_string(Consistency model) {
  return models()[place(model)].name;
}

std::optional<Consistency> consistency_named(std::string_view name) {
  for (const ModelRow& row : models()) {
    if (row.name == name || (!name.empty() && row.adya == name)) return row.model;
  }
  return std::nullopt;
}

std::vector<std::string_view> consistency_names() {
  std::vector<std::string_view> names;
  for (const ModelRow& row : models()) names.push_back(row.name);
  return names;
}

std::string_view to_string(Anomaly anomaly) {
  return row_of(anomaly).name;
}

std::string_view in_words(Anomaly anomaly) {
  return row_of(anomaly).words;
}

ConsistencySet stronger_than(Consistency model) {
  ConsistencySet stronger;
  for (std::size_t i = 0; i < consistency_models; ++i) stronger[i] = implied()[i].test(place(model));
  return stronger;
}

ConsistencySet broken_by(Anomaly anomaly) {
  ConsistencySet broken;
  for (const C weakest : row_of(anomaly).breaks) broken |= stronger_than(weakest);
  return broken;
}

std::vector<Consistency> strongest_of(const ConsistencySet& set) {
  std::vector<C> strongest;
  for (std::size_t i = 0; i < consistency_models; ++i) {
    if (!set.test(i)) continue;
    bool is_implied = false;
    for (std::size_t other = 0; other < consistency_models; ++other) {
      is_implied = is_implied || (other != i && set.test(other) && implied()[other].test(i));
    }
    if (!is_implied) strongest.push_back(static_cast<C>(i));
  }
  return strongest;
}

PromisedOrder promised_order(Consistency model) {
  if (model >= C::strong_read_uncommitted) return PromisedOrder::real_time;
  return model >= C::strong_session_read_uncommitted ? PromisedOrder::session : PromisedOrder::none;
}

}  // namespace ordeal::checker
