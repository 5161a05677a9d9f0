#include "checker/transactions/transaction_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "checker/evidence.h"
#include "checker/transactions/cycle_proof.h"
#include "checker/transactions/reasons.h"
#include "checker/transactions/transaction_events.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t most_named = 12;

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
    Anomaly::g_nonadjacent,
    Anomaly::g2_item,
    Anomaly::g0_process,
    Anomaly::g1c_process,
    Anomaly::g_single_process,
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

std::string joined(const std::vector<Consistency>& models) {
  std::vector<std::string_view> names;
  for (const Consistency model : models) names.push_back(to_string(model));
  return fmt::format("{}", fmt::join(names, ", "));
}

// The models of which every condition is checked, so that they hold if nothing was found to break them.
ConsistencySet decided() {
  ConsistencySet set;
  for (const Consistency model :
       {Consistency::read_uncommitted, Consistency::read_committed, Consistency::snapshot_isolation,
        Consistency::serializable, Consistency::strong_session_read_uncommitted,
        Consistency::strong_session_read_committed, Consistency::strong_session_snapshot_isolation,
        Consistency::strong_session_serializable, Consistency::strong_read_uncommitted,
        Consistency::strong_read_committed, Consistency::strong_snapshot_isolation, Consistency::strict_serializable}) {
    set.set(static_cast<std::size_t>(model));
  }
  return set;
}

// The evidence for one anomaly: the transactions that take part, in their order, and a paragraph.
struct Story {
  std::vector<TransactionId> transactions;  // named T1, T2, ... in the paragraph
  std::string text;
  std::vector<CycleStep> cycle;
};

class Teller {
 public:
  Teller(const JudgedTransactions& judged, const TransactionEvents& events) : judged_(judged), events_(events) {}

  Story tell(Anomaly anomaly) {
    for (const Cycle& cycle : judged_.judgement.cycles) {
      if (cycle.anomaly == anomaly) return tell(cycle);
    }
    for (const Oddity& oddity : judged_.judgement.oddities) {
      if (oddity.anomaly == anomaly) return tell(oddity);
    }
    for (const Impossible& impossible : judged_.judgement.impossible) {
      if (impossible.anomaly == anomaly) return tell(impossible);
    }
    return {};
  }

 private:
  std::string name(TransactionId id) {
    if (id == nobody) return "somebody";
    if (!judged_.log.was_recorded(id)) return "a transaction that nobody recorded";
    const auto found = std::find(story_.transactions.begin(), story_.transactions.end(), id);
    const auto number = found - story_.transactions.begin();
    if (found == story_.transactions.end()) story_.transactions.push_back(id);
    return fmt::format("T{}", number + 1);
  }
  std::string object(ObjectId id) const { return events_.name(id); }

  Story tell(const Cycle& cycle) {
    const TransactionNames names{.transaction = [this](TransactionId id) { return name(id); },
                                 .object = [this](ObjectId id) { return object(id); },
                                 .value = [this](Atom value) { return events_.text(value); }};
    for (const CycleStep& step : cycle.steps) name(step.from);
    std::string reasons;
    for (const CycleStep& step : cycle.steps) {
      const std::string from = name(step.from), to = name(step.to);
      reasons += fmt::format("{} must come before {}, because {}. ", from, to, reason_for(judged_, step, names));
    }
    story_.text = reasons + "So none of them can have been the first.";
    story_.cycle = cycle.steps;
    return std::move(story_);
  }

  std::string list(const std::vector<Atom>& values) const {
    std::vector<std::string> texts;
    for (const Atom value : values) texts.push_back(events_.text(value));
    if (texts.size() > most_named) texts.erase(texts.begin() + 1, texts.end() - most_named + 1);
    return fmt::format("{}", fmt::join(texts, ", "));
  }

  Story tell(const Oddity& oddity) {
    const std::string where = object(oddity.object);
    std::vector<std::string> who;
    for (const TransactionId id : oddity.transactions) who.push_back(name(id));
    const std::string first = who.empty() ? "Somebody" : who[0], second = who.size() < 2 ? "somebody" : who[1];
    const std::string read = oddity.read.empty() ? "nothing" : list(oddity.read);
    switch (oddity.anomaly) {
      case Anomaly::garbage_read:
        story_.text = fmt::format("{} read {} in {}, which nobody had written there.", first, read, where);
        break;
      case Anomaly::duplicate_elements:
        story_.text = fmt::format("{} was read with {} in it twice, which was appended once.", where, read);
        break;
      case Anomaly::g1a:
        story_.text =
            fmt::format("{} read {} in {}, although {}, which wrote it, had failed, and so never took effect.", first,
                        read, where, second);
        break;
      case Anomaly::dirty_update:
        story_.text =
            fmt::format("{}'s element stands in {} behind that of {}, which had failed, and so never took effect: {}.",
                        first, where, second, read);
        break;
      case Anomaly::g1b:
        story_.text =
            fmt::format("{} read {} in {}, which {} replaced before it ended, so that nobody else can have seen it.",
                        first, read, where, second);
        break;
      case Anomaly::future_read:
        story_.text = fmt::format("{} read {} in {} before it wrote that itself.", first, read, where);
        break;
      case Anomaly::reordered_appends:
        story_.text = fmt::format("{0} read {1} in {2} without {3} in front of it, although {4} appended {3} first.",
                                  first, read, where, list(oddity.expected), second);
        break;
      case Anomaly::internal:
        story_.text = fmt::format(
            "{} read {} in {}, although by what it had read and written before, {} must {} there.", first,
            oddity.read.empty() ? "nothing" : read, where, oddity.expected.empty() ? "nothing" : list(oddity.expected),
            oddity.expected.size() == 1 ? "stand" : "have stood");
        break;
      case Anomaly::incompatible_order:
        story_.text = fmt::format(
            "{} was read as [{}], and otherwise by others: neither list is the begin of the other, "
            "although elements were only appended.",
            where, read);
        break;
      case Anomaly::cyclic_versions:
        story_.text = fmt::format("{} must have held {} before {}, and {} before {}.", where, list(oddity.expected),
                                  read, read, list(oddity.expected));
        break;
      case Anomaly::lost_update:
        story_.text = fmt::format(
            "{} and {} both read {} from {} and then replaced it, each without seeing what the other "
            "wrote: one of the updates is lost.",
            second, first, read, where);
        break;
      default:
        break;
    }
    return std::move(story_);
  }

  Story tell(const Impossible& impossible) {
    std::vector<std::string> who;
    for (const TransactionId id : impossible.transactions) who.push_back(name(id));
    if (who.size() > most_named) who.resize(most_named), who.emplace_back("...");
    story_.text = fmt::format(
        "In whatever order the writes of {} took effect, one of them must have come before itself: "
        "every order was tried. Without any one of them there would be an order.",
        fmt::join(who, ", "));
    return std::move(story_);
  }

  const JudgedTransactions& judged_;
  const TransactionEvents& events_;
  Story story_;
};

}  // namespace

struct TransactionCheck::State {
  TransactionPromise promise;
  TransactionEvents events;
  std::string initially = "empty";
  std::size_t transactions = 0;
  std::optional<JudgedTransactions> judged;

  bool broken(Consistency model) const { return judged->judgement.broken.test(static_cast<std::size_t>(model)); }

  // The first anomaly that breaks `model`.
  std::optional<Anomaly> reason_against(Consistency model) const {
    for (const Anomaly anomaly : by_clarity) {
      const bool found = judged->judgement.anomalies.test(static_cast<std::size_t>(anomaly));
      if (found && broken_by(anomaly).test(static_cast<std::size_t>(model))) return anomaly;
    }
    return std::nullopt;
  }

  ConsistencySet holding() const {
    ConsistencySet set = decided() & ~judged->judgement.broken;
    for (std::size_t i = 0; i < consistency_models; ++i) {
      if (judged->judgement.undecided.test(i)) set &= ~stronger_than(static_cast<Consistency>(i));
    }
    return set;
  }
  bool is_undecided(Consistency model) const {
    for (std::size_t i = 0; i < consistency_models; ++i) {
      const bool open = judged->judgement.undecided.test(i);
      if (open && stronger_than(static_cast<Consistency>(i)).test(static_cast<std::size_t>(model))) return true;
    }
    return false;
  }

  std::string holds_in_words() const {
    const std::vector<Consistency> strongest = strongest_of(holding());
    return strongest.empty() ? "not even read-uncommitted holds"
                             : fmt::format("what still holds: {}", joined(strongest));
  }

  // A cycle within a session is also one in real time; it is reported only once.
  bool is_told_already(Anomaly anomaly) const {
    const auto found = [&](Anomaly other) { return judged->judgement.anomalies.test(static_cast<std::size_t>(other)); };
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
      if (!judgement.anomalies.test(static_cast<std::size_t>(anomaly)) || anomaly == main || is_told_already(anomaly))
        continue;
      others.push_back(fmt::format("{} ({})", to_string(anomaly), in_words(anomaly)));
    }
    if (!others.empty()) finding.details.push_back(fmt::format("Also found: {}", fmt::join(others, "; ")));
    if (judgement.versions > judgement.versions_in_order) {
      const char* const rest = is_undecided(promise.model)
                                   ? "for the others, too many transactions ran at once to try every order. Lists "
                                     "show their order themselves: append to them instead"
                                   : "that of the others follows from the promise, or every order was tried";
      finding.details.push_back(fmt::format("What was read tells the order of {} of {} written values; {}",
                                            judgement.versions_in_order, judgement.versions, rest));
    }
  }

  Finding judge(const History& history) const {
    Finding finding{.check = "transactions", .verdict = Verdict::valid, .summary = {}, .details = {}, .witness = {}};
    const std::string promised(to_string(promise.model));
    const std::string count = fmt::format("{} transactions on {} objects", transactions, judged->log.objects());
    const std::optional<Anomaly> against = reason_against(promise.model);
    if (against) {
      finding.verdict = Verdict::invalid;
      finding.summary =
          fmt::format("not {}: {}, {}; {}", promised, to_string(*against), in_words(*against), holds_in_words());
      finding.witness = witness_for(*against, history);
    } else if (is_undecided(promise.model)) {
      finding.verdict = Verdict::unknown;
      finding.summary =
          fmt::format("nothing speaks against {}, but no order of the {} was found that would prove it; {}", promised,
                      count, holds_in_words());
    } else {
      const std::vector<Consistency> strongest = strongest_of(holding());
      const bool is_strongest = std::find(strongest.begin(), strongest.end(), promise.model) != strongest.end();
      finding.summary = fmt::format("{}: {}", promised, count);
      const std::optional<Anomaly> stronger = reason_against(Consistency::strict_serializable);
      if (!is_strongest && !strongest.empty() && stronger) {
        finding.summary += fmt::format("; no more than {} holds: {}, {}", joined(strongest), to_string(*stronger),
                                       in_words(*stronger));
      }
    }
    add_details(finding, against);
    return finding;
  }

  Witness witness_for(Anomaly anomaly, const History& history) const {
    const Story story = Teller(*judged, events).tell(anomaly);
    std::vector<OperationPlace> places;
    for (const TransactionId id : story.transactions) {
      places.push_back({.call = judged->log.called(id), .completion = judged->log.returned(id)});
    }
    std::string who;
    for (std::size_t i = 0; i < places.size() && i < most_named; ++i) {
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
    if (history.empty() || story.cycle.empty()) return witness;
    std::vector<ShownStep> steps;
    bool recorded = true;
    for (const CycleStep& step : story.cycle) {
      recorded = recorded && judged->log.was_recorded(step.from);
      steps.push_back({.from = judged->log.called(step.from), .to = judged->log.called(step.to), .why = step.why});
    }
    if (recorded) witness.confirmed = !unproven(witness.operations, steps);
    return witness;
  }
};

TransactionCheck::TransactionCheck(TransactionPromise promise) : state_(std::make_unique<State>()) {
  state_->promise = std::move(promise);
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

std::size_t TransactionCheck::bytes() const {
  return state_->events.bytes();
}

std::optional<std::size_t> TransactionCheck::objects() const {
  return state_->events.objects();
}

std::string TransactionCheck::initially() const {
  return state_->initially;
}

std::unique_ptr<ObjectCheck> transaction_judge(const TransactionPromise& promise) {
  return std::make_unique<TransactionCheck>(promise);
}

}  // namespace ordeal::checker
