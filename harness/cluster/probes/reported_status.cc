#include "harness/cluster/probes/reported_status.h"

#include <re2/re2.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <string_view>
#include <utility>

#include "checker/status/status_check.h"
#include "harness/spec/target/status_section.h"
#include "harness/text/json_field.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;

std::string role_of(std::string text) {
  std::ranges::transform(text, text.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  constexpr std::pair<std::string_view, const char*> roles[] = {{"lead", "leader"},
                                                                {"master", "leader"},
                                                                {"candidate", "candidate"},
                                                                {"learn", "learner"},
                                                                {"follow", "follower"}};
  static const re2::RE2 denies(R"(\b(no|not|non)[ _-]?(a |the )?(lead|master))");
  if (re2::RE2::PartialMatch(text, denies)) return "follower";
  // The first of the words decides: "follower of leader n2".
  const auto* first = std::ranges::min_element(roles, {}, [&](const auto& role) { return text.find(role.first); });
  return text.find(first->first) == std::string::npos ? text : first->second;
}

std::string text_at(const StatusField& field, const json::value& parsed, const std::string& answer) {
  if (field.matches.empty()) return as_text(field_of(parsed, field.field));
  std::string found;
  return re2::RE2::PartialMatch(answer, compiled_pattern(field.matches), &found) ? found : "";
}

// Some systems write large numbers as strings.
std::optional<std::int64_t> leading_integer(const std::string& text) {
  std::int64_t number = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc()) return std::nullopt;
  return number;
}

void add_declared_fields(const json::object& status, checker::Map& fields) {
  if (status.contains(monotonic_commit_field)) fields.emplace_back("monotonic_commit", true);
  if (const auto term = leading_integer(as_text(status.if_contains("commit_term"))))
    fields.emplace_back("commit_term", *term);
  for (const auto& [name, value] : status) {
    if (!is_per_peer_field(name) || !value.is_object()) continue;
    checker::Map indexes;
    for (const auto& [peer, index] : value.get_object()) {
      if (const auto number = leading_integer(as_text(&index))) indexes.emplace_back(std::string(peer), *number);
    }
    fields.emplace_back(std::string(name), std::move(indexes));
  }
}

}  // namespace

std::optional<std::uint64_t> claimed_term(const LeaderProbe& probe, const std::string& body) {
  std::string term;  // some systems write large numbers as strings
  if (probe.matches.empty()) {
    const json::value parsed = json_or_null(body);
    const json::value* field = field_of(parsed, probe.field);
    const json::value* same = probe.equals_field.empty() ? nullptr : field_of(parsed, probe.equals_field);
    if (field == nullptr || (same == nullptr && !probe.equals_field.empty())) return std::nullopt;
    if (as_text(field) != (same != nullptr ? as_text(same) : probe.equals)) return std::nullopt;
    term = as_text(field_of(parsed, probe.term_field));
  } else {
    const re2::RE2& pattern = compiled_pattern(probe.matches);
    if (!re2::RE2::PartialMatch(body, pattern)) return std::nullopt;
    if (pattern.NumberOfCapturingGroups() > 0) re2::RE2::PartialMatch(body, pattern, &term);
  }
  std::uint64_t number = 0;
  std::from_chars(term.data(), term.data() + term.size(), number);
  return number;
}

std::optional<json::object> parse_status(const std::optional<StatusReading>& reading, const std::string& body) {
  json::value parsed = json_or_null(body);
  if (!reading) return parsed.is_object() ? std::optional(std::move(parsed.get_object())) : std::nullopt;
  json::object reported;
  if (reading->leader) reported["role"] = claimed_term(*reading->leader, body) ? "leader" : "follower";
  for (const auto& [name, field] : reading->fields) {
    const std::string text = text_at(field, parsed, body);
    if (text.empty()) continue;
    if (name == "role") {
      reported[name] = role_of(text);
    } else if (name == "state_hash") {
      reported[name] = text;
    } else if (is_per_peer_field(name)) {
      reported[name] = json_or_null(text);
    } else if (const auto number = leading_integer(text)) {
      reported[name] = *number;
    }
  }
  return reported;
}

checker::Event status_event(const std::string& node, std::int64_t life, const json::object& status, bool is_mapped) {
  constexpr std::pair<std::string_view, const char*> names[] = {{"server", "id"},
                                                                {"role", "role"},
                                                                {"term", "term"},
                                                                {"commit", "commit_index"},
                                                                {"applied", "applied_index"},
                                                                {"hash", "state_hash"},
                                                                {"log_begin", "log_base"},
                                                                {"log_end", "last_log_index"}};
  checker::Map fields{{"node", node}, {"life", life}};
  for (const auto& [name, reported_as] : names) {
    const json::value* value = status.if_contains(reported_as);
    const bool is_text = name == "role" || name == "hash";
    if (value == nullptr || value->is_string() != is_text) continue;
    if (value->is_string()) fields.emplace_back(name, as_text(value));
    if (value->is_int64()) fields.emplace_back(name, value->get_int64());
    if (value->is_uint64()) fields.emplace_back(name, static_cast<std::int64_t>(value->get_uint64()));
  }
  if (is_mapped) add_declared_fields(status, fields);
  return {.process = checker::nemesis_process,
          .type = checker::EventType::info,
          .f = checker::status_observation,
          .value = std::move(fields)};
}

std::map<std::string, Quantity> status_fields(const json::object& status) {
  std::map<std::string, Quantity> fields;
  for (const auto& [name, value] : status) {
    if (value.is_primitive()) fields[name] = value.is_int64() ? Quantity(value.get_int64()) : as_text(&value);
  }
  if (fields.contains("applied_index")) fields.emplace("state_hash", fields.at("applied_index"));
  return fields;
}

std::map<std::string, std::int64_t> metric_sums(std::string_view body) {
  std::map<std::string, double> sums;
  while (!body.empty()) {
    const std::size_t end = std::min(body.find('\n'), body.size());
    const std::string_view line = body.substr(0, end);
    body.remove_prefix(std::min(end + 1, body.size()));
    const std::size_t name_end = line.find_first_of("{ ");
    const std::size_t labels_end = line.rfind('}');
    if (line.empty() || line[0] == '#' || name_end == std::string_view::npos) continue;
    std::string_view value = line.substr(labels_end == std::string_view::npos ? name_end : labels_end + 1);
    value.remove_prefix(std::min(value.find_first_not_of(' '), value.size()));
    double number = 0;
    if (std::from_chars(value.data(), value.data() + value.size(), number).ec != std::errc()) continue;
    if (std::isfinite(number)) sums[std::string(line.substr(0, name_end))] += number;
  }
  std::map<std::string, std::int64_t> metrics;
  for (const auto& [name, sum] : sums) metrics[name] = static_cast<std::int64_t>(std::floor(sum));
  return metrics;
}

}  // namespace ordeal::harness
