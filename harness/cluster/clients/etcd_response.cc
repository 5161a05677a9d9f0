#include "harness/cluster/clients/etcd_response.h"

#include <array>
#include <boost/json/value.hpp>
#include <string_view>
#include <utility>

#include "harness/cluster/clients/classify.h"
#include "harness/cluster/clients/wire_value.h"
#include "harness/spec/schema/units.h"
#include "harness/spec/script/reserved_keys.h"
#include "harness/text/json_field.h"
#include "harness/transport/base64.h"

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

constexpr std::array<Known, 18> known_errors{{
    {"no leader", "no-leader", true},
    {"too many requests", "too-many-requests", true},
    {"not capable", "not-capable", true},
    {"rpc not supported for learner", "learner", true},
    {"key is not provided", "bad-request", true},
    {"too many operations in txn request", "bad-request", true},
    {"duplicate key given in txn request", "bad-request", true},
    {"request is too large", "bad-request", true},
    {"mvcc: required revision has been compacted", "compacted", true},
    {"requested lease not found", "lease-expired", true},
    {"raft proposal dropped", "dropped", true},
    {"request timed out", "etcd-timeout", false},
    {"request timed out, possibly due to previous leader failure", "etcd-timeout-leader-failure", false},
    {"request timed out, possibly due to connection lost", "etcd-timeout-connection-lost", false},
    {"request timed out, waiting for the applied index took too long", "etcd-timeout-applied-index", false},
    {"leader changed", "leader-changed", false},
    {"server stopped", "stopped", false},
    {"mvcc: database space exceeded", "no-space", false},
}};

std::optional<std::string> bytes_of(const json::object& item, std::string_view field) {
  const json::value* value = item.if_contains(field);
  if (value == nullptr) return "";
  return value->is_string() ? from_base64(std::string_view(value->get_string())) : std::nullopt;
}

// nil if the key does not exist; nullopt: the answer is invalid, or about another key.
std::optional<Value> value_read(const json::value& range, const std::string& key) {
  const json::value* items = field_of(range, "kvs");
  if (items == nullptr) return Nil{};
  if (!items->is_array() || items->get_array().size() != 1) return std::nullopt;
  const json::value& item = items->get_array().front();
  if (!item.is_object() || bytes_of(item.get_object(), "key") != key) return std::nullopt;
  const std::optional<std::string> value = bytes_of(item.get_object(), "value");
  return value ? std::optional(history_value(*value)) : std::nullopt;
}

// The value that an access of a transaction has read; nullopt: the answer does not say it.
std::optional<Value> value_in_range(const json::value& response, const std::string& key) {
  const json::value* range = field_of(response, "response_range");
  if (range == nullptr || !range->is_object()) return std::nullopt;
  return value_read(*range, key);
}

// The value of the operation if it is ok; nullopt: the body lacks what a response to this operation must contain.
std::optional<Value> etcd_result(const Operation& operation, const json::value& body) {
  if (operation.f == "renew")
    return field_of(body, "result") != nullptr ? std::optional(operation.value) : std::nullopt;
  const auto revision = parse_decimal<std::int64_t>(string_field(body, "/header/revision").value_or(""));
  if (!revision) return std::nullopt;
  if (operation.f == "read") return value_read(body, operation.key);
  if (operation.f == "grant") {
    const auto id = string_field(body, "ID"), ttl = string_field(body, "TTL");
    if (id && ttl) return checker::List{std::string(*id), history_value(*ttl)};  // it may exceed the requested TTL
    return id ? std::optional(Value(std::string(*id))) : std::nullopt;
  }
  if (operation.f == "txn") return with_values_read(operation.value, field_of(body, "responses"), value_in_range);
  return operation.f == "change" ? Value(*revision) : operation.value;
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

std::optional<KeyRange> etcd_range(const HttpResult& answer) {
  const json::value body = json_or_null(answer.body);
  const auto number = [](const json::value& in, const char* field) {
    return parse_decimal<std::int64_t>(string_field(in, field).value_or("")).value_or(0);
  };
  KeyRange range{.revision = number(body, "/header/revision")};
  const json::value* items = field_of(body, "kvs");
  if (range.revision == 0 || field_of(body, "more") != nullptr || items == nullptr || !items->is_array())
    return std::nullopt;
  for (const json::value& item : items->get_array()) {
    if (!item.is_object()) return std::nullopt;
    const std::optional<std::string> key = bytes_of(item.get_object(), "key"),
                                     value = bytes_of(item.get_object(), "value");
    if (!key || !value) return std::nullopt;
    range.keys[*key] = {
        history_value(*value),
        {number(item, "create_revision"), number(item, "mod_revision"), number(item, "version"), range.revision}};
  }
  return range;
}

Outcome etcd_outcome(const Operation& operation, const HttpResult& answer, Revisions* of_read) {
  const json::value body = json_or_null(answer.body);
  if (of_read != nullptr && operation.f == "read") {
    const auto number = [&](const char* field) {
      return parse_decimal<std::int64_t>(string_field(body, field).value_or("")).value_or(0);
    };
    *of_read = {number("/kvs/0/create_revision"), number("/kvs/0/mod_revision"), number("/kvs/0/version"),
                number("/header/revision")};
  }
  const EtcdError error = etcd_error(std::string(string_field(body, "message").value_or("")));
  Outcome outcome = classify_response(operation, answer, etcd_result(operation, body), error.definite, error.name);
  // A client's deletion is a write of nil either way. An audit tests whether a key that was deleted comes back.
  if (outcome.type == EventType::ok && operation.f == "write" && operation.value.is_nil() &&
      operation.key.starts_with(audit_key_prefix) && field_of(body, "deleted") == nullptr)
    return {EventType::info, {}, "nothing-deleted"};
  if (outcome.type == EventType::ok && operation.f == "renew" && field_of(body, "/result/TTL") == nullptr)
    return {EventType::fail, operation.value, "lease-expired"};
  if (outcome.type != EventType::ok || operation_kind(operation.f) != OperationKind::cas) return outcome;
  const json::value* succeeded = field_of(body, "succeeded");  // etcd omits it if it is false
  if (succeeded == nullptr || *succeeded != json::value(true)) return {EventType::fail, operation.value, "mismatch"};
  return outcome;
}

}  // namespace ordeal::harness
