#include <fmt/format.h>

#include <algorithm>

#include "checker/formats/foreign/etcd_report.h"

namespace ordeal::checker {
namespace {

const Value& field(const Value& of, const char* name) {
  static const Value none;
  const Value* found = of.find(name);
  return found == nullptr ? none : *found;
}
std::int64_t number(const Value& of, const char* name) {
  const std::int64_t* found = field(of, name).get_if<std::int64_t>();
  return found == nullptr ? 0 : *found;
}
std::string text(const Value& of, const char* name) {
  const std::string* found = field(of, name).get_if<std::string>();
  return found == nullptr ? "" : *found;
}
const List& list(const Value& of, const char* name) {
  static const List none;
  const List* found = field(of, name).get_if<List>();
  return found == nullptr ? none : *found;
}

// Reads {"Value":"1"}. For a long value the report may have {"Hash":123} instead, its FNV-1a.
Value stored_value(const Value& value) {
  constexpr std::size_t longest_shown = 19;
  const std::string shown = text(value, "Value");
  auto hash = static_cast<std::uint32_t>(number(value, "Hash"));
  if (hash == 0 && shown.size() <= longest_shown) return shown;
  if (hash == 0) {
    hash = 2166136261U;
    for (const char c : shown) hash = (hash ^ static_cast<unsigned char>(c)) * 16777619U;
  }
  return fmt::format("text with hash {}", hash);
}

EtcdRead read_of(const Value& asked, const Value& answer, std::size_t place) {
  EtcdRead read{.from = text(asked, "Start"), .to = text(asked, "End"), .place = place};
  for (const Value& entry : list(answer, "KVs")) {
    read.entries.push_back({text(entry, "Key"), stored_value(field(entry, "Value")), number(entry, "ModRevision")});
  }
  read.is_complete = number(answer, "Count") <= static_cast<std::int64_t>(read.entries.size());
  return read;
}

void add_transaction(EtcdRequest& request, const Value& asked, const Value& answer) {
  const bool failed = field(answer, "Failure") == Value(true);
  const List& operations = list(asked, failed ? "OperationsOnFailure" : "OperationsOnSuccess");
  const List& results = list(answer, "Results");
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const Value &operation = operations[i], result = i < results.size() ? results[i] : Value();
    const std::string type = text(operation, "Type");
    if (type == "put-operation") {
      const Value& put = field(operation, "Put");
      request.changes.push_back({.key = text(put, "Key"),
                                 .value = stored_value(field(put, "Value")),
                                 .lease = number(put, "LeaseID"),
                                 .place = i});
    } else if (type == "delete-operation") {
      const bool found_nothing = request.error.empty() && !result.is_nil() && number(result, "Deleted") == 0;
      const std::string key = text(field(operation, "Delete"), "Key");
      if (found_nothing) {
        request.reads.push_back({.from = key, .to = "", .place = i});
      } else {
        request.changes.push_back({.key = key, .place = i});
      }
    } else if (request.error.empty()) {
      request.reads.push_back(read_of(field(operation, "Range"), result, i));
    }
  }
  if (failed || !request.error.empty()) return;
  for (const Value& condition : list(asked, "Conditions")) {
    if (number(condition, "ExpectedVersion") > 0) continue;
    request.conditions.push_back({text(condition, "Key"), number(condition, "ExpectedRevision")});
  }
}

}  // namespace

EtcdRequest etcd_request(const Value& operation, const Cursor& cursor, std::size_t at) {
  const Value &asked = field(operation, "Input"), &answer = field(operation, "Output");
  const std::string type = text(asked, "Type");
  constexpr std::string_view known[] = {"range", "txn", "leaseGrant", "leaseRevoke", "defragment", "compact"};
  if (std::find(std::begin(known), std::end(known), type) == std::end(known)) {
    cursor.fail_at(
        at, "a Porcupine operation whose Input is not an etcd request",
        "an operations.json of etcd's robustness tests, or a history as JSON Lines, with process, type and f");
  }
  EtcdRequest request{.client = std::max<std::int64_t>(0, number(operation, "ClientId")),
                      .called = number(operation, "Call"),
                      .returned = number(operation, "Return"),
                      .revision = std::max<std::int64_t>(0, number(answer, "Revision")),
                      .error = text(answer, "Error")};
  if (type == "range" && number(field(asked, "Range"), "Revision") == 0 && request.error.empty()) {
    request.reads.push_back(read_of(field(asked, "Range"), field(answer, "Range"), 0));
  }
  if (type == "txn") add_transaction(request, field(asked, "Txn"), field(answer, "Txn"));
  if (type == "leaseRevoke") request.revoked_lease = number(field(asked, "LeaseRevoke"), "LeaseID");
  return request;
}

}  // namespace ordeal::checker
