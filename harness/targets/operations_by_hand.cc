#include "harness/targets/operations_by_hand.h"

#include <fmt/format.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <exception>

#include "checker/formats/event_fields.h"
#include "harness/clients/adapter.h"
#include "harness/report/model/operations.h"
#include "workloads/workload.h"

namespace ordeal::harness {

namespace {

using checker::EventType;

// Why the client cannot perform the operation, or one of the requests that it consists of; empty: it can.
std::string why_unplayable(const ClientSpec& client, const WhyNotAble& why_not, const workloads::Operation& operation,
                           const std::vector<std::string>& requests) {
  if (client.running && client.running->does_itself(operation.adapter_name())) return "";
  if (operation.steps == nullptr) return why_not(operation.f);
  for (const std::string& request : requests) {
    if (std::string why = why_not(request); !why.empty()) return why;
  }
  return "";
}

std::string came_text(const workloads::Operation& operation, const Outcome& outcome) {
  if (outcome.type != EventType::ok) return fmt::format("{}: {}", checker::name_of(outcome.type), outcome.error);
  return operation.f == "read" ? "ok " + value_text(outcome.value) : "ok";
}

std::string wanted_text(const workloads::Example& expected) {
  const std::string type(checker::name_of(expected.type));
  return expected.seen ? type + " " + value_text(*expected.seen) : type;
}

// Tries the operations of one workload, up to the first one that goes wrong.
template <typename Spec>
void try_workload(const ClientOptions& options, const WhyNotAble& why_not, std::chrono::nanoseconds timeout,
                  std::vector<TriedOperation>& tried) {
  const std::string workload(Spec::name);
  for (const workloads::Example& expected : Spec::examples()) {
    const workloads::Operation& operation = expected.operation;
    if (const std::string why = why_unplayable(options.client, why_not, operation, Spec().requests()); !why.empty()) {
      tried.push_back({.workload = workload, .what = operation.f, .came = why, .unsupported = true});
      return;
    }
    const Outcome outcome = operate_once(options, operation, timeout);
    const std::string argument = operation.value.is_nil() ? "" : " " + value_text(operation.value);
    TriedOperation& one = tried.emplace_back(
        TriedOperation{.workload = workload, .what = operation.f + argument, .came = came_text(operation, outcome)});
    if (outcome.type == expected.type && (!expected.seen || outcome.value == *expected.seen)) continue;
    one.wrong = wanted_text(expected);
    return;
  }
}

}  // namespace

Outcome operate_once(const ClientOptions& options, const workloads::Operation& operation,
                     std::chrono::nanoseconds timeout) {
  boost::asio::io_context loop{1};
  const std::unique_ptr<Client> client = make_client(options, loop);
  Outcome outcome;
  boost::asio::co_spawn(loop, client->invoke(operation, timeout), [&](const std::exception_ptr& reason, Outcome came) {
    if (reason) std::rethrow_exception(reason);
    outcome = std::move(came);
  });
  loop.run();
  return outcome;
}

std::vector<TriedOperation> try_operations(const ClientOptions& options, const WhyNotAble& why_not,
                                           std::chrono::nanoseconds timeout) {
  std::vector<TriedOperation> tried;
  workloads::Workloads::for_each(
      [&]<typename Spec>(std::type_identity<Spec>) { try_workload<Spec>(options, why_not, timeout, tried); });
  return tried;
}

}  // namespace ordeal::harness
