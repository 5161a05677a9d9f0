#include "harness/study/target/cluster_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <thread>
#include <utility>

#include "harness/cluster/adapter/adapter.h"
#include "harness/record/redaction/printable.h"
#include "harness/run/load/run_adapter.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/text/quantities.h"
#include "os/log.h"
#include "workloads/workload.h"

namespace ordeal::harness {

ClusterClient::ClusterClient(const Target& target, NodeProcesses& cluster)
    : cluster_(cluster),
      spec_(target.client),
      service_timeout_(std::max({Plan().recovery_within, target.elects_within, target.ready_within})),
      served_last_(cluster.serving_nodes().front()) {
  spec_.guide = cluster.guide();
  spec_.access = cluster.access();
  if (!spec_.running) return;
  AdapterAbilities abilities = spec_.running->start();
  spec_.operations = std::move(abilities.operations);
  spec_.reads = std::move(abilities.reads);
  spec_.declares_padding = abilities.padding;
}

ClientOptions ClusterClient::options_at(const nemesis::Node& node) const {
  return {.client = spec_, .node = node, .address = cluster_.endpoint(node)};
}

std::string ClusterClient::why_unable(const std::string& f) const {
  return why_not_able(spec_, f, "linearizable");
}

TracedOutcome ClusterClient::perform_anywhere(const workloads::Operation& operation) {
  using namespace std::chrono_literals;
  const auto start = std::chrono::steady_clock::now();
  bool has_warned = false;
  while (true) {
    TracedOutcome outcome;
    std::vector<TracedRequest> round;
    for (const nemesis::Node& node : cluster_.serving_nodes()) {
      outcome = perform_once(options_at(node), operation, check_request_timeout);
      if (outcome.ok()) {
        served_last_ = node;
        return outcome;
      }
      if (!outcome.requests.empty()) round.push_back(outcome.requests.front());
    }
    outcome.requests = std::move(round);
    const auto elapsed = std::chrono::steady_clock::now() - start;
    if (elapsed >= service_timeout_) return outcome;
    if (elapsed > 5s && !std::exchange(has_warned, true)) {
      os::log_info("no {} has succeeded yet (last error: {}); retrying for up to {}", operation.f,
                   printable(outcome.error), duration_text(service_timeout_));
    }
    std::this_thread::sleep_for(50ms);
  }
}

TracedOutcome ClusterClient::await_service() {
  if (why_unable("write").empty()) return perform_anywhere({"write", "first", 1});
  // None changes what the examples of the workloads expect.
  for (const workloads::Operation& operation :
       {workloads::Operation{"dequeue", "probe", checker::Nil{}}, workloads::LogSpec::examples().front().operation,
        workloads::ListAppendSpec::examples().at(1).operation}) {
    if (spec_.running && spec_.running->does_itself(operation.adapter_name())) return perform_anywhere(operation);
  }
  return {{checker::EventType::ok, checker::Nil{}, ""}};
}

}  // namespace ordeal::harness
