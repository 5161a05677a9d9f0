// The promises weaker than linearizability that a register may make.  Plain values; any thread.
//
// The names are those of the literature: the guarantees for a session are those of Terry et al. 1994; ordered
// sequential consistency, which ZooKeeper promises, is that of Lev-Ari et al. 2017. A session is one process of a
// history. Each register is judged by itself; what reads of several keys show together is judged in
// checker/transactions.

#pragma once

#include <bitset>
#include <cstdint>
#include <string_view>
#include <vector>

namespace ordeal::checker {

// A demand on the order in which a register held its values: when must 1 have come before 2?
enum class Demand : std::uint8_t {
  monotonic_reads,      // a process read 1 and then 2
  read_your_writes,     // a process wrote 1 and then read 2
  monotonic_writes,     // a process wrote 1 and then 2
  writes_follow_reads,  // a process read 1 and then wrote 2
  atomic_cas,           // a cas replaced 1 by 2; no other value may come between them
  real_time,            // 1 had been read or written before the write of 2 was called
};
using Demands = std::bitset<6>;
Demands demands(std::initializer_list<Demand> all);

struct SessionPromise {
  std::string_view name;     // "monotonic-reads"
  std::string_view meaning;  // "each key by itself: ..."
  Demands demands;
};
// The strongest first.
const std::vector<SessionPromise>& session_promises();
const SessionPromise* session_promise_named(std::string_view name);  // nullptr: there is none

}  // namespace ordeal::checker
