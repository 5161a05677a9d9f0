#include "checker/transactions/judge_transactions.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "checker/transactions/oddities.h"
#include "checker/transactions/possible_orders.h"
#include "checker/transactions/serial_order.h"
#include "checker/transactions/serial_walk.h"
#include "checker/transactions/visibility.h"
#include "checker/transactions/weaker_walk.h"

namespace ordeal::checker {
namespace {

using Entry = TransactionLog::Entry;

// For each question, the model that is broken if no order answers it.
struct Level {
  TransactionOrderQuestion question;
  Anomaly anomaly;
  Consistency model;
};
constexpr Level levels[] = {
    {{true, PromisedOrder::none}, Anomaly::no_snapshot_order, Consistency::snapshot_isolation},
    {{false, PromisedOrder::none}, Anomaly::no_serial_order, Consistency::serializable},
    {{true, PromisedOrder::session},
     Anomaly::no_snapshot_order_process,
     Consistency::strong_session_snapshot_isolation},
    {{false, PromisedOrder::session}, Anomaly::no_serial_order_process, Consistency::strong_session_serializable},
    {{true, PromisedOrder::real_time}, Anomaly::no_snapshot_order_realtime, Consistency::strong_snapshot_isolation},
    {{false, PromisedOrder::real_time}, Anomaly::no_serial_order_realtime, Consistency::strict_serializable},
};

// Weaker ones come first. Each holds if `stronger` does.
struct WeakLevel {
  VisibilityQuestion question;
  Anomaly anomaly;
  Consistency model, stronger;
};
constexpr WeakLevel weak_levels[] = {
    {{false, false}, Anomaly::fractured_read, Consistency::read_atomic, Consistency::snapshot_isolation},
    {{true, false}, Anomaly::causality_violation, Consistency::causal, Consistency::snapshot_isolation},
    {{false, true},
     Anomaly::fractured_read_process,
     Consistency::strong_session_read_atomic,
     Consistency::strong_session_snapshot_isolation},
    {{true, true},
     Anomaly::causality_violation_process,
     Consistency::strong_session_causal,
     Consistency::strong_session_snapshot_isolation},
};

class TransactionJudge {
 public:
  TransactionJudge(const TransactionLog& log, const Versions& versions, const TransactionOptions& options)
      : log_(log), versions_(versions), options_(options) {}

  TransactionJudgement judge() {
    judgement_.oddities = oddities(log_, versions_);
    for (const Oddity& oddity : judgement_.oddities) add(oddity.anomaly);
    bool has_registers = false;
    for (ObjectId id = 0; id < log_.objects(); ++id) {
      has_registers =
          has_registers || log_.is_register(id) || (versions_.objects()[id].ordered == 1 && !log_.is_list(id));
    }
    count_versions();
    has_registers ? judge_registers() : judge_lists();
    judge_visibility();
    return std::move(judgement_);
  }

 private:
  void add(Anomaly anomaly) {
    if (judgement_.anomalies.test(static_cast<std::size_t>(anomaly))) return;
    judgement_.anomalies.set(static_cast<std::size_t>(anomaly));
    judgement_.broken |= broken_by(anomaly);
  }
  void add(Cycle cycle) {
    add(cycle.anomaly);
    judgement_.cycles.push_back(std::move(cycle));
  }
  bool is_broken(Consistency model) const { return judgement_.broken.test(static_cast<std::size_t>(model)); }
  bool is_settled(Consistency model) const { return is_broken(model) || (stronger_than(model) & proven_).any(); }

  void count_versions() {
    for (ObjectId id = 0; id < log_.objects(); ++id) {
      judgement_.versions += versions_.objects()[id].count - 1;
      judgement_.versions_in_order += versions_.objects()[id].ordered - 1;
    }
  }

  void judge_lists() {
    const Dependencies dependencies(log_, versions_, RegisterOrder());
    if (serial_order(log_, dependencies, false).exists) return;
    for (Cycle& cycle : find_cycles(log_, dependencies)) add(std::move(cycle));
    const std::vector<TransactionId> doubtful = with_unread_appends_to_one_list(tangles(log_, dependencies));
    if (!doubtful.empty()) prove_weaker_promises();
    for (const PromisedOrder order : {PromisedOrder::none, PromisedOrder::session, PromisedOrder::real_time}) {
      ask_for_orders(dependencies, doubtful, order, true);
    }
  }

  // Appends that nobody read can stand in any order, except that snapshots forbid their transactions to overlap. That
  // can only close a cycle if two transactions of the same tangle appended to the same list. Returns all members of
  // such tangles.
  std::vector<TransactionId> with_unread_appends_to_one_list(const std::vector<std::uint32_t>& tangle) const {
    std::set<std::uint32_t> doubtful;
    for (const Versions::Object& object : versions_.objects()) {
      std::map<std::uint32_t, TransactionId> appended;  // by tangle
      for (Version version = object.first + object.ordered; version < object.end(); ++version) {
        const TransactionId writer = versions_.writer(version);
        if (writer == nobody || tangle[writer] == 0) continue;
        if (appended.try_emplace(tangle[writer], writer).first->second != writer) doubtful.insert(tangle[writer]);
      }
    }
    std::vector<TransactionId> all;
    for (TransactionId id = 0; id < log_.size(); ++id) {
      if (doubtful.contains(tangle[id])) all.push_back(id);
    }
    return all;
  }

  void judge_registers() {
    // A database that promises real time promises it for each register as well.
    OrderSources in_time = options_.claims;
    in_time.linearizable_keys = in_time.are_promised = true;
    const bool is_serial = arrives_serially(log_, versions_, in_time);
    // An order in real time contradicts no claim about sessions or real time.
    if (is_serial && judgement_.oddities.empty() && options_.claims.given.empty()) return;
    const RegisterOrder order(log_, versions_, options_.claims);
    for (const RegisterOrder::Contradiction& one : order.contradictions()) {
      add(Anomaly::cyclic_versions);
      judgement_.oddities.push_back({.anomaly = Anomaly::cyclic_versions,
                                     .object = one.object,
                                     .transactions = concerned_with(one),
                                     .expected = {versions_.value(one.one)},
                                     .read = {versions_.value(one.other)}});
    }
    if (is_serial) return;
    const Dependencies in_real_time(log_, versions_, RegisterOrder(log_, versions_, in_time));
    const Dependencies dependencies(log_, versions_, order);
    for (Cycle& cycle : find_cycles(log_, dependencies)) add(std::move(cycle));
    add_write_cycles(order);
    // First uses only the times of the writes, since they give the simpler reasons if they are enough.
    in_time.by_writes_only = true;
    add_cycles_in_time(Dependencies(log_, versions_, RegisterOrder(log_, versions_, in_time)));
    add_cycles_in_time(in_real_time);
    if (every_order_is_known()) return;  // then the cycles have said it all
    prove_weaker_promises();
    ask_for_orders(dependencies, observed(), PromisedOrder::none, false);
    ask_for_orders(dependencies, observed(), PromisedOrder::session, false);
    ask_for_orders(in_real_time, observed(), PromisedOrder::real_time, false);
  }

  // A cycle with wr edges may also be one of ww edges alone, which even read-uncommitted forbids.
  void add_write_cycles(const RegisterOrder& order) {
    const auto found = [&](Anomaly anomaly) { return judgement_.anomalies.test(static_cast<std::size_t>(anomaly)); };
    if (!found(Anomaly::g1c) && !found(Anomaly::g1c_process) && !found(Anomaly::g1c_realtime)) return;
    for (Cycle& cycle : find_cycles(log_, Dependencies(log_, versions_, order, Overwrites::all))) {
      const Anomaly anomaly = cycle.anomaly;
      const bool is_g0 = anomaly == Anomaly::g0 || anomaly == Anomaly::g0_process || anomaly == Anomaly::g0_realtime;
      if (is_g0 && !found(anomaly)) add(std::move(cycle));
    }
  }

  // Who wrote the two versions, and who read each of them last.
  std::vector<TransactionId> concerned_with(const RegisterOrder::Contradiction& contradiction) const {
    std::vector<TransactionId> concerned;
    for (const Version version : {contradiction.one, contradiction.other}) {
      concerned.push_back(versions_.writer(version));
      if (!versions_.readers(version).empty()) concerned.push_back(versions_.readers(version).back());
    }
    return concerned;
  }

  // Whether each register was written at most once, so that its value came after the initial one.
  bool every_order_is_known() const {
    return std::ranges::all_of(versions_.objects(),
                               [](const Versions::Object& object) { return object.count - object.ordered <= 1; });
  }

  // Adds cycles from dependencies that hold only if the database respects real time.
  void add_cycles_in_time(const Dependencies& dependencies) {
    if (is_broken(Consistency::strong_snapshot_isolation) && is_broken(Consistency::strict_serializable)) return;
    for (Cycle& cycle : find_cycles(log_, dependencies)) {
      const auto place = static_cast<std::size_t>(cycle.anomaly);
      const std::size_t kind = place % 5, g_single = static_cast<std::size_t>(Anomaly::g_single);
      // Without snapshots a read may return old values. Then an order of versions that was derived from reads proves
      // nothing.
      cycle.anomaly = kind < g_single ? Anomaly::no_snapshot_order_realtime : static_cast<Anomaly>(10 + kind);
      if ((broken_by(cycle.anomaly) & ~judgement_.broken).any()) add(std::move(cycle));
    }
  }

  // Whether a transaction certainly took effect. One whose fate is unknown and that nobody saw can be left out.
  bool was_seen(TransactionId id) const {
    if (log_.outcome(id) == EventType::ok) return true;
    const auto entries = log_.entries(id);
    return log_.happened(id) && std::any_of(entries.begin(), entries.end(), [&](const Entry& entry) {
             if (entry.word == no_version || is_read(entry.kind)) return false;
             const auto version = static_cast<Version>(entry.word);
             const bool in_list =
                 entry.kind == Access::Kind::append && version <= versions_.objects()[entry.object].last_ordered();
             return in_list || !versions_.readers(version).empty();
           });
  }

  std::vector<TransactionId> observed() const {
    std::vector<TransactionId> seen;
    for (TransactionId id = 0; id < log_.size(); ++id) {
      if (was_seen(id)) seen.push_back(id);
    }
    return seen;
  }

  void judge_visibility() {
    std::optional<Dependencies> dependencies;
    for (const WeakLevel& level : weak_levels) {
      const ConsistencySet doubtful = judgement_.broken | judgement_.undecided;
      if (is_broken(level.model) || !doubtful.test(static_cast<std::size_t>(level.stronger))) continue;
      if (!dependencies) dependencies.emplace(log_, versions_, RegisterOrder(log_, versions_, options_.claims));
      Visibility found = visibility_of(log_, versions_, *dependencies, level.question);
      if (!found.is_decided) judgement_.undecided.set(static_cast<std::size_t>(level.model));
      if (!found.cycle) continue;
      found.cycle->anomaly = level.anomaly;
      add(std::move(*found.cycle));
    }
    judgement_.undecided &= ~judgement_.broken;
  }

  // Stronger ones come first, since they imply others.
  void prove_weaker_promises() {
    if (options_.without_search || !judgement_.oddities.empty()) return;
    for (std::size_t i = std::size(levels); i-- > 0;) {
      const Level& level = levels[i];
      if (level.model == Consistency::strict_serializable || is_settled(level.model)) continue;
      if (arrives_as_asked(log_, versions_, level.question, options_.claims))
        proven_.set(static_cast<std::size_t>(level.model));
    }
  }

  void ask_for_orders(const Dependencies& dependencies, std::vector<TransactionId> members, PromisedOrder order,
                      bool only_snapshots) {
    std::erase_if(members, [&](TransactionId id) { return !was_seen(id); });
    if (members.empty() || options_.without_search) return;
    const PossibleOrders orders(log_, versions_, dependencies);
    for (const Level& level : levels) {
      if (level.question.order != order || is_settled(level.model) || (only_snapshots && !level.question.snapshots))
        continue;
      const std::optional<bool> exists = orders.exists(members, level.question);
      if (!exists) judgement_.undecided.set(static_cast<std::size_t>(level.model));
      if (!exists || *exists) continue;
      add(level.anomaly);
      judgement_.impossible.push_back({.anomaly = level.anomaly, .transactions = orders.core(members, level.question)});
    }
  }

  const TransactionLog& log_;
  const Versions& versions_;
  const TransactionOptions& options_;
  TransactionJudgement judgement_;
  ConsistencySet proven_;  // by a walk
};

}  // namespace

JudgedTransactions judge_transactions(TransactionLog log, const TransactionOptions& options) {
  Versions versions(log);
  if (!options.starts_empty) versions.explain_unwritten(log, options.others_wrote_too);
  TransactionJudgement judgement = TransactionJudge(log, versions, options).judge();
  return {.log = std::move(log), .versions = std::move(versions), .judgement = std::move(judgement)};
}

}  // namespace ordeal::checker
