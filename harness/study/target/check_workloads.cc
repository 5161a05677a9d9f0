#include "harness/study/target/check_workloads.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <exception>
#include <utility>

#include "checker/formats/event_fields.h"
#include "harness/cluster/adapter/adapter.h"
#include "harness/cluster/clients/wire_value.h"
#include "harness/record/events/operations.h"
#include "harness/transport/base64.h"
#include "workloads/workload.h"

namespace ordeal::harness {
namespace {

// Why the client cannot perform the operation, or one of the requests that it consists of; empty: it can.
std::string why_skipped(const ClientSpec& client, const WhyNotAble& why_not, const workloads::Operation& operation,
                        const std::vector<std::string>& requests) {
  if (client.running && client.running->does_itself(operation.adapter_name())) return "";
  if (operation.steps == nullptr) return why_not(operation.f);
  for (const std::string& request : requests) {
    if (std::string why = why_not(request); !why.empty()) return why;
  }
  return "";
}

TargetTestResult compare_with_example(const std::string& workload, const workloads::Example& expected,
                                      TracedOutcome outcome) {
  const workloads::Operation& operation = expected.operation;
  std::string text =
      fmt::format("{}{}: {}", operation.f, operation.value.is_nil() ? "" : " " + value_text(operation.value),
                  checker::name_of(outcome.type));
  if (!outcome.ok()) text += ": " + outcome.error;
  if (outcome.ok() && operation.f == "read") text += " " + value_text(outcome.value);
  if (outcome.type == expected.type && (!expected.seen || outcome.value == *expected.seen)) {
    return {TestStatus::passed, workload, text};
  }
  text += fmt::format("; expected {}{}", checker::name_of(expected.type),
                      expected.seen ? " " + value_text(*expected.seen) : "");
  return {TestStatus::failed, workload, text, std::move(outcome.requests),
          expected.seen ? encoding_hint(outcome.value, *expected.seen, "") : ""};
}

}  // namespace

std::string encoding_hint(const checker::Value& read, const checker::Value& written, const std::string& otherwise) {
  const std::string* text = read.get_if<std::string>();
  const std::optional<std::string> decoded = text != nullptr ? from_base64(*text) : std::nullopt;
  const bool is_encoded = decoded && history_value(*decoded) == written;
  return is_encoded ? "the server returns values in base64; add `encoding: base64` to the read" : otherwise;
}

TracedOutcome perform_once(ClientOptions options, const workloads::Operation& operation,
                           std::chrono::nanoseconds timeout) {
  std::vector<TracedRequest> requests;
  options.trace = [&](Exchange exchange) {
    requests.push_back({std::move(exchange.request), std::move(exchange.response)});
  };
  boost::asio::io_context loop{1};
  const std::unique_ptr<Client> client = make_client(options, loop);
  Outcome outcome;
  boost::asio::co_spawn(loop, client->invoke(operation, timeout),
                        [&](const std::exception_ptr& reason, Outcome result) {
                          if (reason) std::rethrow_exception(reason);
                          outcome = std::move(result);
                        });
  loop.run();
  return {std::move(outcome), std::move(requests)};
}

std::vector<TargetTestResult> check_workloads(const ClientOptions& options, const WhyNotAble& why_not,
                                              std::chrono::nanoseconds timeout,
                                              const std::vector<std::string>& excluded) {
  std::vector<TargetTestResult> results;
  const auto check = [&](const std::string& workload, const std::vector<workloads::Example>& examples,
                         const std::vector<std::string>& requests) {
    for (const workloads::Example& example : examples) {
      const std::string why = std::ranges::count(excluded, workload) > 0
                                  ? "excluded by `unsupported.workloads`"
                                  : why_skipped(options.client, why_not, example.operation, requests);
      results.push_back(why.empty()
                            ? compare_with_example(workload, example, perform_once(options, example.operation, timeout))
                            : TargetTestResult{TestStatus::skipped, workload, example.operation.f + ": " + why});
      if (results.back().status != TestStatus::passed) return;
    }
  };
  workloads::Workloads::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    check(std::string(Spec::name), Spec::examples(), Spec().requests());
  });
  return results;
}

}  // namespace ordeal::harness
