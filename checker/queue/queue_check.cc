#include "checker/queue/queue_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <stdexcept>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checker/history.h"
#include "checker/phrases.h"
#include "checker/queue/queue_evidence.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t small_queue = 1000;  // values; judging a queue of this size costs next to nothing

enum class Does : std::uint8_t { enqueue, dequeue, drain };

std::optional<Does> function_of(const Event& event) {
  if (event.f == "enqueue") return Does::enqueue;
  if (event.f == "dequeue") return Does::dequeue;
  if (event.f == "drain") return Does::drain;
  return std::nullopt;
}

struct Queue {
  QueueRecord record;
  std::unordered_map<Value, std::size_t, ValueHash> numbers;  // each value's index in record.items
  std::optional<std::pair<std::size_t, OperationPlace>> enqueued_again;
  std::optional<QueueFault> seen;  // the first fault that was noticed while the events came
  std::size_t judge_at = 16;       // number of items at which the whole queue is judged next
};

struct QueueCall {
  Does does = Does::enqueue;
  QueueKey key;
  std::size_t item = 0;  // index of the item, for an enqueue
  std::uint64_t call = 0;
};

struct FaultyQueue {
  const QueueKey& key;
  const Queue& queue;
  QueueFault fault;
};

}  // namespace

struct QueueCheck::State {
  explicit State(QueuePromise of) : promise(of) {}

  const QueuePromise promise;
  std::map<QueueKey, Queue> queues;
  std::unordered_map<Process, QueueCall> open;
  std::optional<std::string> first;
  std::size_t bytes = 0;

  void see(const QueueKey& key, Queue& queue, std::optional<QueueFault> fault) {
    if (!fault || queue.seen || queue.enqueued_again) return;
    if (!first) first = sentence(*fault, queue.record, key);
    queue.seen = std::move(fault);
  }

  std::size_t number_of(Queue& queue, const Value& value) {
    const auto [found, is_new] = queue.numbers.try_emplace(value, queue.record.items.size());
    if (is_new) {
      queue.record.items.push_back({.value = value});
      bytes += sizeof(QueueItem) + sizeof(Value) + 32 + 2 * owned_bytes(value);
    }
    return found->second;
  }

  void called(const Event& event, Does does) {
    Queue& queue = queues[event.key];
    QueueCall& call = open[event.process];
    call = {.does = does, .key = event.key, .item = 0, .call = event.index};
    if (does != Does::enqueue) {
      queue.record.unanswered[event.index] = {.place = {.call = event.index}, .drains = does == Does::drain};
      return;
    }
    if (event.value.is_nil())
      throw MalformedHistory(event.index,
                             "cannot enqueue nil, because a dequeue returns nil for an empty queue; record the "
                             "enqueued value in the invocation");
    call.item = number_of(queue, event.value);
    QueueItem& item = queue.record.items[call.item];
    if (item.enqueue.call != OperationPlace::nowhere && !item.failed) {
      if (!queue.enqueued_again) queue.enqueued_again.emplace(call.item, OperationPlace{.call = event.index});
      return;
    }
    item.enqueue = {.call = event.index};
    item.failed = false;
  }

  void enqueue_returned(const QueueCall& call, const Event& completion) {
    Queue& queue = queues[call.key];
    QueueItem& item = queue.record.items[call.item];
    if (item.enqueue.call != call.call) return;  // another enqueue of the same value
    item.enqueue.completion = completion.index;
    item.acknowledged = completion.type == EventType::ok;
    item.failed = completion.type == EventType::fail;
    if (item.failed) see(call.key, queue, fault_of_item(queue.record, call.item, promise));
  }

  void dequeue_returned(const QueueCall& call, const Event& completion) {
    Queue& queue = queues[call.key];
    if (completion.type == EventType::info) {
      queue.record.unanswered[call.call].place.completion = completion.index;
      bytes += sizeof(UnansweredDequeue) + 48;
      return;
    }
    queue.record.unanswered.erase(call.call);
    if (completion.type == EventType::fail) return;
    const OperationPlace place{.call = call.call, .completion = completion.index};
    if (call.does == Does::drain) {
      drained(call.key, queue, place, completion);
    } else if (completion.value.is_nil()) {
      found_empty(queue, place);
    } else {
      came_out(call.key, queue, place, completion.value);
    }
    if (promise == QueuePromise::total) return;  // what is missing may still come out
    const std::size_t size = queue.record.items.size() + queue.record.empties.size();
    if (size < queue.judge_at && (call.does != Does::drain || size > small_queue)) return;
    queue.judge_at = std::max(queue.judge_at, size + size / 2);
    if (!queue.seen && !queue.enqueued_again) see(call.key, queue, fault_of(queue.record, promise));
  }

  void found_empty(Queue& queue, OperationPlace place) {
    queue.record.empties.push_back(place);
    bytes += sizeof(OperationPlace);
  }

  void came_out(const QueueKey& key, Queue& queue, OperationPlace place, const Value& value) {
    const std::size_t number = number_of(queue, value);
    QueueItem& item = queue.record.items[number];
    OperationPlace& dequeue = item.came_out() ? item.again : item.dequeue;
    if (dequeue.call == OperationPlace::nowhere) dequeue = place;
    see(key, queue, fault_of_item(queue.record, number, promise));
  }

  void drained(const QueueKey& key, Queue& queue, OperationPlace place, const Event& completion) {
    const List* values = completion.value.get_if<List>();
    if (values == nullptr && !completion.value.is_nil()) {
      throw MalformedHistory(completion.index,
                             fmt::format("a drain returned {}; it must return a list of the values that it removed",
                                         in_words(completion.value)));
    }
    std::optional<std::size_t> latest;  // among the values that it took before: the one whose enqueue was called last
    for (const Value& value : values == nullptr ? List() : *values) {
      came_out(key, queue, place, value);
      const std::size_t number = queue.numbers.at(value);
      const std::vector<QueueItem>& items = queue.record.items;
      const bool overtaken = latest && items[number].acknowledged && promise == QueuePromise::fifo &&
                             items[number].enqueue.completion < items[*latest].enqueue.call;
      if (overtaken) {
        see(key, queue, QueueFault{.kind = QueueFault::Kind::overtaken, .culprit = place, .items = {number, *latest}});
      }
      if (!latest || items[number].enqueue.call > items[*latest].enqueue.call) latest = number;
    }
    found_empty(queue, place);
  }

  // Judging the whole history explains more than the first fault noticed: what seemed lost may have come out later.
  std::optional<QueueFault> fault_in(const Queue& queue) const {
    if (queue.enqueued_again) return queue.seen;
    std::optional<QueueFault> fault = fault_of(queue.record, promise);
    return fault ? fault : queue.seen;
  }

  std::vector<FaultyQueue> faults() const {
    std::vector<FaultyQueue> all;
    for (const auto& [key, queue] : queues) {
      if (auto fault = fault_in(queue)) all.push_back({key, queue, std::move(*fault)});
    }
    return all;
  }

  // The one at which the history became impossible first.
  static const FaultyQueue& first_of(const std::vector<FaultyQueue>& faults) {
    return *std::min_element(faults.begin(), faults.end(), [](const FaultyQueue& a, const FaultyQueue& b) {
      return a.fault.culprit.completion < b.fault.culprit.completion;
    });
  }

  Finding judged_without_fault() const {
    Finding finding{.check = "queue", .verdict = Verdict::valid};
    std::size_t acknowledged = 0, came_out = 0, left = 0, empties = 0, used = 0;
    for (const auto& [key, queue] : queues) {
      if (queue.enqueued_again) {
        const auto& [item, place] = *queue.enqueued_again;
        finding.verdict = Verdict::unknown;
        finding.summary = fmt::format(
            "{} was enqueued to {} twice, at events {} and {}, so a dequeue of that value is ambiguous; enqueue unique "
            "values",
            in_words(queue.record.items[item].value), queue_name(key), queue.record.items[item].enqueue.call,
            place.call);
        return finding;
      }
      for (const QueueItem& item : queue.record.items) {
        acknowledged += item.acknowledged ? 1 : 0;
        came_out += item.came_out() ? 1 : 0;
        left += item.acknowledged && !item.came_out() ? 1 : 0;
      }
      empties += queue.record.empties.size();
      used += queue.record.items.empty() ? 0 : 1;
    }
    if (acknowledged == 0 || came_out + empties == 0) {
      finding.verdict = Verdict::not_exercised;
      finding.summary = acknowledged == 0 ? "no enqueue was acknowledged" : "no dequeue succeeded";
      return finding;
    }
    finding.summary = fmt::format("{} dequeued from {}, {}", quantity(came_out, "value"), quantity(used, "queue"),
                                  promise == QueuePromise::total ? "none lost" : "exactly once and in order");
    if (left > 0) finding.summary += fmt::format("; {} still queued or removed by indeterminate dequeues", left);
    return finding;
  }

  Finding judged(const History& history) const {
    const std::vector<FaultyQueue> all = faults();
    if (all.empty()) return judged_without_fault();
    const FaultyQueue& worst = first_of(all);
    Finding finding{.check = "queue",
                    .verdict = Verdict::invalid,
                    .summary = sentence(worst.fault, worst.queue.record, worst.key),
                    .witness = witness_of(worst.fault, worst.queue.record, worst.key, history)};
    if (all.size() > 1)
      finding.summary += fmt::format("; {} queues have violations, and this is the earliest", all.size());
    for (const FaultyQueue& other : all) {
      if (&other == &worst || finding.details.size() == most_details) continue;
      finding.details.push_back(sentence(other.fault, other.queue.record, other.key));
    }
    return finding;
  }
};

QueueCheck::QueueCheck(QueuePromise promise) : state_(std::make_unique<State>(promise)) {}
QueueCheck::~QueueCheck() = default;

void QueueCheck::begin_with(const Value& initial) {
  if (initial.is_nil() || initial == Value(List())) return;
  throw std::invalid_argument(fmt::format(
      "the initial value of a queue is {}; it must be nil, because queues start empty", to_string(initial)));
}

void QueueCheck::observe(const Event& event) {
  const std::optional<Does> does = function_of(event);
  if (event.process == nemesis_process || !does) return;
  if (event.type == EventType::invoke) return state_->called(event, *does);
  const auto found = state_->open.find(event.process);
  if (found == state_->open.end() || found->second.does != *does) return;
  const QueueCall call = std::move(found->second);
  state_->open.erase(found);
  *does == Does::enqueue ? state_->enqueue_returned(call, event) : state_->dequeue_returned(call, event);
}

const std::optional<std::string>& QueueCheck::violation() const {
  return state_->first;
}

Finding QueueCheck::finding(const History& history) const {
  return state_->judged(history);
}

NamedViolations QueueCheck::anomalies() const {
  const std::vector<FaultyQueue> all = state_->faults();
  NamedViolations found;
  if (!all.empty()) found.push_back({anomaly(State::first_of(all).fault)});
  for (const FaultyQueue& one : all) {
    const QueueRecord& record = one.queue.record;
    add_if_new(found, {anomaly(one.fault), sentence(one.fault, record, one.key)});
    if (one.queue.enqueued_again) continue;
    for (const QueueFault& fault : faults_of(record, state_->promise))
      add_if_new(found, {anomaly(fault), sentence(fault, record, one.key)});
  }
  return found;
}

std::size_t QueueCheck::bytes() const {
  return state_->bytes;
}

std::unique_ptr<ObjectCheck> queue_judge(QueuePromise promise) {
  return std::make_unique<QueueCheck>(promise);
}

}  // namespace ordeal::checker
