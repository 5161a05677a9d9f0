// The step `await: {clients: continue}`: the load's clients and watches go on after the faults have healed.
//
// The idea: a client that is not served is compared with new clients, one at each healthy voter. Only the time in which
// some of these can write counts against the target. For a client at n2 whose requests keep failing:
//
//   new clients write at   so                                       verdict
//   n1, n2, n3             its session or connection is stuck       unavailable after the service bound
//   n1, n3                 n2 does not forward, or is behind        unavailable after the recovery bound
//   n1                     followers may reject all writes          exempt, unless the target has `forwards-writes`
//   no node                the whole cluster is stuck               the service probe decides

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/run/executor/service.h"
#include "harness/spec/script/reserved_keys.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

constexpr script::Duration control_interval = std::chrono::milliseconds(500);
constexpr int failures_of_stuck_client = 3;  // a single request may be lost, and take its whole timeout

}  // namespace

StepOutcome Service::await_clients(const script::Await& await) const {
  if (!run_.script.has_load) return passed("there is no load");
  run_.clients.expect_progress(membership_.healthy_voters());
  StepOutcome outcome = diagnose_clients(
      run_.faults.with_tcp_backoff(std::max(await.within.value_or(run_.service_bound), run_.service_bound)));
  run_.clients.expect_progress({});
  if (outcome.failed() && await.may_not_happen) outcome.end = StepEnd::missed;
  return outcome;
}

Observation Service::observe_clients() const {
  const LoadProgress progress = run_.clients.load_progress();
  return {.holds = progress.waiting.empty() && progress.streams_behind == 0};
}

StepOutcome Service::diagnose_clients(Duration bound) const {
  const Duration recovery_bound = std::max(bound, run_.script.settings.recovery_within);
  const nemesis::Nodes healthy = membership_.healthy_voters();
  const Time began = run_.now();
  Time last_served = began, last_outage = began;
  std::map<nemesis::Node, Time> serving_since;
  while (run_.now() - began < 2 * recovery_bound && !run_.must_end()) {
    if (run_.poll(control_interval, [this] { return observe_clients(); }).holds == true) return passed("");
    if (run_.has_active_fault() || healthy != membership_.healthy_voters())
      return {StepEnd::skipped, "a fault is active"};
    const nemesis::Nodes serving = nodes_that_write(healthy);
    (serving.empty() ? last_outage : last_served) = run_.now();
    if (run_.now() - last_served > bound) return {StepEnd::timed_out, "neither the load nor new clients were served"};
    std::erase_if(serving_since, [&](const auto& one) { return !serving.contains(one.first); });
    for (const nemesis::Node& node : serving) serving_since.try_emplace(node, run_.now());

    LoadProgress progress = run_.clients.load_progress();
    if (serving.size() == 1 && !run_.target.forwards_writes) {
      std::erase_if(progress.waiting, [&](const WaitingClient& client) { return !serving.contains(client.node); });
      if (progress.waiting.empty()) return passed(fmt::format("only {} accepts writes", *serving.begin()));
    }
    const bool is_overdue = run_.now() - last_outage > recovery_bound;
    const auto stuck = std::ranges::find_if(progress.waiting, [&](const WaitingClient& client) {
      return client.failures >= failures_of_stuck_client &&
             (serving.contains(client.node) ? run_.now() - serving_since.at(client.node) > bound : is_overdue);
    });
    const auto unavailable = [&](StepFailure failure, const std::string& what) {
      return blamed(failure, fmt::format("{} for {}, although new clients could write at {}", what,
                                         duration_text(run_.now() - began), fmt::join(serving, ", ")));
    };
    if (stuck != progress.waiting.end())
      return unavailable(StepFailure::stuck_client,
                         fmt::format("the requests of a client at {} failed ({})", stuck->node, stuck->error));
    if (is_overdue && progress.waiting.empty() && progress.streams_behind > 0)
      return unavailable(StepFailure::stalled_watch, "a watch did not receive an acknowledged change");
  }
  return {StepEnd::missed, "a client was not served, but it sent too few requests, or new clients failed as well"};
}

}  // namespace ordeal::harness
