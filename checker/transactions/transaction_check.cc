#include "checker/transactions/transaction_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "checker/evidence.h"
#include "checker/phrases.h"
#include "checker/transactions/cycle_proof.h"
#include "checker/transactions/story.h"
#include "checker/transactions/transaction_events.h"

namespace ordeal::checker {
namespace {

// The order in which anomalies are explained: first those that a single transaction shows, then short cycles.
constexpr Anomaly by_clarity[] = {
    Anomaly::garbage_read,
    Anomaly::duplicate_elements,
    Anomaly::g1a,
    Anomaly::g1b,
    Anomaly::future_read,
    Anomaly::reordered_appends,
    Anomaly::internal,
    Anomaly::incompatible_order,
    Anomaly::dirty_update,
    Anomaly::cyclic_versions,
    Anomaly::g0,
    Anomaly::g1c,
    Anomaly::lost_update,
    Anomaly::g_single,
    Anomaly::fractured_read,
    Anomaly::causality_violation,
    Anomaly::g_nonadjacent,
    Anomaly::g2_item,
    Anomaly::g0_process,
    Anomaly::g1c_process,
    Anomaly::g_single_process,
    Anomaly::fractured_read_process,
    Anomaly::causality_violation_process,
    Anomaly::g_nonadjacent_process,
    Anomaly::g2_item_process,
    Anomaly::g0_realtime,
    Anomaly::g1c_realtime,
    Anomaly::g_single_realtime,
    Anomaly::g_nonadjacent_realtime,
    Anomaly::g2_item_realtime,
    Anomaly::no_snapshot_order,
    Anomaly::no_serial_order,
    Anomaly::no_snapshot_order_process,
    Anomaly::no_serial_order_process,
    Anomaly::no_snapshot_order_realtime,
    Anomaly::no_serial_order_realtime,
};

// One bug often shows as several of Adya's anomalies, so those with similar causes share a name.
const char* class_of(Anomaly anomaly) {
  using enum Anomaly;
  if (!broken_by(anomaly).test(static_cast<std::size_t>(Consistency::serializable))) return "missed write";
  if (anomaly == g1a || anomaly == dirty_update) return "aborted read";
  if (anomaly == g1b || anomaly == g1c || anomaly == g0) return "dirty access";
  if (anomaly == garbage_read || anomaly == future_read) return "unknown value";
  if (anomaly == duplicate_elements) return "applied twice";
  if (anomaly == incompatible_order || anomaly == cyclic_versions) return "conflicting orders";
  if (anomaly == internal || anomaly == reordered_appends) return "own writes";
  if (anomaly == lost_update) return "lost update";
  return anomaly == g2_item || anomaly == no_serial_order ? "write skew" : "read skew";
}

std::string joined(const std::vector<Consistency>& models) {
  std::vector<std::string_view> names;
  for (const Consistency model : models) names.push_back(to_string(model));
  return fmt::format("{}", fmt::join(names, ", "));
}

// The models of which every condition is checked, so that they hold if nothing was found to break them.
ConsistencySet decided() {
  ConsistencySet set;
  for (const Consistency model :
       {Consistency::read_uncommitted, Consistency::read_committed, Consistency::read_atomic, Consistency::causal,
        Consistency::strong_session_read_atomic, Consistency::strong_session_causal, Consistency::snapshot_isolation,
        Consistency::serializable, Consistency::strong_session_read_uncommitted,
        Consistency::strong_session_read_committed, Consistency::strong_session_snapshot_isolation,
        Consistency::strong_session_serializable, Consistency::strong_read_uncommitted,
        Consistency::strong_read_committed, Consistency::strong_snapshot_isolation, Consistency::strict_serializable}) {
    set.set(static_cast<std::size_t>(model));
  }
  return set;
}

// No anomaly of their own is looked for, so these are known to hold only if a stronger one does.
bool is_unchecked(Consistency model) {
  using enum Consistency;
  return model == monotonic_view || model == monotonic_snapshot_read || model == monotonic_atomic_view ||
         model == prefix || model == parallel_snapshot_isolation || model == forward_consistent_view;
}

}  // namespace

struct TransactionCheck::State {
  TransactionPromise promise;
  TransactionEvents events;
  std::string initially = "empty";
  std::size_t transactions = 0;
  std::optional<JudgedTransactions> judged;

  bool found(Anomaly anomaly) const { return judged->judgement.anomalies.test(static_cast<std::size_t>(anomaly)); }

  // The first anomaly that breaks `model`.
  std::optional<Anomaly> reason_against(Consistency model) const {
    for (const Anomaly anomaly : by_clarity) {
      if (found(anomaly) && broken_by(anomaly).test(static_cast<std::size_t>(model))) return anomaly;
    }
    return std::nullopt;
  }

  // The models that were left undecided, and all stronger ones.
  ConsistencySet undecided() const {
    ConsistencySet set;
    for (std::size_t i = 0; i < consistency_models; ++i) {
      if (judged->judgement.undecided.test(i)) set |= stronger_than(static_cast<Consistency>(i));
    }
    return set;
  }

  // The models that this history has the information to decide.
  ConsistencySet decidable() const {
    return promise.has_real_time ? decided() : decided() & ~stronger_than(Consistency::strong_read_uncommitted);
  }

  ConsistencySet holding() const { return decidable() & ~judged->judgement.broken & ~undecided(); }
  bool is_undecided(Consistency model) const { return undecided().test(static_cast<std::size_t>(model)); }

  std::string holds_in_words() const {
    const std::vector<Consistency> strongest = strongest_of(holding());
    return strongest.empty() ? "not even read-uncommitted holds"
                             : fmt::format("still satisfied: {}", joined(strongest));
  }

  // A cycle within a session is also one in real time; it is reported only once.
  bool is_told_already(Anomaly anomaly) const {
    // No order exists in sessions or real time; implied if none exists without these.
    const bool impossible = anomaly > Anomaly::no_serial_order;
    if (impossible && (found(Anomaly::no_snapshot_order) || found(Anomaly::no_serial_order))) return true;
    const auto place = static_cast<std::size_t>(anomaly);
    const bool in_session = anomaly >= Anomaly::g0_process && anomaly <= Anomaly::g2_item_process;
    return in_session && promised_order(promise.model) == PromisedOrder::real_time &&
           judged->judgement.anomalies.test(place + 5);
  }

  void add_details(Finding& finding, std::optional<Anomaly> main) const {
    const TransactionJudgement& judgement = judged->judgement;
    std::vector<std::string> others;
    for (const Anomaly anomaly : by_clarity) {
      if (!found(anomaly) || anomaly == main || is_told_already(anomaly)) continue;
      if (!promise.has_real_time && (broken_by(anomaly) & decidable()).none()) continue;
      others.push_back(fmt::format("{} ({})", to_string(anomaly), in_words(anomaly)));
    }
    if (!others.empty()) finding.details.push_back(fmt::format("Also found: {}", fmt::join(others, "; ")));
    if (judgement.versions > judgement.versions_in_order) {
      const char* const rest =
          is_undecided(promise.model)
              ? "too many transactions were concurrent to try every order of the rest. Use list appends instead, "
                "because reads of a list reveal the order"
              : "the order of the rest follows from the consistency model or was searched exhaustively";
      finding.details.push_back(fmt::format("Reads determine the order of {} of {}; {}", judgement.versions_in_order,
                                            quantity(judgement.versions, "written value"), rest));
    }
  }

  Finding judge(const History& history) const {
    Finding finding{.check = "transactions", .verdict = Verdict::valid};
    const std::string promised(to_string(promise.model));
    const std::string count =
        fmt::format("{} on {}", quantity(transactions, "transaction"), quantity(judged->log.objects(), "object"));
    const std::optional<Anomaly> against = reason_against(promise.model);
    if (against) {
      finding.verdict = Verdict::invalid;
      finding.summary =
          fmt::format("not {}: {} ({}); {}", promised, to_string(*against), in_words(*against), holds_in_words());
      finding.witness = witness_for(*against, history);
    } else if (is_undecided(promise.model)) {
      finding.verdict = Verdict::unknown;
      finding.summary = fmt::format("found no violation of {}, but also no order of the {} that proves it; {}",
                                    promised, count, holds_in_words());
    } else if (is_unchecked(promise.model) && (holding() & stronger_than(promise.model)).none()) {
      finding.verdict = Verdict::unknown;
      finding.summary =
          fmt::format("{} is not checked directly, and no stronger model holds; {}", promised, holds_in_words());
    } else {
      const std::vector<Consistency> strongest = strongest_of(holding());
      const bool is_strongest = std::find(strongest.begin(), strongest.end(), promise.model) != strongest.end();
      finding.summary = fmt::format("{}: {}", promised, count);
      const std::optional<Anomaly> stronger = reason_against(Consistency::strict_serializable);
      if (!is_strongest && !strongest.empty() && stronger) {
        finding.summary += fmt::format("; strongest satisfied: {}, because of {} ({})", joined(strongest),
                                       to_string(*stronger), in_words(*stronger));
      }
    }
    add_details(finding, against);
    return finding;
  }

  Witness witness_for(Anomaly anomaly, const History& history) const {
    const Story story = story_of(anomaly, *judged, events);
    std::vector<OperationPlace> places;
    for (const TransactionId id : story.transactions) {
      places.push_back({.call = judged->log.called(id), .completion = judged->log.returned(id)});
    }
    std::string who;
    for (std::size_t i = 0; i < places.size() && i < Story::most_named; ++i) {
      who += fmt::format("{}T{} is {}",
                         i == 0                   ? ""
                         : i + 1 == places.size() ? " and "
                                                  : ", ",
                         i + 1, named_with_events(history, places[i]));
    }
    // The history became impossible when the last of them returned.
    const auto returned = [](const OperationPlace& place) {
      return place.completion == OperationPlace::nowhere ? 0 : place.completion;
    };
    const auto last =
        std::max_element(places.begin(), places.end(),
                         [&](const OperationPlace& a, const OperationPlace& b) { return returned(a) < returned(b); });
    const OperationPlace culprit = last == places.end() ? OperationPlace() : *last;
    if (last != places.end()) places.erase(last);
    Witness witness = witness_of(history, std::nullopt, culprit, std::move(places),
                                 story.text + (who.empty() ? "" : " " + who + "."));
    for (const TransactionId id : story.transactions) witness.transactions.push_back(judged->log.called(id));
    if (history.empty() || story.cycle.empty()) return witness;
    std::vector<ShownStep> steps;
    bool recorded = true;
    for (const CycleStep& step : story.cycle) {
      recorded = recorded && judged->log.was_recorded(step.from);
      steps.push_back({.from = judged->log.called(step.from), .to = judged->log.called(step.to), .why = step.why});
    }
    if (!recorded) return witness;
    witness.cycle = story.reasons;
    witness.confirmed = !unproven(witness.operations, steps);
    return witness;
  }
};

TransactionCheck::TransactionCheck(TransactionPromise promise) : state_(std::make_unique<State>()) {
  state_->promise = std::move(promise);
  if (!state_->promise.options.starts_empty) state_->initially = "empty or as first read";
}
TransactionCheck::~TransactionCheck() = default;

void TransactionCheck::begin_with(const Value& initial) {
  state_->events.begin_with(initial);
  state_->initially = to_string(initial);
}

void TransactionCheck::observe(const Event& event) {
  state_->events.observe(event);
}

TransactionEvents* TransactionCheck::transactions() {
  return &state_->events;
}

// What breaks a promise now will still do so when more is known: an open transaction counts only for what others saw of
// it, and no return can take that back.
std::optional<std::string> TransactionCheck::look_back() {
  state_->transactions = state_->events.transactions();
  TransactionOptions options = state_->promise.options;
  options.without_search = true;
  state_->judged = judge_transactions(state_->events.so_far(), options);
  Finding finding = state_->judge({});
  state_->judged.reset();
  return finding.verdict == Verdict::invalid ? std::optional(std::move(finding.summary)) : std::nullopt;
}

Finding TransactionCheck::finding(const History& history) const {
  if (!state_->judged) {
    state_->transactions = state_->events.transactions();
    state_->judged = judge_transactions(state_->events.finish(), state_->promise.options);
  }
  return state_->judge(history);
}

NamedViolations TransactionCheck::anomalies() const {
  NamedViolations found;
  const Consistency promised = state_->promise.model;
  for (const Anomaly anomaly : by_clarity) {
    if (!state_->judged || !state_->found(anomaly) || !broken_by(anomaly).test(static_cast<std::size_t>(promised)))
      continue;
    add_if_new(found, {class_of(anomaly),
                       fmt::format("not {}: {} ({})", to_string(promised), to_string(anomaly), in_words(anomaly))});
  }
  return found;
}

std::size_t TransactionCheck::bytes() const {
  return state_->events.bytes();
}

std::optional<std::size_t> TransactionCheck::objects() const {
  return state_->events.objects();
}

std::string TransactionCheck::initially() const {
  return state_->initially;
}

}  // namespace ordeal::checker
