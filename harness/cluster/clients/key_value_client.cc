#include "harness/cluster/clients/key_value_client.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "harness/cluster/clients/classify.h"
#include "harness/cluster/clients/deadline.h"
#include "workloads/watch.h"

namespace ordeal::harness {

using workloads::Operation;

namespace {

// A value that the request has read and that no client wrote: workloads write only integers.
std::optional<checker::Value> corrupt_value_in(const Operation& request, const Outcome& outcome) {
  if (outcome.type != checker::EventType::ok) return std::nullopt;
  checker::List values;
  if (request.f == "read") values.push_back(outcome.value);
  if (request.f == "txn") {
    for (const checker::Value& access : *outcome.value.get_if<checker::List>())
      values.push_back(access.get_if<checker::List>()->back());
  }
  for (const checker::Value& value : values) {
    if (!value.is_nil() && value.get_if<std::int64_t>() == nullptr) return value;
  }
  return std::nullopt;
}

bool is_or_lists(const checker::Value& whole, const checker::Value& part) {
  const auto* items = whole.get_if<checker::List>();
  const auto lists_part = [&](const checker::Value& item) { return is_or_lists(item, part); };
  return whole == part || (items != nullptr && std::ranges::any_of(*items, lists_part));
}

}  // namespace

boost::asio::awaitable<Outcome> KeyValueClient::invoke(const Operation& operation, std::chrono::nanoseconds timeout) {
  if (operation.f == "watch") co_return co_await watch_past_backlog(operation, timeout);
  if (operation.steps == nullptr || does_itself(operation.adapter_name()))
    co_return co_await request(operation, timeout);
  const Deadline deadline(timeout);
  std::vector<Outcome> answers;
  std::optional<checker::Value> corrupt;
  while (true) {
    workloads::Step step = operation.steps(operation, answers);
    Outcome* const end = std::get_if<Outcome>(&step);
    if (end != nullptr && (!corrupt || is_or_lists(end->value, *corrupt))) co_return std::move(*end);
    // An enqueue or a transfer does not return what it has read, and may overwrite it, so no check would see it.
    if (corrupt && (end != nullptr || std::get<Operation>(step).f != "read")) {
      co_return impossible_outcome(operation, "corrupt-value",
                                   "a read returned " + to_string(*corrupt) + ", which no client wrote");
    }
    if (deadline.passed()) co_return Outcome{checker::EventType::fail, operation.value, "timeout"};
    answers.push_back(co_await request(std::get<Operation>(step), deadline.of_one_request()));
    if (!corrupt) corrupt = corrupt_value_in(std::get<Operation>(step), answers.back());
    if (const Outcome& last = answers.back(); !last.impossible.empty()) {
      co_return impossible_outcome(operation, last.error, last.impossible);
    }
  }
}

// The history omits changes of keys outside the workload, so the next watch would receive the same ones again.
boost::asio::awaitable<Outcome> KeyValueClient::watch_past_backlog(Operation watch, std::chrono::nanoseconds timeout) {
  const Deadline deadline(timeout);
  while (true) {
    Outcome outcome = co_await request(watch, deadline.of_one_request());
    if (outcome.error != workloads::watch_backlog || outcome.value == watch.value || deadline.passed())
      co_return outcome;
    watch.value = std::move(outcome.value);
  }
}

}  // namespace ordeal::harness
