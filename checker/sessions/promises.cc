#include "checker/sessions/promises.h"

#include <algorithm>

namespace ordeal::checker {

Demands demands(std::initializer_list<Demand> all) {
  Demands set;
  for (const Demand demand : all) set.set(static_cast<std::size_t>(demand));
  return set;
}

const std::vector<SessionPromise>& session_promises() {
  using enum Demand;
  const Demands writes = demands({atomic_cas, real_time});
  const Demands sessions = demands({monotonic_reads, read_your_writes, monotonic_writes, writes_follow_reads});
  static const std::vector<SessionPromise> all{
      {.name = "ordered-sequential",
       .meaning =
           "per key: sequentially consistent, and each write takes effect between its invocation and its completion",
       .demands = sessions | writes},
      {.name = "sequential",
       .meaning =
           "per key: one total order of all operations explains every response and preserves the order of each process",
       .demands = sessions | demands({atomic_cas})},
      {.name = "linearizable-writes",
       .meaning = "per key: each write takes effect between its invocation and its completion; reads may be stale",
       .demands = writes},
      {.name = "read-your-writes",
       .meaning = "per key: a process never reads a value older than its own last write",
       .demands = demands({read_your_writes})},
      {.name = "monotonic-reads",
       .meaning = "per key: a process never reads a value older than one that it has already read",
       .demands = demands({monotonic_reads})},
      {.name = "monotonic-writes",
       .meaning = "per key: the writes of a process take effect in the order in which it issued them",
       .demands = demands({monotonic_writes})},
      {.name = "writes-follow-reads",
       .meaning = "per key: a write is ordered after every value that its process has already read",
       .demands = demands({writes_follow_reads})},
  };
  return all;
}

const SessionPromise* session_promise_named(std::string_view name) {
  const auto found = std::ranges::find(session_promises(), name, &SessionPromise::name);
  return found == session_promises().end() ? nullptr : &*found;
}

}  // namespace ordeal::checker
