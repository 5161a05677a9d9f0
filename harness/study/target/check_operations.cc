#include "harness/study/target/check_operations.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <thread>
#include <utility>

#include "harness/record/events/operations.h"
#include "harness/spec/schema/units.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

// How to make the client recognize a response.
std::string rule_hint(const ClusterClient& client, const char* for_templates, const char* for_adapter) {
  const ClientKind kind = client.spec().kind;
  return kind == ClientKind::templated ? for_templates : kind == ClientKind::adapter ? for_adapter : "";
}

void check_each_workload(const Target& target, const ClusterClient& client, const ReportTest& report) {
  const ClientOptions options = client.options_at(client.preferred_node());
  const auto why_not = [&](const std::string& f) { return client.why_unable(f); };
  bool any_ran = false;
  for (const auto& result : check_workloads(options, why_not, check_request_timeout, target.unsupported_workloads)) {
    any_ran = any_ran || result.status != TestStatus::skipped;
    report(result);
  }
  if (!any_ran) report({TestStatus::failed, "workloads", "the client supports the operations of no workload"});
}

// A run would take a response such as "null" for a value that nobody wrote, and an error for an outage.
TargetTestResult check_missing_key(const ClusterClient& client) {
  const TracedOutcome outcome = perform_once(client.options_at(client.preferred_node()),
                                             {"read", "missing", checker::Nil{}}, check_request_timeout);
  if (outcome.ok() && outcome.value.is_nil()) return {TestStatus::passed, "missing key", "read: ok nil"};
  return {TestStatus::failed, "missing key",
          fmt::format("read: {}; expected ok nil",
                      outcome.ok() ? "ok " + value_text(outcome.value) : "fail: " + outcome.error),
          outcome.requests,
          rule_hint(client, "add a rule {is: absent, ...} that matches this response to `responses` of the read",
                    "make the adapter respond with the type ok and the value null")};
}

// A large value can delay the heartbeats of a slow server, so that an election interrupts the request.
TracedOutcome perform_with_retries(const ClientOptions& options, const workloads::Operation& operation) {
  for (int attempt = 1;; ++attempt) {
    TracedOutcome outcome = perform_once(options, operation, check_request_timeout);
    if (outcome.ok() || options.value_bytes == 0 || attempt == 4) return outcome;
    std::this_thread::sleep_for(attempt * std::chrono::milliseconds(250));
  }
}

// Writes each value to one key and reads it back. A stale read is for a run to report, so a read may be repeated.
TargetTestResult check_round_trips(const ClientOptions& options, const std::string& key, const checker::List& values,
                                   TargetTestResult result) {
  using namespace std::chrono_literals;
  for (const checker::Value& value : values) {
    TracedOutcome outcome = perform_with_retries(options, {"write", key, value});
    std::string text = value.is_nil() ? "delete" : "write " + value_text(value);
    if (outcome.ok()) text += ", then read";
    for (int attempt = 0; attempt < 20 && outcome.ok(); ++attempt) {
      outcome = perform_with_retries(options, {"read", key, checker::Nil{}});
      if (outcome.value == value) break;
      std::this_thread::sleep_for(50ms);
    }
    if (outcome.ok() && outcome.value == value) continue;
    return {TestStatus::failed, result.label,
            fmt::format("{}: {}; expected ok {}", text,
                        outcome.ok() ? "ok " + value_text(outcome.value) : outcome.error, value_text(value)),
            outcome.requests, encoding_hint(outcome.value, value, result.hint)};
  }
  return result;
}

TargetTestResult check_delete(const ClusterClient& client) {
  if (std::string why = client.why_unable("delete"); !why.empty()) return {TestStatus::skipped, "delete", why};
  return check_round_trips(
      client.options_at(client.preferred_node()), "deleted", {1, checker::Nil{}, checker::Nil{}, 2},
      {.label = "delete",
       .text = "a deleted key is absent, and can be deleted and written again",
       .hint = rule_hint(client, "correct `delete`; if it rejects a missing key, add a rule {is: absent, ...} to it",
                         "make the adapter remove the key, and respond with ok even if the key is missing")});
}

TargetTestResult check_large_value(Target target, const ClusterClient& client) {
  constexpr const char* label = "large value";
  target.client = client.spec();
  ClientOptions options = client.options_at(client.preferred_node());
  options.value_bytes = max_value_bytes(target);
  if (options.value_bytes == 0) {
    return {TestStatus::skipped, label,
            padding_capacity(target.client) > 0 ? "set `limits.value-bytes` to test large values"
                                                : "the client does not pad values"};
  }
  const std::string size = size_text(options.value_bytes);
  TargetTestResult result = check_round_trips(
      options, "large", {19},  // not an octal number
      {.label = label,
       .text = "wrote and read " + size,
       .hint = fmt::format("set `limits.value-bytes` below {}, or to 0 if values cannot have leading zeros", size)});
  if (result.status == TestStatus::passed || target.client.declares_padding) return result;
  return {TestStatus::skipped, label, result.text + "; " + result.hint};  // the target file made no such claim
}

TargetTestResult check_one_node(const ClusterClient& client, const nemesis::Node& node) {
  constexpr const char* label = "every node";
  const ClientOptions redirected = client.options_at(node);
  ClientOptions direct = redirected;
  direct.client.guide.reset();
  TargetTestResult result{TestStatus::passed, label, "requests are served directly or forwarded to the leader"};
  for (const workloads::Operation& operation :
       {workloads::Operation{"write", "at-" + node, 1}, workloads::Operation{"read", "at-" + node, checker::Nil{}}}) {
    TracedOutcome outcome = perform_once(direct, operation, check_request_timeout);
    if (!outcome.ok() && outcome.error != not_leader) {
      return {TestStatus::failed, label, fmt::format("a {} returned the error {}", operation.f, outcome.error),
              outcome.requests,
              rule_hint(
                  client,
                  "if this only means that the node is not the leader, add a rule {is: not-leader, ...} to `responses`",
                  "if this only means that the node is not the leader, make the adapter respond with the type fail and "
                  "the error not-leader")};
    }
    if (!outcome.ok()) {
      result.text = "clients are redirected to the leader";
      outcome = perform_once(redirected, operation, check_request_timeout);
    }
    if (!outcome.ok()) {
      return {TestStatus::failed, label, "requests are rejected with not-leader, and clients cannot find the leader",
              outcome.requests, "define `leader`, or include the leader's address in the response"};
    }
    // Nil is only stale, which is for a run to report.
    if (operation.f == "read" && !outcome.value.is_nil() && outcome.value != checker::Value(1)) {
      return {TestStatus::failed, label, "a read returned " + value_text(outcome.value) + " after a write of 1",
              outcome.requests,
              encoding_hint(
                  outcome.value, 1,
                  rule_hint(client, "narrow `value`, or add a rule that matches this response to `responses`", ""))};
    }
  }
  return result;
}

// Nodes that behave alike share a result.
void check_every_node(const Target& target, const std::vector<nemesis::Node>& nodes, const ClusterClient& client,
                      const ReportTest& report) {
  using namespace std::chrono_literals;
  std::map<std::string, std::pair<TargetTestResult, std::vector<nemesis::Node>>> groups;
  // A follower may learn of the first leader a little later.
  const auto deadline = std::chrono::steady_clock::now() + std::min<std::chrono::nanoseconds>(target.elects_within, 5s);
  for (const nemesis::Node& node : nodes) {
    TargetTestResult result = check_one_node(client, node);
    while (result.status == TestStatus::failed && std::chrono::steady_clock::now() < deadline) {
      std::this_thread::sleep_for(50ms);
      result = check_one_node(client, node);
    }
    auto& [example, members] = groups[result.text];
    example = result;
    members.push_back(node);
  }
  for (auto& [text, group] : groups) {
    group.first.text = fmt::format("{}: {}", fmt::join(group.second, ", "), text);
    report(group.first);
  }
}

// A stale read is for a run to report, so each node has as long as after a fault.
TargetTestResult check_replication(const std::vector<nemesis::Node>& nodes, const ClusterClient& client) {
  constexpr const char* label = "replication";
  const nemesis::Node writer = client.preferred_node();
  if (!perform_once(client.options_at(writer), {"write", "replicated", 1}, check_request_timeout).ok())
    return {TestStatus::skipped, label, "a write failed at " + writer};
  const auto deadline = std::chrono::steady_clock::now() + client.service_timeout();
  for (auto node = nodes.begin(); node != nodes.end();) {
    const TracedOutcome read =
        perform_once(client.options_at(*node), {"read", "replicated", checker::Nil{}}, check_request_timeout);
    if (!read.ok()) return {TestStatus::skipped, label, "a read failed at " + *node};
    if (!read.value.is_nil()) {
      ++node;
    } else if (std::chrono::steady_clock::now() < deadline) {
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
    } else {
      return {TestStatus::failed, label,
              fmt::format("a key that was written at {} is still missing at {} after {}", writer, *node,
                          duration_text(client.service_timeout())),
              read.requests,
              "give the nodes each other's addresses in `command`, or set `nodes: 1` if the server does not replicate"};
    }
  }
  return {TestStatus::passed, label, fmt::format("clients of every node find a key that was written at {}", writer)};
}

}  // namespace

void check_operations(const Target& target, const std::vector<nemesis::Node>& nodes, const ClusterClient& client,
                      const ReportTest& report) {
  check_each_workload(target, client, report);
  if (!client.reads_and_writes()) return;
  report(check_missing_key(client));
  check_every_node(target, nodes, client, report);
  if (nodes.size() > 1) report(check_replication(nodes, client));
  report(check_delete(client));
  report(check_large_value(target, client));
}

}  // namespace ordeal::harness
