// Did writes succeed whenever the cluster should have served them? Judged under load, by the faults that the nemesis
// recorded. Pure; one thread at a time.
//
// The idea: a fixed majority of the nodes that all run and all hear each other must be able to write, whatever happens
// to the other nodes. So while one such set stays whole, no wait for a write may be longer than a bound:
//
//   n1 n2 n3 n4 n5      5.0 s  n1 is killed           {n2..n5} lasts on
//                       9.0 s  n2 is cut off          {n3, n4, n5} lasts on: it has been whole from the start
//                      12.0 s  n1 is started again
//                      14.0 s  n3 is paused           {n3, n4, n5} is broken, {n1, n4, n5} has been whole since 12.0 s
//
// Where faults follow each other closely no majority stays whole for that long, and a dead cluster would go unnoticed.
// So shorter calms (times in which one majority stays whole) count as well. A single one proves nothing, since an
// election may fail. But a calm longer than a third of the bound (at least 2 s) should have been enough for a write.
// What the calms within one wait last beyond that third is added up, and the sum must not exceed the bound either:
//
//   calms of 5, 2, 7, 6, 6 and 5 s, and no write throughout, under a bound of 10 s:  1.7 + 0 + 3.7 + 2.7 + 2.7 = 10.8 s
//
// A system that needs the time t to recover from each fault passes if t is below a third of the bound, or if every calm
// is longer than t.
//
// Which nodes are healthy, and since when, is decided in cluster_health.h. A wait counts only while a client wants to
// write and the harness was awake: of each silence between two recorded events at most one second counts. And it counts
// only if at least three writes failed or timed out meanwhile at healthy nodes, and writes still fail or hang there
// when the bound has passed: clients that all use a stopped leader or a removed node have asked nobody else. Clients
// with a long timeout send few writes, so a single one suffices if it began after the third and hung for another.
//
// Waits beyond the bound in which no majority stayed whole for long enough are not judged; the summary names their
// length and the reason. Time in which writes succeeded is judged whatever was struck. If more than half of the load
// could not be judged, the verdict is not-exercised.
//
// The same rules apply to all writes together, and to the writes of each group that the history describes. A group
// needs the quorums of Topology::quorums_of() in place of the majority.
//
// While no fault is active, the bound also applies to each key (key_outages.h).

#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "checker/event.h"
#include "checker/event_check.h"

namespace ordeal::checker {

struct AvailabilityOptions {
  std::vector<std::string> nodes;                              // the voters at the start; no learners
  std::chrono::nanoseconds within = std::chrono::seconds(10);  // the longest wait for a write
  std::chrono::nanoseconds starts_within{0};                   // how long a restarted node may refuse connections
};

class AvailabilityCheck {
 public:
  explicit AvailabilityCheck(AvailabilityOptions options);
  ~AvailabilityCheck();
  AvailabilityCheck(const AvailabilityCheck&) = delete;
  AvailabilityCheck& operator=(const AvailabilityCheck&) = delete;

  void begin(std::chrono::nanoseconds load_began);  // from here on writes are expected
  void end(std::chrono::nanoseconds load_ended);    // from here on no more
  void observe(const Event& event);                 // in the order of the history

  Finding finding() const;            // unavailable: with the times, the set, and what was struck meanwhile
  NamedViolations anomalies() const;  // all outages, that of finding() first

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::checker
