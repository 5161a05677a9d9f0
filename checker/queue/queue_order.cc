#include "checker/queue/queue_order.h"

#include <algorithm>
#include <utility>

namespace ordeal::checker {
namespace {

constexpr std::uint64_t not_returned = OperationPlace::nowhere;

// When an item was in the queue. It was there for certain between `in` and `until`.
struct Stay {
  std::size_t item = 0;
  std::uint64_t called = 0;            // the call of its enqueue ...
  std::uint64_t in = not_returned;     // ... and its return
  std::uint64_t until = not_returned;  // the call of the dequeue that took it, or that may have taken it ...
  std::uint64_t out = not_returned;    // ... and its return
  bool missing = false;                // no answered dequeue returned it
  std::size_t earlier = 0;             // for a missing one: how many unanswered dequeues were assigned to earlier items
};

// Sorted by the return of the enqueues.
std::vector<Stay> stays_in(const QueueRecord& queue) {
  std::vector<Stay> stays;
  for (std::size_t i = 0; i < queue.items.size(); ++i) {
    const QueueItem& item = queue.items[i];
    const bool was_there = item.enqueue.call != not_returned && !item.failed && (item.acknowledged || item.came_out());
    if (!was_there) continue;
    stays.push_back({.item = i,
                     .called = item.enqueue.call,
                     .in = item.acknowledged ? item.enqueue.completion : not_returned,
                     .until = item.dequeue.call,
                     .out = item.dequeue.completion,
                     .missing = !item.came_out()});
  }
  std::sort(stays.begin(), stays.end(),
            [](const Stay& a, const Stay& b) { return std::pair(a.in, a.called) < std::pair(b.in, b.called); });
  auto taker = queue.unanswered.begin();
  std::size_t takers = 0;
  for (Stay& stay : stays) {
    if (!stay.missing) continue;
    stay.earlier = takers;
    if (taker == queue.unanswered.end()) continue;
    stay.until = taker->first;
    if (taker->second.drains) continue;
    ++taker;
    ++takers;
  }
  return stays;
}

// Makes a fault that shows these items, and why no unanswered dequeue can have taken the missing ones among them.
QueueFault fault_with(const std::vector<const Stay*>& shown, const std::vector<Stay>& stays, const QueueRecord& queue,
                      QueueFault fault) {
  std::size_t earlier = 0;
  for (const Stay* stay : shown) {
    fault.items.push_back(stay->item);
    fault.missing = fault.missing || stay->missing;
    fault.lost = fault.lost || (stay->missing && stay->until == not_returned);
    earlier = std::max(earlier, stay->earlier);
  }
  auto taker = queue.unanswered.begin();
  for (const Stay& stay : stays) {
    if (fault.unanswered.size() == earlier) break;
    if (!stay.missing) continue;
    fault.unanswered.push_back((taker++)->second.place);
    const bool is_shown = std::find(fault.items.begin(), fault.items.end(), stay.item) != fault.items.end();
    if (!is_shown) fault.also_missing.push_back(stay.item);
  }
  return fault;
}

void keep_first(std::optional<QueueFault>& first, std::optional<QueueFault> other) {
  if (other && (!first || other->culprit.completion < first->culprit.completion)) first = std::move(other);
}

// Goes through the items by the call of their enqueues, and compares each with those that were certainly enqueued
// before it: the one of these that stayed longest must not have been there when the item came out.
std::optional<QueueFault> fault_of_order(const QueueRecord& queue, const std::vector<Stay>& stays) {
  std::vector<const Stay*> by_call;
  for (const Stay& stay : stays) {
    if (stay.out != not_returned) by_call.push_back(&stay);
  }
  std::sort(by_call.begin(), by_call.end(), [](const Stay* a, const Stay* b) { return a->called < b->called; });
  const Stay *longest = nullptr, *passed_over = nullptr, *instead = nullptr;
  auto earlier = stays.begin();
  for (const Stay* later : by_call) {
    for (; earlier != stays.end() && earlier->in < later->called; ++earlier) {
      if (longest == nullptr || earlier->until > longest->until) longest = &*earlier;
    }
    if (longest == nullptr || longest->until < later->out) continue;
    if (instead != nullptr && instead->out < later->out) continue;
    passed_over = longest;
    instead = later;
  }
  if (instead == nullptr) return std::nullopt;
  return fault_with({passed_over, instead}, stays, queue,
                    {.kind = QueueFault::Kind::overtaken, .culprit = queue.items[instead->item].dequeue});
}

// A few items of which, from the call of `empty` to its return, at least one was always in the queue.
std::vector<const Stay*> fillers(const std::vector<Stay>& stays, OperationPlace empty) {
  std::vector<const Stay*> chain;
  const Stay* longest = nullptr;
  auto next = stays.begin();
  for (std::uint64_t at = empty.call; at < empty.completion; at = longest->until) {
    for (; next != stays.end() && next->in <= at; ++next) {
      if (longest == nullptr || next->until > longest->until) longest = &*next;
    }
    chain.push_back(longest);
  }
  return chain;
}

std::optional<QueueFault> empty_fault(const QueueRecord& queue, const std::vector<Stay>& stays) {
  std::vector<std::pair<std::uint64_t, std::uint64_t>> filled;  // periods without a gap
  for (const Stay& stay : stays) {
    if (stay.in >= stay.until) continue;
    if (filled.empty() || filled.back().second < stay.in) {
      filled.emplace_back(stay.in, stay.until);
    } else {
      filled.back().second = std::max(filled.back().second, stay.until);
    }
  }
  const OperationPlace* first = nullptr;
  for (const OperationPlace& empty : queue.empties) {
    const auto after = std::upper_bound(filled.begin(), filled.end(), std::pair(empty.call, not_returned));
    const bool was_full = after != filled.begin() && std::prev(after)->second >= empty.completion;
    if (was_full && (first == nullptr || empty.completion < first->completion)) first = &empty;
  }
  if (first == nullptr) return std::nullopt;
  return fault_with(fillers(stays, *first), stays, queue, {.kind = QueueFault::Kind::not_empty, .culprit = *first});
}

// An item that was there before the last dequeue that found the queue empty must have come out, even if nobody saw it.
std::optional<QueueFault> loss_at_the_end(const QueueRecord& queue, const std::vector<Stay>& stays) {
  const auto last = std::max_element(queue.empties.begin(), queue.empties.end(),
                                     [](OperationPlace a, OperationPlace b) { return a.call < b.call; });
  if (last == queue.empties.end()) return std::nullopt;
  const auto lost = std::find_if(stays.begin(), stays.end(), [&](const Stay& stay) {
    return stay.missing && stay.in < last->call && stay.until == not_returned;
  });
  if (lost == stays.end()) return std::nullopt;
  return fault_with({&*lost}, stays, queue, {.kind = QueueFault::Kind::not_empty, .culprit = *last});
}

}  // namespace

std::optional<QueueFault> fault_of_item(const QueueRecord& queue, std::size_t item, QueuePromise promise) {
  const QueueItem& one = queue.items[item];
  if (!one.came_out()) return std::nullopt;
  if (one.failed || one.enqueue.call > one.dequeue.completion) {
    return QueueFault{.kind = QueueFault::Kind::phantom, .culprit = one.dequeue, .items = {item}};
  }
  if (one.again.call != not_returned && promise == QueuePromise::fifo) {
    return QueueFault{.kind = QueueFault::Kind::duplicate, .culprit = one.again, .items = {item}};
  }
  return std::nullopt;
}

std::optional<QueueFault> fault_of(const QueueRecord& queue, QueuePromise promise) {
  std::optional<QueueFault> first;
  for (std::size_t item = 0; item < queue.items.size(); ++item) keep_first(first, fault_of_item(queue, item, promise));
  const std::vector<Stay> stays = stays_in(queue);
  if (promise == QueuePromise::total) {
    keep_first(first, loss_at_the_end(queue, stays));
  } else {
    keep_first(first, fault_of_order(queue, stays));
    keep_first(first, empty_fault(queue, stays));
  }
  return first;
}

std::vector<QueueFault> faults_of(const QueueRecord& queue, QueuePromise promise) {
  std::vector<QueueFault> all;
  const auto add = [&](std::optional<QueueFault> fault) {
    if (fault) all.push_back(std::move(*fault));
  };
  for (std::size_t item = 0; item < queue.items.size(); ++item) add(fault_of_item(queue, item, promise));
  const std::vector<Stay> stays = stays_in(queue);
  add(loss_at_the_end(queue, stays));
  if (promise == QueuePromise::total) return all;
  add(fault_of_order(queue, stays));
  add(empty_fault(queue, stays));
  return all;
}

}  // namespace ordeal::checker
