#include "harness/record/results/stored_json.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parser.hpp>
#include <boost/json/serialize.hpp>
#include <variant>

#include "checker/formats/event_fields.h"
#include "harness/text/escape.h"

namespace ordeal::harness {

namespace json = boost::json;
using checker::Event;
using checker::EventType;
using checker::Value;
using checker::Verdict;

std::string stored_name(const std::string& member, bool is_duration) {
  if (member == "latencies") return "latencies_of_ok";
  if (member == "a_minute") return "situations_a_minute";
  return is_duration ? member + "_ns" : member;
}

void JsonReader::reject(const std::string& problem) const {
  throw ConfigError(
      fmt::format("{}: {}: {}; {}", source_.file, path_.empty() ? "top level" : path_, problem, source_.hint));
}

std::string JsonReader::text() const {
  if (!value_.is_string()) reject("expected a string");
  return std::string(value_.get_string());
}

const json::object& JsonReader::object() const {
  if (!value_.is_object()) reject("expected an object");
  return value_.get_object();
}

std::vector<JsonReader> JsonReader::elements() const {
  if (!value_.is_array()) reject("expected an array");
  std::vector<JsonReader> all;
  for (const json::value& element : value_.get_array())
    all.emplace_back(element, fmt::format("{}[{}]", path_, all.size()), source_);
  return all;
}

std::optional<JsonReader> JsonReader::field(std::string_view name, bool is_required) const {
  const json::value* member = object().if_contains(name);
  if (member == nullptr && is_required) reject(fmt::format("the field `{}` is missing", name));
  if (member == nullptr) return std::nullopt;
  return JsonReader(*member, path_.empty() ? std::string(name) : fmt::format("{}.{}", path_, name), source_);
}

void JsonReader::read(bool& into) const {
  if (!value_.is_bool()) reject("expected true or false");
  into = value_.get_bool();
}

void JsonReader::read(int& into) const {
  if (!value_.is_int64() || !std::in_range<int>(value_.get_int64())) reject("expected a 32-bit integer");
  into = static_cast<int>(value_.get_int64());
}

void JsonReader::read(std::int64_t& into) const {
  if (!value_.is_int64()) reject("expected a 64-bit integer");
  into = value_.get_int64();
}

void JsonReader::read(std::uint64_t& into) const {
  if (!value_.is_uint64() && (!value_.is_int64() || value_.get_int64() < 0)) reject("expected a non-negative integer");
  into = value_.to_number<std::uint64_t>();
}

void JsonReader::read(std::chrono::nanoseconds& into) const {
  std::int64_t count = 0;
  read(count);
  into = std::chrono::nanoseconds(count);
}

void JsonReader::read(Verdict& into) const {
  const std::string name = text();
  for (const Verdict verdict :
       {Verdict::valid, Verdict::not_exercised, Verdict::unknown, Verdict::unavailable, Verdict::invalid}) {
    if (checker::to_string(verdict) == name) return void(into = verdict);
  }
  reject(fmt::format("unknown verdict `{}`", name));
}

void JsonReader::read(EventType& into) const {
  const std::optional<EventType> type = checker::event_type_named(text());
  if (!type) reject(fmt::format("unknown event type `{}`", text()));
  into = *type;
}

void JsonReader::read(Event& into) const {
  read_field("index", into.index);
  read_field("time", into.time);
  const json::value* process = object().if_contains("process");
  into.process = checker::nemesis_process;
  if (process == nullptr || *process != "nemesis") read_field("process", into.process = 0);
  read_field("type", into.type);
  read_field("f", into.f);
  read_field("key", into.key);
  read_field("value", into.value);
  read_field("node", into.node);
  read_field("error", into.error);
}

void JsonReader::read(Value& into) const {
  if (value_.is_null()) {
    into = checker::Nil{};
  } else if (value_.is_bool()) {
    into = value_.get_bool();
  } else if (value_.is_int64() || (value_.is_uint64() && std::in_range<std::int64_t>(value_.get_uint64()))) {
    into = value_.to_number<std::int64_t>();
  } else if (value_.is_double()) {
    into = value_.get_double();
  } else if (value_.is_string()) {
    into = text();
  } else if (value_.is_array()) {
    checker::List list;
    read(list);
    into = std::move(list);
  } else if (value_.is_object()) {
    checker::Map map;
    for (const auto& member : value_.get_object()) {
      const std::string name = member.key();
      read_field(name, map.emplace_back(name, checker::Nil{}).second);
    }
    into = std::move(map);
  } else {
    reject("the number does not fit in a signed 64-bit integer");
  }
}

json::value JsonReader::parse(std::string_view text, const JsonSource& source) {
  const auto& [file, hint] = source;
  json::parse_options options;
  options.max_depth = 200;  // a value of the history may nest deeper than the default of 32
  options.allow_invalid_utf8 = true;
  json::parser parser(json::storage_ptr(), options);
  boost::system::error_code error;
  const std::size_t end = parser.write_some(text.data(), text.size(), error);
  if (error == json::error::incomplete) {
    throw ConfigError(fmt::format("{}: unexpected end of JSON input; {}", file, hint));
  }
  const std::size_t stray = text.find_first_not_of(" \t\r\n", end);
  if (!error && stray == std::string_view::npos) return parser.release();
  const std::string_view before = text.substr(0, error ? end : stray);
  const auto line = std::count(before.begin(), before.end(), '\n') + 1;
  const std::size_t column = before.size() - (before.rfind('\n') + 1) + 1;
  const std::string wrong = error ? error.message() : "text after the end of the JSON";
  throw ConfigError(fmt::format("{}:{}:{}: invalid JSON ({}); {}", file, line, column, wrong, hint));
}

json::value JsonWriter::operator()(const std::string& bytes) const {
  return json::value(keeps_bytes ? bytes : valid_utf8(bytes));
}

json::value JsonWriter::operator()(Verdict verdict) const {
  return json::value(checker::to_string(verdict));
}

json::value JsonWriter::operator()(const Value& value) const {
  return std::visit(*this, value.variant());
}

// The same fields as a line of history.jsonl.
json::value JsonWriter::operator()(const checker::Event& event) const {
  json::object object;
  object["index"] = event.index;
  object["time"] = (*this)(event.time);
  const bool nemesis = event.process == checker::nemesis_process;
  object["process"] = nemesis ? json::value("nemesis") : json::value(event.process);
  object["type"] = checker::name_of(event.type);
  object["f"] = (*this)(event.f);
  if (event.key.has_value()) object["key"] = (*this)(*event.key);
  object["value"] = (*this)(event.value);
  if (!event.node.empty()) object["node"] = (*this)(event.node);
  if (!event.error.empty()) object["error"] = (*this)(event.error);
  return object;
}

std::string JsonWriter::line_of(const json::value& value) {
  return json::serialize(value) + "\n";
}

}  // namespace ordeal::harness
