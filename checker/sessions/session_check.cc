#include "checker/sessions/session_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "checker/evidence.h"
#include "checker/phrases.h"
#include "checker/sessions/fault_words.h"
#include "checker/sessions/register_log.h"
#include "checker/sessions/repeated_values.h"
#include "checker/sessions/value_order.h"

namespace ordeal::checker {
namespace {

constexpr std::uint64_t never_broken = OperationPlace::nowhere;

// Was a promise kept by all registers? The worst answer is last.
enum class Kept : std::uint8_t { yes, unless_writes_are_linearizable, no };

// Where the given promises were broken first.
struct Breach {
  std::uint64_t event = never_broken;
  KeyId key = no_key;
};

// The indices of the events at which operations returned, sorted.
std::vector<std::uint64_t> returns_before(std::uint64_t bound, const RegisterOperations& operations) {
  std::vector<std::uint64_t> returns;
  for (const RegisterOperation& operation : operations) {
    if (operation.place.completion < bound) returns.push_back(operation.place.completion);
  }
  std::ranges::sort(returns);
  return returns;
}

// The first event that shows a fault, if it comes before `bound`. Mostly it is the last of the returns that prove the
// fault. If not, it is searched for in longer and longer beginnings of the history.
std::uint64_t first_fault(const RegisterOperations& operations, Atom initial, const Demands& demands,
                          std::uint64_t bound) {
  const std::optional<OrderFault> fault = order_fault(operations, initial, demands, bound);
  if (!fault) return never_broken;
  const std::vector<std::uint64_t> returns = returns_before(bound, operations);
  const auto is_faulty = [&](std::uint64_t event) {
    return order_fault(operations, initial, demands, event + 1).has_value();
  };
  std::uint64_t last = 0;
  for (const OperationPlace& place : places_of(*fault, operations)) {
    if (place.completion < bound) last = std::max(last, place.completion);
  }
  if (is_faulty(last) && !order_fault(operations, initial, demands, last)) return last;
  std::size_t right = 0, length = 64;
  while (length < returns.size() && !is_faulty(returns[length - 1])) right = std::exchange(length, 2 * length);
  const auto begin = returns.begin() + static_cast<std::ptrdiff_t>(right);
  const auto end = returns.begin() + static_cast<std::ptrdiff_t>(std::min(length, returns.size()));
  return *std::partition_point(begin, end - 1, [&](std::uint64_t event) { return !is_faulty(event); });
}

class SessionCheck final : public ObjectCheck {
 public:
  explicit SessionCheck(PromisedTogether promised) : promised_(std::move(promised)) {
    for (const SessionPromise* promise : promised_) demands_ |= promise->demands;
  }

  void begin_with(const Value& initial) override { reported_ = vocabulary_.atom(initial); }

  void observe(const Event& event) override {
    if (event.process == nemesis_process) return;
    log_.observe(compact(event, vocabulary_), vocabulary_);
    judged_.reset();
  }

  Finding finding(const History& history) const override {
    const Judged& judged = judgement();
    Finding out{.check = promised_.size() == 1 ? std::string(promised_.front()->name) : "promises",
                .verdict = Verdict::valid,
                .details = others(judged)};
    if (judged.breach.event != never_broken) {
      blame(out, judged.breach, history);
    } else if (!judged.why_unknown.empty()) {
      out.verdict = Verdict::unknown;
      out.summary = judged.why_unknown;
    } else {
      out.summary = fmt::format("{} holds: {} on {}", names_of(promised_), quantity(log_.operations(), "operation"),
                                quantity(log_.registers().size(), "key"));
    }
    return out;
  }

  std::optional<std::string> look_back() override {
    Finding now = finding({});
    return now.verdict == Verdict::invalid ? std::optional(std::move(now.summary)) : std::nullopt;
  }

  std::size_t bytes() const override { return log_.bytes() + vocabulary_.bytes(); }

  std::string initially() const override { return to_string(vocabulary_.value(judgement().initial)); }

 private:
  struct Judged {
    Atom initial;  // of the first register
    Breach breach;
    std::vector<Kept> named;  // in the order of session_promises()
    std::string why_unknown;
  };

  Atom initial(const RegisterOperations& operations) const {
    return initial_of(operations, reported_).value_or(Atom());
  }

  const Judged& judgement() const {
    if (!judged_) judged_ = judge();
    return *judged_;
  }

  Judged judge() const {
    Judged out;
    out.named.resize(session_promises().size());
    bool is_first = true;
    for (const auto& [key, operations] : log_.registers()) {
      const std::optional<Atom> began = initial_of(operations, reported_);
      if (std::exchange(is_first, false)) out.initial = began.value_or(Atom());
      const std::optional<Atom> ambiguous = began ? ambiguous_value(operations, *began) : std::nullopt;
      if (began && !ambiguous) {
        judge(key, operations, *began, out);
      } else if (began && judge_repeated(key, operations, *began, out)) {
        continue;
      } else if (out.why_unknown.empty()) {
        const std::string why = began ? fmt::format(
                                            "the register held {} more than once, so reads of that value cannot be "
                                            "matched to a write; write unique values",
                                            value(*ambiguous))
                                      : "reads returned two values that no client wrote, and only one can be the "
                                        "initial value; specify it with --initial";
        out.why_unknown = prefix(key) + why;
      }
    }
    return out;
  }

  void judge(KeyId key, const RegisterOperations& operations, Atom began, Judged& out) const {
    const std::vector<SessionPromise>& all = session_promises();
    if (!order_fault(operations, began, all.front().demands)) return;  // the strongest holds, so all do
    const auto breaks = [&](const Demands& demands) { return order_fault(operations, began, demands).has_value(); };
    for (std::size_t i = 0; i < all.size(); ++i) {
      out.named[i] = std::max(out.named[i], kept(all[i].demands, breaks));
    }
    if (breaks(demands_)) {
      const std::uint64_t event = first_fault(operations, began, demands_, out.breach.event);
      if (event < out.breach.event) out.breach = {.event = event, .key = key};
      return;
    }
    if (!out.why_unknown.empty() || kept(demands_, breaks) == Kept::yes) return;
    const OrderFault fault = *order_fault(operations, began, demands_ | linearizable_writes());
    out.why_unknown = fmt::format(
        "{}the history satisfies {} only if writes may take effect before their invocation or after their completion; "
        "if the system rules that out, also declare linearizable-writes. {}",
        prefix(key), names_of(promised_), in_words(fault, operations, vocabulary_));
  }

  // The same where a value was there more than once. False: there are too many ways to match reads with writes.
  bool judge_repeated(KeyId key, const RegisterOperations& operations, Atom began, Judged& out) const {
    bool gave_up = false;
    const auto breaks = [&](const Demands& demands) {
      const std::optional<bool> holds = some_match_has_order(operations, began, demands);
      gave_up = gave_up || !holds;
      return holds == std::optional(false);
    };
    std::vector<Kept> named;
    for (const SessionPromise& promise : session_promises()) named.push_back(kept(promise.demands, breaks));
    const Kept promised = kept(demands_, breaks);
    if (gave_up || promised == Kept::unless_writes_are_linearizable) return false;
    for (std::size_t i = 0; i < named.size(); ++i) out.named[i] = std::max(out.named[i], named[i]);
    if (promised == Kept::yes) return true;
    const std::vector<std::uint64_t> returns = returns_before(OperationPlace::nowhere, operations);
    const std::uint64_t event = *std::partition_point(returns.begin(), returns.end() - 1, [&](std::uint64_t last) {
      return some_match_has_order(operations, began, demands_, last + 1) != std::optional(false);
    });
    if (event < out.breach.event) out.breach = {.event = event, .key = key};
    return true;
  }

  static Demands linearizable_writes() { return session_promise_named("linearizable-writes")->demands; }

  // `breaks` tells whether the operations break some demands. A guarantee for one session may be kept by an order in
  // which writes took effect before their call or after their return, and by no other.
  template <typename Breaks>
  static Kept kept(const Demands& demands, const Breaks& breaks) {
    if (breaks(demands)) return Kept::no;
    const Demands writes = linearizable_writes(), sequential = session_promise_named("sequential")->demands;
    const bool orders_writes = (demands & writes) == writes || (demands & sequential) == sequential;
    const bool depends = !orders_writes && !breaks(writes) && breaks(demands | writes);
    return depends ? Kept::unless_writes_are_linearizable : Kept::yes;
  }

  void blame(Finding& out, const Breach& breach, const History& history) const {
    const RegisterOperations& operations = log_.registers().at(breach.key);
    if (ambiguous_value(operations, initial(operations))) return blame_every_match(out, breach, history);
    const auto fault_of = [&](const Demands& demands) {
      return order_fault(operations, initial(operations), demands, breach.event + 1);
    };
    PromisedTogether broken;  // those broken by themselves; none: only all together are
    std::ranges::copy_if(promised_, std::back_inserter(broken),
                         [&](const SessionPromise* promise) { return fault_of(promise->demands).has_value(); });
    const OrderFault fault = *fault_of(broken.empty() ? demands_ : broken.front()->demands);
    accuse(out, breach, broken.empty() ? promised_ : broken, places_of(fault, operations),
           in_words(fault, operations, vocabulary_), history);
  }

  void blame_every_match(Finding& out, const Breach& breach, const History& history) const {
    std::vector<OperationPlace> before;
    for (const RegisterOperation& one : log_.registers().at(breach.key)) {
      if (one.place.call < breach.event) before.push_back(one.place);
    }
    accuse(out, breach, promised_, std::move(before),
           "A value was written more than once. Whichever of those writes each read observed, no order of the writes "
           "explains all reads up to this one.",
           history);
  }

  void accuse(Finding& out, const Breach& breach, const PromisedTogether& broken, std::vector<OperationPlace> places,
              std::string explanation, const History& history) const {
    const auto culprit = std::ranges::find(log_.registers().at(breach.key), breach.event,
                                           [](const RegisterOperation& one) { return one.place.completion; });
    std::erase(places, culprit->place);
    out.verdict = Verdict::invalid;
    out.summary = fmt::format("not {}: {}no order of the writes explains what process {} observed at event {}",
                              names_of(broken), prefix(breach.key), culprit->process, breach.event);
    out.witness = witness_of(history, vocabulary_.key_name(breach.key), culprit->place, std::move(places),
                             std::move(explanation));
  }

  // Which promises hold, and which do not.
  std::vector<std::string> others(const Judged& judged) const {
    std::vector<std::string_view> hold, broken, open;
    for (std::size_t i = 0; i < judged.named.size(); ++i) {
      const Kept kept = judged.named[i];
      (kept == Kept::yes ? hold : kept == Kept::no ? broken : open).push_back(session_promises()[i].name);
    }
    std::vector<std::string> sentences;
    const bool is_sure = judged.why_unknown.empty() || judged.breach.event != never_broken;
    if (!hold.empty() && is_sure) sentences.push_back(fmt::format("Satisfied: {}.", fmt::join(hold, ", ")));
    if (!open.empty()) {
      sentences.push_back(fmt::format("Violated if writes are linearizable: {}.", fmt::join(open, ", ")));
    }
    if (!broken.empty()) sentences.push_back(fmt::format("Violated: {}.", fmt::join(broken, ", ")));
    return sentences;
  }

  std::string value(Atom atom) const { return checker::in_words(vocabulary_.value(atom)); }
  std::string prefix(KeyId key) const {
    const std::optional<std::string> name = vocabulary_.key_name(key);
    return name ? fmt::format("key {}: ", *name) : "";
  }

  const PromisedTogether promised_;
  Demands demands_;
  Vocabulary vocabulary_;
  RegisterLog log_;
  std::optional<Atom> reported_;
  mutable std::optional<Judged> judged_;
};

}  // namespace

std::string names_of(const PromisedTogether& promised) {
  std::vector<std::string_view> names;
  for (const SessionPromise* promise : promised) names.push_back(promise->name);
  return fmt::format("{}", fmt::join(names, " and "));
}

Finding implied_by(const Finding& linearizable, const std::string& promised) {
  Finding out = linearizable;
  out.check = promised;
  out.summary = fmt::format("{} holds, and so does a stronger model: {}", promised, linearizable.summary);
  return out;
}

void tell_stronger(Finding& finding, const Finding& linearizable) {
  if (linearizable.verdict != Verdict::invalid) return;
  finding.summary += "; " + linearizable.summary;
  if (finding.verdict == Verdict::valid && linearizable.witness)
    finding.details.push_back("The declared model allows this violation of linearizability. " +
                              linearizable.witness->explanation);
}

std::unique_ptr<ObjectCheck> session_judge(PromisedTogether promised) {
  return std::make_unique<SessionCheck>(std::move(promised));
}

}  // namespace ordeal::checker
