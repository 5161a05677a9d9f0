#include "harness/cluster/clients/watch_response.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/value.hpp>
#include <string_view>
#include <utility>

#include "checker/watch/watch_check.h"
#include "harness/cluster/clients/wire_value.h"
#include "harness/spec/schema/units.h"
#include "harness/spec/script/reserved_keys.h"
#include "harness/text/json_field.h"
#include "harness/transport/base64.h"
#include "workloads/watch.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;
using checker::EventType;
using checker::List;
using checker::Value;
using workloads::Operation;

constexpr std::size_t very_much = 512 << 10;

struct Heard {
  List changes = {};
  std::size_t whole = 0;       // how many of them belong to complete revisions
  std::int64_t revision = 0;   // the last complete one
  std::int64_t compacted = 0;  // the oldest revision that the node still has; 0: unknown
  std::string error = {};      // the error that ended the stream
};

std::string_view text_in_line(const json::value& value, std::string_view name) {
  return string_field(value, name).value_or("");
}

void hear_change(std::int64_t revision, std::string key, Value value, std::optional<Value> previous, bool more,
                 Heard& heard) {
  List change{revision, std::move(key), std::move(value)};
  if (previous) change.push_back(*std::move(previous));
  heard.changes.push_back(std::move(change));
  if (more) return;
  heard.whole = heard.changes.size();
  heard.revision = revision;
}

// A line without a key says that nothing has changed, or why the stream ends.
void hear_raftd(const json::value& line, Heard& heard) {
  const auto value_at = [&](const char* name) -> Value {
    const std::optional<std::string_view> text = string_field(line, name);
    return text ? history_value(*text) : Value();
  };
  const json::value* revision = field_of(line, "revision");
  if (field_of(line, "key") == nullptr || revision == nullptr || !revision->is_int64()) {
    heard.error = text_in_line(line, "code");
    return;
  }
  hear_change(revision->get_int64(), std::string(text_in_line(line, "key")), value_at("value"), value_at("previous"),
              field_of(line, "more") != nullptr, heard);
}

Value decoded(const json::value* pair) {
  if (pair == nullptr) return {};
  return history_value(from_base64(text_in_line(*pair, "value")).value_or("no base64"));
}

std::int64_t etcd_number(const json::value& value, std::string_view name) {
  return parse_decimal<std::int64_t>(text_in_line(value, name)).value_or(0);
}

void hear_etcd(const json::value& line, Heard& heard) {
  const json::value* result = field_of(line, "result");
  if (result == nullptr) {
    heard.error = "closed";
    return;
  }
  if (etcd_number(*result, "watch_id") > 0) return;  // a copy of the watch
  if (field_of(*result, "canceled") != nullptr) heard.error = "canceled";
  if (field_of(*result, "compact_revision") != nullptr) {
    heard.error = "compacted";
    heard.compacted = etcd_number(*result, "compact_revision");
  }
  const json::value* events = field_of(*result, "events");
  if (events == nullptr || !events->is_array()) {
    if (!heard.error.empty()) return;
    if (field_of(*result, "created") != nullptr) {  // an earlier notification on the stream was not for this watch
      heard = {};
      return;
    }
    heard.changes.push_back(List{Value(etcd_number(*result, "/header/revision"))});  // a progress notification
    heard.whole = heard.changes.size();
    return;
  }
  for (const json::value& event : events->get_array()) {
    const bool is_deleted = text_in_line(event, "type") == "DELETE";
    // etcd omits a previous value that it has compacted.
    const json::value* previous = field_of(event, "prev_kv");
    const bool knows_previous = previous != nullptr || (!is_deleted && etcd_number(event, "/kv/version") <= 1);
    hear_change(etcd_number(event, "/kv/mod_revision"),
                from_base64(text_in_line(event, "/kv/key")).value_or("no base64"),
                is_deleted ? Value() : decoded(field_of(event, "kv")),
                knows_previous ? std::optional(decoded(previous)) : std::nullopt, /*more=*/false, heard);
  }
}

// Parses the complete lines of a stream.
Heard heard_in(std::string_view stream, WatchDialect dialect) {
  Heard heard;
  for (std::size_t end = 0; (end = stream.find('\n')) != std::string_view::npos; stream.remove_prefix(end + 1)) {
    const json::value line = json_or_null(stream.substr(0, end));
    if (line.is_null()) continue;
    dialect == WatchDialect::raftd ? hear_raftd(line, heard) : hear_etcd(line, heard);
  }
  return heard;
}

std::int64_t newest_revision(const List& changes) {
  return changes.empty() ? 0 : *changes.back().get_if<List>()->front().get_if<std::int64_t>();
}

}  // namespace

std::chrono::nanoseconds listening_of(const Operation& watch, std::chrono::nanoseconds timeout) {
  const std::int64_t milliseconds = watch.value.field_or<std::int64_t>("for");
  return milliseconds == 0 ? timeout : std::chrono::milliseconds(milliseconds);
}

bool is_enough(const Operation& watch, const std::string& heard, WatchDialect dialect) {
  const std::int64_t until = watch.value.field_or<std::int64_t>("until");
  // One line may be longer than the limit. It must arrive whole, and is parsed only once.
  if (heard.size() < 2 || heard.back() != '\n') return false;
  const std::size_t end = heard.size() - 1;
  const std::size_t before = heard.rfind('\n', end - 1);
  const std::size_t begin = before == std::string::npos ? 0 : before + 1;
  const std::string_view line = std::string_view(heard).substr(begin);
  // etcd leaves the stream open after it has canceled the watch.
  if (line.find("\"compact_revision\"") != std::string_view::npos && heard_in(line, dialect).compacted > 0) return true;
  return (until > 0 || heard.size() >= very_much) &&
         heard_in(line, dialect).revision >= std::max<std::int64_t>(until, 1);
}

// A watch changes nothing, so one without an answer has failed for certain, as if it had never been sent.
Outcome watch_outcome(const Operation& watch, const HttpResult& answer, WatchDialect dialect) {
  if (answer.reach != Reach::answered) return {EventType::fail, watch.value, answer.transport_error};
  if (answer.status != 200) {
    const std::string code = heard_in(answer.body + "\n", WatchDialect::raftd).error;
    return {EventType::fail, watch.value, code.empty() ? fmt::format("http-{}", answer.status) : code};
  }
  Heard heard = heard_in(answer.body, dialect);
  // etcd's gateway ends its error without a line break. A stream that ends with an error has not stalled.
  if (heard.error.empty())
    heard.error = heard_in(answer.body.substr(answer.body.rfind('\n') + 1) + "\n", dialect).error;
  const bool is_short = heard.whole == 0 || heard.revision < watch.value.field_or<std::int64_t>("until");
  if (is_short && heard.compacted > 0 && watch.value.find("for") != nullptr)
    return {EventType::fail, workloads::watch_for(heard.compacted - 1, watch.value.field_or<std::int64_t>("for")).value,
            heard.error};
  if (is_short && !heard.error.empty()) return {EventType::fail, watch.value, heard.error};
  heard.changes.resize(heard.whole);
  return watch_outcome(watch, std::move(heard.changes));
}

Outcome watch_outcome(const Operation& watch, List changes) {
  const std::int64_t received = newest_revision(changes), until = watch.value.field_or<std::int64_t>("until");
  // The check accepts gaps between revisions, but no change that the workload did not request.
  const std::size_t skipped = std::erase_if(changes, [](const Value& change) {
    const List& fields = *change.get_if<List>();
    return fields.size() > 1 && is_reserved_key(*fields[1].get_if<std::string>());
  });
  if (skipped > 0 && (until == 0 ? changes.empty() : received < until)) {
    const Operation rest =
        until == 0 ? workloads::watch_for(received, watch.value.field_or<std::int64_t>("for")) : watch;
    return {EventType::fail, rest.value, std::string(workloads::watch_backlog)};
  }
  if (newest_revision(changes) < until) return {EventType::fail, watch.value, std::string(checker::not_reported)};
  return {EventType::ok, std::move(changes), ""};
}

}  // namespace ordeal::harness
