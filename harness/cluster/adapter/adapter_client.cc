#include "harness/cluster/adapter/adapter_client.h"

#include <algorithm>
#include "harness/cluster/clients/classify.h"
#include "harness/cluster/clients/watch_response.h"

namespace ordeal::harness {
namespace {

using checker::EventType;
using checker::List;
using checker::Map;
using checker::Value;
using workloads::Operation;

// For failures after which the operation may still take effect. That matters only for changes.
Outcome unknown_outcome(const Operation& operation, std::string error) {
  const bool read = operation_kind(operation.f) == OperationKind::read;
  return {read ? EventType::fail : EventType::info, operation.value, std::move(error)};
}

// Whether the answer contains every access of the transaction, with the values that were read.
bool answers(const AdapterResponse& answer, const Operation& transaction) {
  const List& asked = *transaction.value.get_if<List>();
  if (!answer.accesses || answer.accesses->size() != asked.size()) return false;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    const List &one = *asked[i].get_if<List>(), &answered = *(*answer.accesses)[i].get_if<List>();
    if (one[0] != answered[0] || one[1] != answered[1]) return false;
    if (one[0] != Value("r") && one[2] != answered[2]) return false;
    if (one[0] == Value("r") && transaction.adapter_f != nullptr && answered[2].get_if<List>() == nullptr) return false;
  }
  return true;
}

// The changes that an adapter told. Keys such as "3" were read as numbers, and become texts again. nullopt: this is not
// an answer to a watch.
std::optional<List> changes_told(const AdapterResponse& answer) {
  if (!answer.list) return std::nullopt;
  List changes;
  for (const Value& item : *answer.list) {
    const List* reported = item.get_if<List>();
    if (reported == nullptr || reported->size() != 4 || reported->front().get_if<std::int64_t>() == nullptr)
      return std::nullopt;
    List change = *reported;
    if (change[1].get_if<std::string>() == nullptr) change[1] = to_string(change[1]);
    changes.emplace_back(std::move(change));
  }
  return changes;
}

bool is_log_record(const Value& record) {
  const List* pair = record.get_if<List>();
  const auto* offset = pair != nullptr && pair->size() == 2 ? pair->front().get_if<std::int64_t>() : nullptr;
  return offset != nullptr && *offset >= 0;
}

Outcome outcome_of_ok(const Operation& operation, const AdapterResponse& answer) {
  if (operation.f == "send") return {EventType::ok, List{answer.value.value_or(Value()), operation.value}, ""};
  if (operation.f == "poll") {
    if (!answer.list || !std::ranges::all_of(*answer.list, is_log_record))
      return unknown_outcome(operation, "bad-answer");
    return {EventType::ok, *answer.list, ""};
  }
  if (operation.f == "txn") {
    if (!answers(answer, operation)) return unknown_outcome(operation, "bad-answer");
    return {EventType::ok, *answer.accesses, ""};
  }
  if (operation.f == "drain") {
    return answer.list ? Outcome{EventType::ok, *answer.list, ""} : unknown_outcome(operation, "bad-answer");
  }
  if (operation.f == "watch") {
    std::optional<List> changes = changes_told(answer);
    return changes ? watch_outcome(operation, *std::move(changes)) : unknown_outcome(operation, "bad-answer");
  }
  if (operation.f == "change") {
    const bool is_revision = answer.value && answer.value->get_if<std::int64_t>() != nullptr;
    return is_revision ? Outcome{EventType::ok, *answer.value, ""} : unknown_outcome(operation, "bad-answer");
  }
  if (operation.f == "grant" && answer.list && answer.list->size() == 2) return {EventType::ok, *answer.list, ""};
  if (operation.f == "read" || operation.f == "dequeue" || operation.f == "grant") {
    if (!answer.value) return unknown_outcome(operation, "bad-answer");
    return {EventType::ok, *answer.value, ""};
  }
  if (operation.f != "increment") return {EventType::ok, operation.value, ""};
  if (!answer.value || answer.value->get_if<std::int64_t>() == nullptr) return unknown_outcome(operation, "bad-answer");
  if (!answer.index) return {EventType::ok, *answer.value, ""};
  return {EventType::ok, Map{{"value", *answer.value}, {"index", *answer.index}}, ""};
}

}  // namespace

Outcome outcome_of(const Operation& operation, const AdapterReply& reply) {
  switch (reply.reach) {
    case AdapterReply::Reach::unsent:
      return {EventType::fail, operation.value, "adapter-busy"};
    case AdapterReply::Reach::silent:
      return unknown_outcome(operation, "timeout");
    case AdapterReply::Reach::lost:
      return unknown_outcome(operation, "adapter-ended");
    case AdapterReply::Reach::answered:
      break;
  }
  const AdapterResponse& answer = reply.answer;
  if (!answer.impossible.empty()) return impossible_outcome(operation, answer.error, answer.impossible);
  if (answer.type == EventType::ok) return outcome_of_ok(operation, answer);
  const bool compares = operation_kind(operation.f) == OperationKind::cas;
  if (answer.error == "mismatch" && (!compares || answer.type != EventType::fail)) {
    return unknown_outcome(operation, "bad-answer");
  }
  if (answer.type == EventType::fail) return {EventType::fail, operation.value, answer.error};
  return unknown_outcome(operation, answer.error);
}

boost::asio::awaitable<Outcome> AdapterClient::request(const Operation& operation, std::chrono::nanoseconds timeout) {
  const auto sent = unix_now();
  const AdapterReply reply = co_await adapter_->call(place_, operation, timeout);
  leader_hint_ = reply.answer.leader;
  Outcome outcome = outcome_of(operation, reply);
  if (trace_) {
    trace_({place_.node, sent, unix_now(), reply.request,
            reply.reach == AdapterReply::Reach::answered ? reply.answer.line
                                                         : "none (" + outcome.error + "); see adapter.log",
            reply.answer.trace});
  }
  co_return outcome;
}

}  // namespace ordeal::harness
