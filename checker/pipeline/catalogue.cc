#include "checker/pipeline/catalogue.h"

#include <algorithm>

#include "checker/bank/bank_check.h"
#include "checker/causal_reverse/causal_reverse_check.h"
#include "checker/counter/counter_check.h"
#include "checker/counter/counter_judge.h"
#include "checker/lease/lease_check.h"
#include "checker/lock/lock_check.h"
#include "checker/lock/reentrant_lock.h"
#include "checker/log/log_check.h"
#include "checker/monotonic/monotonic_check.h"
#include "checker/queue/queue_check.h"
#include "checker/sessions/session_check.h"
#include "checker/set/set_check.h"
#include "checker/transactions/transaction_check.h"
#include "checker/unique/unique_check.h"
#include "checker/watch/watch_check.h"

namespace ordeal::checker {
namespace {

constexpr std::string_view at_one_moment =
    "linearizable: each operation takes effect atomically between its invocation and its completion";

TransactionPromise no_forks() {
  return {.model = Consistency::snapshot_isolation, .options = {}};
}

std::unique_ptr<EventCheck> free_lock_check() {
  auto check = std::make_unique<LockCheck>();
  check->begin_with("free");
  return check;
}

std::vector<Judge> table() {
  std::vector<Judge> all{
      {.name = "register", .operations = "read -> v, write v", .promise = at_one_moment, .model = ModelName::register_},
      {.name = "cas-register",
       .operations = "read -> v, write v, cas [expected, new]",
       .promise = at_one_moment,
       .model = ModelName::cas_register},
      {.name = "kv",
       .operations = "get -> v, put v, delete, cas [expected, new]",
       .promise = at_one_moment,
       .model = ModelName::kv},
      {.name = "mutex",
       .operations = "acquire, release (or lock, unlock)",
       .promise = "linearizable: the lock is never acquired while it is held",
       .model = ModelName::mutex,
       .weaker = "reentrant-mutex"},
      {.name = "owned-mutex",
       .operations = "acquire, release; the value names the owner (default: the process)",
       .promise = "linearizable: the lock is never acquired while it is held, and only its owner releases it",
       .model = ModelName::owned_mutex},
      {.name = "reentrant-mutex",
       .operations = "acquire, release (or lock, unlock)",
       .promise = "linearizable: one process at a time holds the lock, and may acquire it again",
       .event_check = reentrant_lock_judge},
      {.name = "lock",
       .operations = "acquire -> fencing token, release, read -> the last token",
       .promise = "linearizable: one process at a time holds the lock, and fencing tokens increase",
       .event_check = [] { return std::make_unique<LockCheck>(); },
       .check_of_run = free_lock_check,
       .keys_are_independent = true,
       .stops_at_violation = true},
      {.name = "lease",
       .operations = "grant {ttl} -> {lease, ttl}, renew {lease}, revoke {lease}, read -> v or nil",
       .promise = "a key lasts for the TTL of its lease and not much longer, and a lease that has ended stays ended",
       .event_check = [] { return std::make_unique<LeaseCheck>(); }},
      {.name = "kv-append",
       .operations = "get -> \"ab\", put \"a\", append \"b\"",
       .promise = at_one_moment,
       .model = ModelName::kv_append},
      {.name = "list-append",
       .operations = "read -> [1, 2], append 2",
       .promise = at_one_moment,
       .model = ModelName::list_append},
      {.name = "multi-register",
       .operations = "txn [[\"r\", \"x\", nil], [\"w\", \"y\", 2]]; read and write of maps",
       .promise = at_one_moment,
       .model = ModelName::multi_register},
      {.name = "kv-revisions",
       .operations = "get, put, delete, cas; each returns a map with the store's revision",
       .promise = at_one_moment,
       .model = ModelName::kv_revisions},
      {.name = "txn",
       .operations = "txn [[\"append\", x, 1], [\"r\", x, [1]]] or txn [[\"w\", x, 1], [\"r\", x, 1]]",
       .promise = "transactions are strict-serializable, or satisfy the model given by --consistency-model",
       .event_check = [] { return std::make_unique<TransactionCheck>(); },
       .family = ModelFamily::transactions},
      {.name = "bank",
       .operations = "read -> {account: balance}, transfer {from, to, amount}",
       .promise = "the balances in every read add up to the same total, and no balance is negative",
       .event_check = [] { return std::make_unique<BankCheck>(); },
       .family = ModelFamily::bank},
      {.name = "long-fork",
       .operations = "txn [[\"w\", x, 1]], txn [[\"r\", x, 1], [\"r\", y, nil]]",
       .promise = "snapshot-isolation: no two transactions observe writes in conflicting orders; reads may be stale",
       .event_check = [] { return std::make_unique<TransactionCheck>(no_forks()); },
       .family = ModelFamily::long_fork},
      {.name = "causal-reverse",
       .operations = "write v, read -> [v, ...]",
       .promise = "a read that observes a write also observes all writes that completed before that write began; reads "
                  "may be stale",
       .event_check = [] { return std::make_unique<CausalReverseCheck>(); }},
      {.name = "monotonic",
       .operations = "inc -> n or [time, n], read; add -> {val, sts}, read -> [{val, sts}, ...]",
       .promise = "the values that a process observes never decrease, and no value is issued twice",
       .event_check = [] { return std::make_unique<MonotonicCheck>(); }},
      {.name = "unique-ids",
       .operations = "generate -> id",
       .promise = "no id is generated twice",
       .event_check = unique_ids_check},
      {.name = "adya-g2",
       .operations = "insert [key, [a, nil]], insert [key, [nil, b]]",
       .promise = "no G2 on predicates: of two inserts that each require the other's absence, at most one commits",
       .event_check = adya_g2_check},
      {.name = "set",
       .operations = "add v, read -> [v, ...]",
       .promise = "linearizable: a read returns every element known to be present when it began, and only elements "
                  "that were added",
       .event_check = [] { return set_judge(SetPromise::linearizable); },
       .check_of_run = [] { return set_check(); },
       .weaker = "eventual-set",
       .empty = Value(List()),
       .keys_are_independent = true},
      {.name = "eventual-set",
       .operations = "add v, read -> [v, ...]",
       .promise = "nothing is lost: every element known to be present is still present at the end, and no unexpected "
                  "element appears",
       .event_check = [] { return set_judge(SetPromise::eventual); },
       .empty = Value(List())},
      {.name = "counter",
       .operations = "add n, read -> n; or increment -> n",
       .promise = "linearizable: a read returns the sum of the preceding adds, each applied exactly once",
       .event_check = [] { return counter_judge(CounterPromise::linearizable); },
       .check_of_run = [] { return counter_check(); },
       .weaker = "eventual-counter",
       .empty = Value(0),
       .keys_are_independent = true},
      {.name = "eventual-counter",
       .operations = "add n, read -> n; or increment -> n",
       .promise = "nothing is lost: after all adds have completed, the last read of each process returns their sum",
       .event_check = [] { return counter_judge(CounterPromise::eventual); },
       .empty = Value(0)},
      {.name = "queue",
       .operations = "enqueue v, dequeue -> v or nil, drain -> [v, ...]",
       .promise = "linearizable: each enqueued value is dequeued once, in FIFO order",
       .event_check = [] { return queue_judge(QueuePromise::fifo); },
       .check_of_run = [] { return std::make_unique<QueueCheck>(); },
       .weaker = "total-queue",
       .keys_are_independent = true},
      {.name = "total-queue",
       .operations = "enqueue v, dequeue -> v or nil, drain -> [v, ...]",
       .promise =
           "nothing is lost: every enqueued value is dequeued, in any order, before the queue is last seen empty",
       .event_check = [] { return queue_judge(QueuePromise::total); }},
      {.name = "log",
       .operations = "send v -> [offset, v], poll {from} -> [[offset, v], ...]",
       .promise = "each acknowledged record keeps one offset, and consumers receive all records in order",
       .event_check = [] { return log_check(UnseenRecords::checked); },
       .check_of_run = [] { return log_check(UnseenRecords::ignored); }},
      {.name = "watch",
       .operations = "change {k: v} -> revision, watch {from} -> [[revision, k, v, previous], ...]",
       .promise =
           "watchers receive every change exactly once, in order, in whole revisions, with the correct previous value",
       .event_check = [] { return std::make_unique<WatchCheck>(); },
       .stops_at_violation = true},
  };
  for (const SessionPromise& promise : session_promises()) {
    all.push_back({.name = promise.name,
                   .operations = "read -> v, write v, cas [expected, new]",
                   .promise = promise.meaning,
                   .event_check = [&promise] { return session_judge({&promise}); },
                   .stronger = ModelName::cas_register});
  }
  return all;
}

}  // namespace

const std::vector<Judge>& judges() {
  static const std::vector<Judge> all = table();
  return all;
}

const Judge* judge_named(std::string_view name) {
  const auto found = std::ranges::find(judges(), name, &Judge::name);
  return found == judges().end() ? nullptr : &*found;
}

const Judge* judge_of_check(std::string_view check) {
  const auto found = std::ranges::find(judges(), check, &Judge::name_in_plans);
  return found == judges().end() ? nullptr : &*found;
}

}  // namespace ordeal::checker
