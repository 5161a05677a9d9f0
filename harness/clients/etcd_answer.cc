#include "harness/clients/etcd_answer.h"

#include <array>
#include <boost/json/monotonic_resource.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <string_view>
#include <utility>

#include "harness/clients/base64.h"
#include "harness/clients/classify.h"
#include "harness/clients/wire_value.h"
#include "harness/cluster/json_field.h"
#include "harness/config/units.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;
using checker::EventType;
using checker::Nil;
using checker::Value;
using workloads::Operation;

struct Known {
  std::string_view message, name;
  bool definite;
};

constexpr std::string_view prefix = "etcdserver: ";
constexpr std::size_t longest_name = 100;  // for an error that is not in the table

constexpr std::array<Known, 16> known_errors{{
    {"no leader", "no-leader", true},
    {"too many requests", "too-many-requests", true},
    {"not capable", "not-capable", true},
    {"rpc not supported for learner", "learner", true},
    {"key is not provided", "bad-request", true},
    {"too many operations in txn request", "bad-request", true},
    {"duplicate key given in txn request", "bad-request", true},
    {"request is too large", "bad-request", true},
    {"raft proposal dropped", "dropped", true},
    {"request timed out", "etcd-timeout", false},
    {"request timed out, possibly due to previous leader failure", "etcd-timeout-leader-failure", false},
    {"request timed out, possibly due to connection lost", "etcd-timeout-connection-lost", false},
    {"request timed out, waiting for the applied index took too long", "etcd-timeout-applied-index", false},
    {"leader changed", "leader-changed", false},
    {"server stopped", "stopped", false},
    {"mvcc: database space exceeded", "no-space", false},
}};

// The parts of an answer's body that affect the outcome.
struct EtcdBody {
  std::optional<std::int64_t> revision = {};
  bool succeeded = false;
  std::string message = {};
  const json::value* items = nullptr;  // the keys that a range request found
};

EtcdBody read_body(const json::value& parsed) {
  EtcdBody body;
  const json::value* revision = field_of(parsed, "/header/revision");
  const json::value* succeeded = field_of(parsed, "succeeded");
  const json::value* message = field_of(parsed, "message");
  if (revision != nullptr && revision->is_string()) body.revision = parse_decimal<std::int64_t>(revision->get_string());
  body.succeeded = succeeded != nullptr && succeeded->is_bool() && succeeded->get_bool();
  if (message != nullptr && message->is_string()) body.message = message->get_string();
  body.items = field_of(parsed, "kvs");
  return body;
}

std::optional<std::string> bytes_of(const json::object& item, std::string_view field) {
  const json::value* value = item.if_contains(field);
  if (value == nullptr) return "";
  return value->is_string() ? from_base64(std::string_view(value->get_string())) : std::nullopt;
}

// nil if the key does not exist; nullopt: the answer is invalid, or about another key.
std::optional<Value> value_read(const EtcdBody& body, const std::string& key) {
  if (!body.revision) return std::nullopt;
  if (body.items == nullptr) return Nil{};
  if (!body.items->is_array() || body.items->get_array().size() != 1) return std::nullopt;
  const json::value& item = body.items->get_array().front();
  if (!item.is_object() || bytes_of(item.get_object(), "key") != key) return std::nullopt;
  const std::optional<std::string> value = bytes_of(item.get_object(), "value");
  return value ? std::optional(history_value(*value)) : std::nullopt;
}

// The value that an access of a transaction has read; nullopt: the answer does not say it.
std::optional<Value> value_in_range(const json::value& response, const std::string& key) {
  const json::value* range = field_of(response, "response_range");
  if (range == nullptr || !range->is_object()) return std::nullopt;
  return value_read({.revision = 0, .items = range->get_object().if_contains("kvs")}, key);
}

// Uses the terms of classify.h, which are raftd's: a comparison that failed is a definite 409 "mismatch".
Attempt from_answer(OperationKind kind, const HttpAnswer& answer, const EtcdBody& body, bool understood) {
  Attempt attempt{.kind = kind,
                  .reach = answer.reach,
                  .transport_error = answer.transport_error,
                  .status = answer.status,
                  .body_understood = understood,
                  .definite = std::nullopt,
                  .code = {}};
  if (answer.status == 200 && kind == OperationKind::cas && understood && !body.succeeded) {
    attempt.status = 409;
    attempt.definite = true;
    attempt.code = "mismatch";
  } else if (answer.status != 200 && !body.message.empty()) {
    EtcdError error = etcd_error(body.message);
    attempt.definite = error.definite;
    attempt.code = std::move(error.name);
  }
  return attempt;
}

}  // namespace

EtcdError etcd_error(const std::string& message) {
  std::string_view text = message;
  if (text.starts_with(prefix)) text.remove_prefix(prefix.size());
  for (const Known& known : known_errors) {
    if (known.message == text) return {.name = std::string(known.name), .definite = known.definite};
  }
  return {.name = message.substr(0, longest_name), .definite = false};
}

Outcome etcd_outcome(const Operation& operation, const HttpAnswer& answer) {
  unsigned char memory[2048];
  json::monotonic_resource resource(memory, sizeof memory);
  boost::system::error_code error;
  json::value parsed(&resource);
  if (answer.reach == Reach::answered) parsed = json::parse(answer.body, error, &resource);
  const EtcdBody body = error ? EtcdBody{} : read_body(parsed);
  const OperationKind kind = operation_kind(operation.f);
  std::optional<Value> read;
  if (kind == OperationKind::read) read = value_read(body, operation.key);
  const bool understood = kind == OperationKind::read ? read.has_value() : body.revision.has_value();
  Classification classified = classify(from_answer(kind, answer, body, understood));
  Outcome outcome{classified.type, operation.value, std::move(classified.error)};
  if (outcome.type == EventType::ok && kind == OperationKind::read) outcome.value = std::move(*read);
  if (outcome.type == EventType::ok && operation.f == "change") outcome.value = *body.revision;
  if (outcome.type == EventType::ok && operation.f == "txn") {
    std::optional<Value> answered = with_values_read(operation.value, field_of(parsed, "responses"), value_in_range);
    if (!answered) return {EventType::info, operation.value, "bad-answer"};
    outcome.value = std::move(*answered);
  }
  return outcome;
}

}  // namespace ordeal::harness
