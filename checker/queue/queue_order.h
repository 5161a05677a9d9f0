// Can a first-in-first-out queue have given these answers?  Pure; any thread.
//
// Each value is enqueued only once. Then a history of answered operations fits a queue exactly if it contains none of
// these (Henzinger, Sezgin, Vafeiadis, "Aspect-Oriented Linearizability Proofs", CONCUR 2013):
//
//   phantom     a value came out that was never enqueued, or whose enqueue failed or was called only later
//   duplicate   a value came out twice
//   reordered   3 was enqueued wholly before 4, and came out wholly after it; if it never came out it is *lost*
//   empty       a dequeue found the queue empty, although there was something in it all the time. A value is certainly
//               there from the return of its enqueue to the call of its dequeue; if such periods join without a
//               gap, the queue was never empty
//
// Unanswered operations need no search:
//
//   - An unanswered enqueue took effect if its value came out; if not, nobody misses it. It counts as never returning.
//   - An unanswered dequeue may have taken one of the values that never came out, at any time after its call. The value
//     that was enqueued first is assigned to the dequeue that was called first, the second to the second, and so on. No
//     other assignment allows more: exchanging two of them, or skipping one, shortens nobody's stay.
//
//   enqueue 3, enqueue 4; dequeue -> ?; dequeue -> 4     3 went to the dequeue without an answer
//   enqueue 3, enqueue 4; dequeue -> 4; dequeue -> ?     that one was called too late for 3, so 3 is lost
//
// So a queue of n operations is judged exactly in O(n log n).

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "checker/evidence.h"
#include "checker/value.h"

namespace ordeal::checker {

enum class QueuePromise : std::uint8_t {
  fifo,
  // Nothing is lost and nothing is made up. But values may come out in any order and more than once, and a queue may
  // wrongly seem empty, though not at the end.
  total,
};

struct QueueItem {
  Value value = {};
  OperationPlace enqueue = {};  // if its call is nowhere, the value was never enqueued
  bool acknowledged = false, failed = false;
  OperationPlace dequeue = {};  // the one that returned the value; its call is nowhere if there is none
  OperationPlace again = {};    // a second one that returned the same value

  bool came_out() const { return dequeue.call != OperationPlace::nowhere; }
};

// A dequeue that is still open, or whose answer was lost.
struct UnansweredDequeue {
  OperationPlace place;
  bool drains = false;  // a drain: it may have taken any number of values
};

struct QueueRecord {
  std::vector<QueueItem> items;
  std::vector<OperationPlace> empties;                    // dequeues that found the queue empty
  std::map<std::uint64_t, UnansweredDequeue> unanswered;  // by the index of the call
};

struct QueueFault {
  enum class Kind : std::uint8_t {
    overtaken,  // items: the one that was passed over, and the one that came out instead
    not_empty,  // items: those that were in the queue meanwhile, one after the other
    phantom,    // items: the one that came out
    duplicate   // the same
  };

  Kind kind = Kind::overtaken;
  OperationPlace culprit = {};  // the dequeue whose answer is impossible
  std::vector<std::size_t> items = {};
  bool missing = false;  // one of the items was returned by no dequeue ...
  bool lost = false;     // ... and no unanswered dequeue can have taken it
  // The unanswered dequeues that could have taken missing values, and the missing values that they are needed for. None
  // is left for `items`.
  std::vector<OperationPlace> unanswered = {};
  std::vector<std::size_t> also_missing = {};
};

// What is wrong with a single item, whatever the others did.
std::optional<QueueFault> fault_of_item(const QueueRecord& queue, std::size_t item, QueuePromise promise);

// The fault whose culprit returned first.
std::optional<QueueFault> fault_of(const QueueRecord& queue, QueuePromise promise);

// Those of all items, the first of order and of emptiness, and a loss that these two may hide.
std::vector<QueueFault> faults_of(const QueueRecord& queue, QueuePromise promise);

}  // namespace ordeal::checker
