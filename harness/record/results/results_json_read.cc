#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parser.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "checker/formats/event_fields.h"
#include "harness/record/results/evidence_json.h"
#include "harness/record/results/results_fields.h"
#include "harness/record/results/results_json.h"
#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;
using checker::Event;
using checker::EventType;
using checker::Value;
using checker::Verdict;
using std::chrono::nanoseconds;

constexpr const char* cure = "regenerate the file with `ordeal check RUN`, or restore the original";

// A value and the path that leads to it, so that every error can name the place.
class JsonPlace {
 public:
  JsonPlace(const json::value& value, std::string path, const std::string& file)
      : value_(value), path_(std::move(path)), file_(file) {}

  // One function for each type that a field may have.
  void read(bool& into) const {
    if (!value_.is_bool()) refuse("expected true or false");
    into = value_.get_bool();
  }
  void read(std::uint64_t& into) const {
    if (!value_.is_uint64() && (!value_.is_int64() || value_.get_int64() < 0))
      refuse("expected a non-negative integer");
    into = value_.to_number<std::uint64_t>();
  }
  void read(nanoseconds& into) const { into = nanoseconds(integer()); }
  void read(std::string& into) const { into = text(); }
  void read(Verdict& into) const;
  void read(EventType& into) const;
  void read(checker::Process& into) const {
    into = value_.is_string() && text() == "nemesis" ? checker::nemesis_process : integer();
  }
  void read(Value& into) const;
  void read(Event& into) const;

  template <typename T>
  void read(std::optional<T>& into) const {
    if (value_.is_null()) return into.reset();
    read(into.emplace());
  }
  template <typename T>
  void read(std::vector<T>& into) const {
    if (!value_.is_array()) refuse("expected an array");
    for (const json::value& element : value_.get_array()) {
      const std::string path = fmt::format("{}[{}]", path_, into.size());
      JsonPlace(element, path, file_).read(into.emplace_back());
    }
  }
  template <typename T>
  void read(std::map<std::string, T>& into) const {
    if (!value_.is_object()) refuse("expected an object");
    for (const auto& member : value_.get_object()) {
      const std::string name(member.key());
      JsonPlace(member.value(), path_ + "." + name, file_).read(into[name]);
    }
  }
  template <typename T>
    requires std::is_class_v<T>
  void read(T& into) const {
    for_each_field<T>([&](const char* name, auto member) { read_field(name, into.*member); });
  }

 private:
  [[noreturn]] void refuse(const std::string& wrong) const {
    throw ConfigError(fmt::format("{}: {}: {}; {}", file_, path_.empty() ? "top level" : path_, wrong, cure));
  }

  std::string text() const {
    if (!value_.is_string()) refuse("expected a string");
    return std::string(value_.get_string());
  }
  std::int64_t integer() const {
    if (!value_.is_int64()) refuse("expected a 64-bit integer");
    return value_.get_int64();
  }

  // Other versions write fewer fields, or more. A missing one keeps its default, except a verdict and the type of an
  // event: there a default would be a false statement.
  template <typename T>
  void read_field(std::string_view name, T& into) const {
    if (!value_.is_object()) refuse("expected an object");
    const json::value* member = value_.get_object().if_contains(name);
    if (member != nullptr) {
      JsonPlace(*member, path_.empty() ? std::string(name) : fmt::format("{}.{}", path_, name), file_).read(into);
    } else if (std::is_enum_v<T>) {
      refuse(fmt::format("the field `{}` is missing", name));
    }
  }

  const json::value& value_;
  std::string path_;
  const std::string& file_;
};

void JsonPlace::read(Verdict& into) const {
  const std::string name = text();
  for (const Verdict verdict :
       {Verdict::valid, Verdict::not_exercised, Verdict::unknown, Verdict::unavailable, Verdict::invalid}) {
    if (checker::to_string(verdict) == name) return void(into = verdict);
  }
  refuse(fmt::format("unknown verdict `{}`", name));
}

void JsonPlace::read(EventType& into) const {
  const std::optional<EventType> type = checker::event_type_named(text());
  if (!type) refuse(fmt::format("unknown event type `{}`", text()));
  into = *type;
}

void JsonPlace::read(Event& into) const {
  read_field("index", into.index);
  read_field("time", into.time);
  read_field("process", into.process);
  read_field("type", into.type);
  read_field("f", into.f);
  read_field("key", into.key);
  read_field("value", into.value);
  read_field("node", into.node);
  read_field("error", into.error);
}

void JsonPlace::read(Value& into) const {
  if (value_.is_null()) {
    into = checker::Nil{};
  } else if (value_.is_bool()) {
    into = value_.get_bool();
  } else if (value_.is_int64()) {
    into = value_.get_int64();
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
    refuse("the number does not fit in a signed 64-bit integer");
  }
}

json::value parse(std::string_view text, const std::string& file) {
  json::parse_options options;
  options.max_depth = 200;  // a value of the history may nest deeper than the default of 32
  json::parser parser(json::storage_ptr(), options);
  boost::system::error_code error;
  const std::size_t end = parser.write_some(text.data(), text.size(), error);
  if (error == json::error::incomplete) {
    throw ConfigError(fmt::format("{}: unexpected end of JSON input; {}", file, cure));
  }
  const std::size_t stray = text.find_first_not_of(" \t\r\n", end);
  if (!error && stray == std::string_view::npos) return parser.release();
  const std::string_view before = text.substr(0, error ? end : stray);
  const auto line = std::count(before.begin(), before.end(), '\n') + 1;
  const std::size_t column = before.size() - (before.rfind('\n') + 1) + 1;
  const std::string wrong = error ? error.message() : "text after the end of the JSON";
  throw ConfigError(fmt::format("{}:{}:{}: invalid JSON ({}); {}", file, line, column, wrong, cure));
}

template <typename T>
T line_or_default(std::string_view line) {
  try {
    T fields;
    JsonPlace(parse(line, ""), "", "").read(fields);
    return fields;
  } catch (const ConfigError&) {
    return {};
  }
}

}  // namespace

std::optional<OperationExchanges> exchanges_from_json(std::string_view line) {
  auto operation = line_or_default<OperationExchanges>(line);
  return operation.events.empty() ? std::nullopt : std::optional(std::move(operation));
}

std::optional<NodeStart> node_start_from_json(std::string_view line) {
  auto start = line_or_default<NodeStart>(line);
  return start.command.empty() ? std::nullopt : std::optional(std::move(start));
}

Results results_from_json(std::string_view text, const std::string& file) {
  const json::value value = parse(text, file);
  Results results;
  JsonPlace(value, "", file).read(results);
  return results;
}

}  // namespace ordeal::harness
