#include "harness/cli/judge_events.h"

#include <fmt/format.h>

#include <memory>
#include <set>

#include "checker/streaming/open_calls.h"
#include "checker/transactions/transaction_events.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::Finding;
using checker::ObjectCheck;
using checker::Verdict;

constexpr std::uint64_t events_between_looks = 4096;  // after so many events the limits are checked

// Gives the events to a check, and tests the rules that hold for every history.
class Hearing {
 public:
  Hearing(const checker::Judge& judge, const checker::LinearizableOptions& limits, checker::Vocabulary& vocabulary)
      : limits_(limits), vocabulary_(vocabulary), calls_(vocabulary), check_(judge.event_check()) {}

  ObjectCheck& check() { return *check_; }

  // Gives the check all events, until a limit is reached.
  void hear(checker::HistoryStream& history) {
    history.rewind_in_full();
    checker::TransactionEvents* const transactions = check_->transactions();
    for (bool goes_on = true; goes_on;) {
      if (transactions != nullptr) {
        if (const checker::PlainTransaction* plain = history.next_transaction(transactions->vocabulary())) {
          goes_on = hear(*plain, *transactions);
          continue;
        }
      }
      const std::optional<Event> event = history.next_in_full();
      goes_on = event && hear(*event);
    }
    history.rewind();
  }

  std::size_t operations() const { return operations_; }
  std::size_t keys() const { return keys_.size(); }
  const std::string& why_ended() const { return why_ended_; }

 private:
  bool hear(const Event& event) {
    if (event.process != checker::nemesis_process) {
      pair({.index = event.index,
            .process = event.process,
            .key = event.key ? vocabulary_.key(*event.key) : checker::no_key,
            .f = vocabulary_.verb(event.f),
            .type = event.type});
      check_->observe(event);
    }
    return goes_on_after(event.index);
  }

  bool hear(const checker::PlainTransaction& event, checker::TransactionEvents& transactions) {
    pair({.index = event.index, .process = event.process, .f = checker::verb::txn, .type = event.type});
    transactions.observe(event);
    return goes_on_after(event.index);
  }

  bool goes_on_after(std::uint64_t event) {
    if (++events_ % events_between_looks == 0) why_ended_ = over_a_limit(event);
    return why_ended_.empty();
  }

  // A rule of all histories: an operation returns only after its call.
  void pair(const checker::CompactEvent& compact) {
    if (compact.type != checker::EventType::invoke) {
      calls_.complete(compact);
      return;
    }
    calls_.begin(compact);
    keys_.insert(compact.key);
    ++operations_;
  }

  std::string over_a_limit(std::uint64_t event) const {
    std::string why;
    if (limits_.cancelled && limits_.cancelled()) why = "the check was interrupted";
    if (limits_.elapsed && limits_.elapsed() > limits_.time_limit) why = "the time limit (--time-limit) was reached";
    if (check_->bytes() > limits_.memory_limit) why = "the memory limit (--memory-limit) was reached";
    return why.empty() ? why : fmt::format("{} after {} operations, at event {}", why, operations_, event);
  }

  const checker::LinearizableOptions& limits_;
  checker::Vocabulary& vocabulary_;
  checker::OpenCalls calls_;
  std::unique_ptr<ObjectCheck> check_;
  std::set<checker::KeyId> keys_;
  std::uint64_t events_ = 0;
  std::size_t operations_ = 0;
  std::string why_ended_;
};

// The finding, together with the events that its witness needs.
Finding finding_of(const ObjectCheck& check, checker::HistoryStream& history) {
  Finding finding = check.finding({});
  if (!finding.witness) return finding;
  std::set<std::uint64_t> wanted;
  for (const Event& event : finding.witness->operations) wanted.insert(event.index);
  checker::History events;
  history.for_each([&](const Event& event) {
    if (wanted.contains(event.index)) events.push_back(event);
    return wanted.empty() || event.index < *wanted.rbegin();
  });
  return check.finding(events);
}

}  // namespace

EventJudgement judge_events(checker::HistoryStream& history, const checker::Judge& judge,
                            const checker::LinearizableOptions& limits, const checker::Value* initial) {
  Hearing hearing(judge, limits, history.vocabulary());
  hearing.check().keep_to(limits);
  if (initial != nullptr) hearing.check().begin_with(*initial);
  hearing.hear(history);
  EventJudgement out{.result = {.finding = finding_of(hearing.check(), history),
                                .operations = hearing.operations(),
                                .keys = hearing.keys()},
                     .initially = hearing.check().initially()};
  if (const std::optional<std::size_t> objects = hearing.check().objects()) out.result.keys = *objects;
  Finding& finding = out.result.finding;
  if (finding.verdict != Verdict::invalid && !hearing.why_ended().empty()) {
    finding.verdict = Verdict::unknown;
    finding.summary = "no violation found so far, but " + hearing.why_ended();
  }
  return out;
}

}  // namespace ordeal::harness
