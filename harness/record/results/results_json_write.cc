#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <variant>

#include "checker/formats/event_fields.h"
#include "harness/record/results/evidence_json.h"
#include "harness/record/results/results_fields.h"
#include "harness/record/results/results_json.h"
#include "harness/text/escape.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;

// One function for each type that a field may have.
struct ToJson {
  json::value operator()(bool value) const { return json::value(value); }
  json::value operator()(std::uint64_t number) const { return json::value(number); }
  json::value operator()(std::chrono::nanoseconds length) const { return json::value(std::int64_t{length.count()}); }
  // Boost.JSON writes bytes as they are, so text is made valid before it gets there.
  json::value operator()(const std::string& bytes) const { return json::value(valid_utf8(bytes)); }
  json::value operator()(checker::Verdict verdict) const { return json::value(checker::to_string(verdict)); }
  json::value operator()(const checker::Event& event) const;

  json::value operator()(const checker::Value& value) const { return std::visit(*this, value.variant()); }
  json::value operator()(checker::Nil) const { return nullptr; }
  json::value operator()(std::int64_t number) const { return json::value(number); }
  json::value operator()(double number) const { return json::value(number); }
  // As a text, since most readers of JSON would round the number.
  json::value operator()(const checker::LargeInteger& number) const { return (*this)(number.digits); }
  json::value operator()(const checker::Map& members) const { return object_of(members); }

  template <typename T>
  json::value operator()(const std::optional<T>& value) const {
    return value.has_value() ? (*this)(*value) : json::value(nullptr);
  }
  template <typename T>
  json::value operator()(const std::vector<T>& elements) const {
    json::array array;
    for (const T& element : elements) array.push_back((*this)(element));
    return array;
  }
  template <typename T>
  json::value operator()(const std::map<std::string, T>& members) const {
    return object_of(members);
  }
  template <typename T>
    requires std::is_class_v<T>
  json::value operator()(const T& fields) const {
    json::object object;
    for_each_field<T>([&](const char* name, auto member) { object[name] = (*this)(fields.*member); });
    return object;
  }

  template <typename Members>
  json::value object_of(const Members& members) const {
    json::object object;
    for (const auto& [name, member] : members) object[valid_utf8(name)] = (*this)(member);
    return object;
  }
};

// The same fields as a line of history.jsonl.
json::value ToJson::operator()(const checker::Event& event) const {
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

// Boost.JSON has no pretty printer. What fits on a line stays on it, so that an event or a row of counts is one line.
void print(const json::value& value, std::size_t indent, std::string& out) {
  constexpr std::size_t widest = 118;
  const std::string compact = json::serialize(value);
  const bool composed =
      (value.is_object() && !value.get_object().empty()) || (value.is_array() && !value.get_array().empty());
  const bool event = value.is_object() && value.get_object().contains("index");
  if (!composed || event || (indent > 0 && indent + compact.size() <= widest)) {
    out += compact;
    return;
  }
  const std::string margin = "\n" + std::string(indent + 2, ' ');
  const char* separator = "";
  out += value.is_object() ? '{' : '[';
  if (value.is_object()) {
    for (const auto& [name, member] : value.get_object()) {
      out += separator + margin + json::serialize(json::string(name)) + ": ";
      print(member, indent + 2, out);
      separator = ",";
    }
  } else {
    for (const json::value& element : value.get_array()) {
      out += separator + margin;
      print(element, indent + 2, out);
      separator = ",";
    }
  }
  out += "\n" + std::string(indent, ' ') + (value.is_object() ? '}' : ']');
}

}  // namespace

std::string to_json_line(const OperationExchanges& operation) {
  return json::serialize(ToJson()(operation)) + "\n";
}

std::string to_json_line(const NodeStart& start) {
  return json::serialize(ToJson()(start)) + "\n";
}

std::string to_json(const Results& results) {
  std::string out;
  print(ToJson()(results), 0, out);
  return out + "\n";
}

}  // namespace ordeal::harness
