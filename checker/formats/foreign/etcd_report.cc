#include <fmt/format.h>

#include <algorithm>

#include <array>
#include <memory>
#include <utility>
#include "checker/formats/foreign/etcd_history.h"
#include "checker/formats/foreign/etcd_report.h"
#include "checker/formats/foreign/record_words.h"
#include "checker/formats/json/json_document.h"
#include "checker/formats/json/json_value.h"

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
std::string stored_value(const Value& value) {
  constexpr std::size_t longest_shown = 19;
  std::string shown = text(value, "Value");
  auto hash = static_cast<std::uint32_t>(number(value, "Hash"));
  if (hash == 0 && shown.size() <= longest_shown) return shown;
  if (hash == 0) {
    hash = 2166136261U;
    for (const char c : shown) hash = (hash ^ static_cast<unsigned char>(c)) * 16777619U;
  }
  return fmt::format("text with hash {}", hash);
}

// In the order of the enumerations.
constexpr std::array<std::string_view, 6> etcd_commands = {"range",       "txn",        "leaseGrant",
                                                           "leaseRevoke", "defragment", "compact"};
constexpr std::array<std::string_view, 3> etcd_accesses = {"range-operation", "put-operation", "delete-operation"};

template <typename Kind>
std::optional<Kind> etcd_kind(const Value& of, const auto& names) {
  const auto found = std::ranges::find(names, std::string_view(text(of, "Type")));
  return found == names.end() ? std::nullopt : std::optional(static_cast<Kind>(found - names.begin()));
}

// The upper bound keeps arithmetic on a garbled revision from overflowing.
etcd::Revision etcd_revision(const Value& of) {
  return std::clamp<etcd::Revision>(number(of, "Revision"), 0, etcd::Revision{1} << 62);
}

// A type or option in a request that the model lacks, as a newer etcd may record. Empty: there is none.
std::string unsupported_option(const Value& request) {
  constexpr std::string_view known =
      " Type LeaseGrant LeaseRevoke Range Txn Defragment Compact Start End Limit KeysOnly Revision Conditions "
      "OperationsOnSuccess OperationsOnFailure Put Delete Key Value Hash LeaseID ExpectedRevision ExpectedVersion ";
  const Map* fields = request.get_if<Map>();
  if (fields == nullptr) return "";
  for (const auto& [name, value] : *fields) {
    if (is_zero_value(value)) continue;
    if (!is_among(name, known)) return name;
    if (std::string inner = unsupported_option(value); !inner.empty()) return inner;
    for (const Value& item : list(request, name.c_str())) {
      if (name != "Conditions" && !etcd_kind<etcd::Access::Kind>(item, etcd_accesses))
        return "Type " + text(item, "Type");
      if (std::string inner = unsupported_option(item); !inner.empty()) return inner;
    }
  }
  return "";
}

etcd::Entry etcd_entry(std::string key, const Value& entry) {
  return {.key = std::move(key),
          .value = stored_value(field(entry, "Value")),
          .modified = number(entry, "ModRevision"),
          .version = number(entry, "Version")};
}

etcd::Access etcd_access(const Value& operation) {
  using Kind = etcd::Access::Kind;
  const Kind kind = etcd_kind<Kind>(operation, etcd_accesses).value_or(Kind::range);
  const Value& options = field(operation, kind == Kind::put ? "Put" : kind == Kind::remove ? "Delete" : "Range");
  return {.kind = kind,
          .key = text(options, kind == Kind::range ? "Start" : "Key"),
          .end = text(options, "End"),
          .limit = number(options, "Limit"),
          .keys_only = options.field_or<bool>("KeysOnly"),
          .value = stored_value(field(options, "Value")),
          .lease = number(options, "LeaseID")};
}

etcd::AccessResult etcd_result(const Value& result) {
  etcd::AccessResult out{.count = std::max(number(result, "Count"), number(result, "Deleted"))};
  for (const Value& entry : list(result, "KVs")) out.entries.push_back(etcd_entry(text(entry, "Key"), entry));
  return out;
}

etcd::Command etcd_command(etcd::Command::Kind kind, const Value& input) {
  using Kind = etcd::Command::Kind;
  etcd::Command command{.kind = kind,
                        .revision = etcd_revision(field(input, kind == Kind::compact ? "Compact" : "Range")),
                        .lease = number(field(input, kind == Kind::grant ? "LeaseGrant" : "LeaseRevoke"), "LeaseID")};
  if (kind == Kind::range) command.on_success.push_back(etcd_access(input));
  const Value& txn = field(input, "Txn");
  for (const Value& one : list(txn, "Conditions")) {
    command.conditions.push_back({text(one, "Key"), number(one, "ExpectedRevision"), number(one, "ExpectedVersion")});
  }
  for (const Value& one : list(txn, "OperationsOnSuccess")) command.on_success.push_back(etcd_access(one));
  for (const Value& one : list(txn, "OperationsOnFailure")) command.on_failure.push_back(etcd_access(one));
  return command;
}

// nullopt: the response is incomplete, or has an unknown client error.
std::optional<etcd::Request> with_etcd_response(etcd::Request request, const Value& output) {
  using Kind = etcd::Command::Kind;
  using enum etcd::Request::Outcome;
  const Kind kind = request.command.kind;
  request.error = text(output, "Error");
  if (!request.error.empty()) return request;
  request.error = text(output, "ClientError");
  request.outcome = request.error.ends_with("has been compacted") ? compacted
                    : request.error.ends_with("future revision")  ? future_revision
                                                                  : ok;
  if (request.outcome == ok && !request.error.empty()) return std::nullopt;
  // The revision in the response to a compaction or defragmentation is not linearizable.
  if (request.outcome != ok || kind == Kind::compact || kind == Kind::defragment) return request;
  request.revision = etcd_revision(output);
  request.conditions_failed = field(output, "Txn").field_or<bool>("Failure");
  if (!field(output, "Range").is_nil()) request.results.push_back(etcd_result(field(output, "Range")));
  for (const Value& one : list(field(output, "Txn"), "Results")) request.results.push_back(etcd_result(one));
  if (request.revision == 0 || request.results.size() != request.branch().size()) return std::nullopt;
  return request;
}

void add_etcd_request(const Value& record, etcd::Report& report, HistoryNotes& notes) {
  const Value& input = field(record, "Input");
  const auto kind = etcd_kind<etcd::Command::Kind>(input, etcd_commands);
  const std::string option = kind ? unsupported_option(input) : "Type " + text(input, "Type");
  if (!kind || !option.empty()) {
    report.lacks_requests = report.lacks_requests || kind != etcd::Command::Kind::range;
    return notes.omit("request", fmt::format("the model of etcd does not support {}", in_words(option)));
  }
  const etcd::Request call{.client = std::max<std::int64_t>(0, number(record, "ClientId")),
                           .called = number(record, "Call"),
                           .returned = number(record, "Return"),
                           .command = etcd_command(*kind, input),
                           .outcome = etcd::Request::Outcome::indeterminate,
                           .error = "unreadable response"};
  std::optional<etcd::Request> request = with_etcd_response(call, field(record, "Output"));
  if (!request) notes.omit("response", "the revision or the results are missing, or the ClientError is unknown");
  report.requests.push_back(std::move(request).value_or(call));
}

void add_etcd_watch(const Value& record, std::string place, etcd::Report& report, HistoryNotes& notes) {
  const Value& request = field(record, "Request");
  for (const auto& [name, value] : record.field_or<Map>("Request")) {
    if (is_zero_value(value) || is_among(name, " Key Revision WithPrefix WithProgressNotify WithPrevKV ")) continue;
    return notes.omit("watch stream", fmt::format("the model of watches does not support {}", in_words(name)));
  }
  etcd::Watch watch{.place = std::move(place),
                    .key = text(request, "Key"),
                    .is_prefix = request.field_or<bool>("WithPrefix"),
                    .from = etcd_revision(request)};
  // IsCreate is omitted when it is false. It entered the format together with WithPrevKV, which is never omitted.
  const bool records_creation = request.find("WithPrevKV") != nullptr;
  for (const Value& response : list(record, "Responses")) {
    etcd::WatchResponse& out = watch.responses.emplace_back();
    if (response.field_or<bool>("IsProgressNotify")) out.progress = etcd_revision(response);
    for (const Value& one : list(response, "Events")) {
      etcd::WatchEvent& event = out.events.emplace_back();
      event.entry = etcd_entry(text(one, "Key"), one);
      event.entry.modified = etcd_revision(one);
      if (text(one, "Type") == "delete-operation") event.entry.value.reset();
      if (records_creation || one.find("IsCreate") != nullptr) event.creates = one.field_or<bool>("IsCreate");
      if (!field(one, "PrevValue").is_nil()) event.previous = etcd_entry(event.entry.key, field(one, "PrevValue"));
    }
  }
  report.watches.push_back(std::move(watch));
}

}  // namespace

bool is_etcd_report(std::string_view text, const std::string& file_name, ReadMemory memory) {
  Cursor cursor(text, file_name, 0, memory);
  cursor.take_while([](char c) { return c != '{'; });
  const std::size_t name = text.find('"', cursor.at());
  if (name == text.npos || !text.substr(name).starts_with("\"ClientId\"")) return false;
  try {
    return etcd_kind<etcd::Command::Kind>(field(parse_json(cursor), "Input"), etcd_commands).has_value();
  } catch (const FormatError&) {
    return false;
  }
}

HistoryFile read_etcd_report(const std::vector<NamedText>& files, const std::string& name, ReadMemory memory) {
  const auto report = std::make_shared<etcd::Report>();
  HistoryNotes notes;
  for (const NamedText& file : files) {
    Cursor cursor(file.text, file.name, 0, memory);
    std::size_t records = 0;
    const std::size_t watches = report->watches.size();
    const auto cut = for_each_json_object(cursor, [&] {
      const Value record = parse_json(cursor);
      ++records;
      if (record.find("Request") == nullptr) return add_etcd_request(record, *report, notes);
      add_etcd_watch(record, fmt::format("{}:{}", file.name, records), *report, notes);
    });
    if (!cut) continue;
    notes.omit("record", file.name + " is truncated");
    report->lacks_requests = report->lacks_requests || report->watches.size() == watches;
  }
  HistoryFile history = etcd_history(*report, name);
  history.notes.omissions = std::move(notes.omissions);
  history.notes.etcd_report = report;
  return history;
}

}  // namespace ordeal::checker
