// Does a queue return everything that was put into it, once and in order? Pure; one thread at a time.
//
//   enqueue v   puts a value at the end of the queue that the key names. All values of a queue must differ, except
//               those of enqueues that failed
//   dequeue     removes the first value and returns it; nil: the queue was empty
//   drain       dequeues until nothing is left, and returns the list of removed values, the first one first
//
//   0 enqueue 3 -> ok   0 enqueue 4 -> ok   1 dequeue -> 4   1 dequeue -> nil      3 is lost
//
// This is exact, even if the outcome of some operations is unknown; checker/queue/queue_order.h explains how. The
// exception is a drain: it counts as dequeues at any times between its call and its return, ordered only among
// themselves. So if others dequeue at the same time, it may pass although it was impossible.
//
// Every queue must begin empty. If a value is enqueued a second time, nobody can tell which of the two came out, so
// from then on that queue is `unknown`.

#pragma once

#include <memory>
#include <optional>
#include <string>

#include "checker/event_check.h"
#include "checker/queue/queue_order.h"

namespace ordeal::checker {

class QueueCheck final : public ObjectCheck {
 public:
  explicit QueueCheck(QueuePromise promise = QueuePromise::fifo);
  ~QueueCheck() override;
  QueueCheck(const QueueCheck&) = delete;
  QueueCheck& operator=(const QueueCheck&) = delete;

  void begin_with(const Value& initial) override;  // accepts nil or an empty list
  // Throws MalformedHistory for an enqueue of nil, and for a drain whose answer is no list.
  void observe(const Event& event) override;

  // Faults of a single value are noticed at once. All others are looked for whenever a queue has grown by half, and
  // whenever a small one was drained.
  const std::optional<std::string>& violation() const override;

  Finding finding(const History& history) const override;
  NamedViolations anomalies() const override;
  std::size_t bytes() const override;
  std::string initially() const override { return "empty"; }

 private:
  struct State;
  std::unique_ptr<State> state_;
};

std::unique_ptr<ObjectCheck> queue_judge(QueuePromise promise);

}  // namespace ordeal::checker
