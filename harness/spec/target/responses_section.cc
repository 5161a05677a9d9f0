// The rules that classify responses, and the locations of values in them.

#include <fmt/format.h>

#include <algorithm>

#include "harness/spec/target/protocol.h"
#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

std::string pointer_of(const Setting& setting) {
  std::string pointer = text_of(setting);
  if (!pointer.starts_with('/')) {
    refuse(setting,
           fmt::format("invalid JSON pointer {}; start it with a slash, as in /node/value", described(setting)));
  }
  return pointer;
}

ValueType<std::int64_t> a_response_status(Protocol protocol) {
  std::vector<Keyword> names;
  for (const std::string_view name : status_names(protocol)) names.emplace_back(name, names.size());
  return !names.empty()              ? a_choice("status", names)
         : protocol == Protocol::cli ? an_integer(0, 255)
                                     : an_integer(100, 599);
}

void describe_rule(Keys& keys, ResponseRule& rule, Protocol protocol, const std::vector<std::string_view>& allowed) {
  using enum ResponseRule::Meaning;
  std::vector<Keyword> outcomes{{"ok", ok},     {"absent", absent},         {"mismatch", mismatch},    {"fail", fail},
                                {"info", info}, {"not-leader", not_leader}, {"impossible", impossible}};
  std::erase_if(outcomes, [&](const Keyword& outcome) { return std::ranges::count(allowed, outcome.name) == 0; });
  const Given is = keys.add("is", rule.is, a_choice("outcome", outcomes),
                            "Outcome of a matching response, such as `fail`", {.required = true});
  if (protocol == Protocol::lines) keys.reject({"status"}, "a line has no status; use text or matches");
  keys.add(
      "status", rule.status, a_response_status(protocol),
      "HTTP status, RESP reply type (`ok`, `error`, `nil`), gRPC status name (such as `NOT_FOUND`), or exit status");
  keys.add("text", rule.text, a_string(), "String that the body contains");
  keys.add("matches", rule.matches, a_pattern(), "Regular expression that the body matches");
  keys.add("field", rule.field, a_string(pointer_of), "JSON pointer; requires either `equals` or `exists`");
  keys.reject_key_if(keys.has("equals") == keys.has("exists"),
                     "requires exactly one of equals: VALUE and exists: true|false");
  const auto possibly_empty = [](const Setting& value) { return value.node.quoted ? value.node.text : text_of(value); };
  keys.add("equals", rule.equals, a_string(possibly_empty), "Value of `field`");
  const Given exists = keys.add(
      "exists", a_boolean(), "`true` if `field` must be present and not null, `false` if it must be missing or null");
  rule.there = exists && truth_of(*exists);
  keys.reject_map_if(rule.field.empty() && (rule.equals || exists),
                     "equals and exists require a field; add one, such as field: /node/value");
  keys.reject_map_if(!rule.status && rule.text.empty() && rule.matches.empty() && rule.field.empty(),
                     "this rule would match every response; add status, text, matches or field");
  // Otherwise {is: mismatch, text: "0"} would also match the error "MOVED 0 10.77.0.1:6379".
  const bool is_result = is && (rule.is == ok || rule.is == absent || rule.is == mismatch);
  if (protocol == Protocol::resp && is_result && !rule.status) rule.status = resp_ok;
  const Given error =
      keys.add("error", rule.error, a_string(), "Error name to record for `fail`, `info` and `impossible`",
               {.by_default = "for `fail` and `info`, the status, such as `http-503`"});
  if (error && (is_result || rule.is == not_leader))
    refuse(*error, "applies only to the outcomes fail, info and impossible, not to " + is->node.text + "; remove it");
  keys.reject_key_if(
      rule.error == "mismatch",
      "the error name \"mismatch\" is reserved for compare-and-set; use is: mismatch in the cas request");
  keys.add(
      "leader", rule.leader, a_response_field(),
      "`not-leader` only: JSON pointer or `{matches: REGEX}` for the leader's name, address or number (`2` for `n2`)",
      {.by_default = "a name or address anywhere in the response"});
  keys.reject_key_if(rule.is != not_leader, "applies only to the outcome not-leader; remove it");
}

}  // namespace

ValueType<std::vector<ResponseRule>> a_rule_list(Protocol protocol, const std::vector<std::string_view>& outcomes) {
  const auto describe = [=](Keys& keys, ResponseRule& rule) { describe_rule(keys, rule, protocol, outcomes); };
  return a_list(a_section<ResponseRule>(describe), "[{is: fail, text: no leader}]");
}

ValueType<ResponseField> a_response_field() {
  return a_section<ResponseField>([](Keys& keys, ResponseField& field) {
    keys.add(bare_value, field.pointer, a_string(pointer_of), "");
    keys.add("matches", field.pattern, a_pattern_with_group(),
             "Regular expression whose first group captures the value", {.required = true});
  });
}

}  // namespace ordeal::harness
