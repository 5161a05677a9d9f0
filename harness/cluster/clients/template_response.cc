#include "harness/cluster/clients/template_response.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <boost/json/value.hpp>
#include <cctype>
#include <filesystem>
#include <utility>

#include "harness/cluster/clients/classify.h"
#include "harness/cluster/clients/client.h"
#include "harness/cluster/clients/redirected_client.h"
#include "harness/cluster/clients/wire_value.h"
#include "harness/spec/schema/units.h"
#include "harness/spec/target/protocol.h"
#include "harness/text/json_field.h"
#include "harness/transport/base64.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;
using checker::EventType;
using checker::Value;
using workloads::Operation;
using Meaning = ResponseRule::Meaning;

// nullptr: the field does not exist or is null.
const json::value* at_pointer(const json::value& body, const std::string& pointer) {
  boost::system::error_code missing;
  const json::value* found = body.find_pointer(pointer, missing);
  return found == nullptr || found->is_null() ? nullptr : found;
}

bool fits(const ResponseRule& pattern, const HttpResult& answer, const json::value& body) {
  if (pattern.status && *pattern.status != answer.status) return false;
  if (!pattern.text.empty() && answer.body.find(pattern.text) == std::string::npos) return false;
  if (!pattern.matches.empty() && !re2::RE2::PartialMatch(answer.body, compiled_pattern(pattern.matches))) return false;
  if (pattern.field.empty()) return true;
  // The body is no JSON, so nothing is known about its fields, not even that they are missing.
  if (body.is_null()) return false;
  const json::value* field = at_pointer(body, pattern.field);
  if (!pattern.equals) return (field != nullptr) == pattern.there;
  return field != nullptr && as_text(field) == *pattern.equals;
}

// nullptr: none matches.
const ResponseRule* matching_rule(const OperationTemplate& request, const HttpResult& answer, const json::value& body) {
  const auto rule = std::ranges::find_if(request.answers, [&](const auto& one) { return fits(one, answer, body); });
  return rule == request.answers.end() ? nullptr : &*rule;
}

// "http-503", "grpc-unavailable", "exit-1".
std::string default_error_name(Protocol protocol, int status) {
  if (status == 0) return "error-response";
  std::string name = status_label(protocol, status);
  for (char& c : name) c = c == ' ' || c == '_' ? '-' : static_cast<char>(std::tolower(c));
  return name;
}

std::string_view without_blanks_around(std::string_view text) {
  constexpr std::string_view blanks = " \t\r\n";
  const std::size_t begin = text.find_first_not_of(blanks);
  return begin == std::string_view::npos ? "" : text.substr(begin, text.find_last_not_of(blanks) - begin + 1);
}

Value value_of(std::string_view text, bool base64) {
  if (!base64) return history_value(text);
  const std::optional<std::string> bytes = from_base64(text);
  return bytes ? history_value(*bytes) : history_value(fmt::format("{} (not base64)", text));
}

// No client writes an empty value, so it is corrupt, unless the target has no other way to report a missing key. A
// command may have printed an error to standard error instead, and HTTP 202 announces a later result.
std::optional<Value> value_of_empty_body(Protocol protocol, int status, const OperationTemplate& request) {
  if (protocol != Protocol::resp && (protocol != Protocol::http || status != 200)) return std::nullopt;
  if (std::ranges::count(request.answers, Meaning::absent, &ResponseRule::is) == 0) return Value();
  return Value(std::string());
}

// nullopt: there is no valid value.
std::optional<Value> value_in(Protocol protocol, const HttpResult& answer, const json::value& body,
                              const OperationTemplate& request) {
  if (request.value.pointer.empty()) {
    const std::string found = text_at(answer.body, request.value).value_or("");
    const std::string_view text = without_blanks_around(found);
    if (!text.empty()) return value_of(text, request.base64);
    return request.value.pattern.empty() ? value_of_empty_body(protocol, answer.status, request) : std::nullopt;
  }
  const json::value* value = at_pointer(body, request.value.pointer);
  if (value == nullptr) return std::nullopt;
  if (value->is_string()) return value_of(std::string_view(value->get_string()), request.base64);
  if (value->is_number() && !request.base64) return history_value_of_json(*value);
  return std::nullopt;
}

// Restates a response that matches a rule in the terms of classify.h, which are raftd's: 409 "mismatch". Other
// errors get no status, so that they cannot be mistaken for it.
Outcome outcome_by_rule(Protocol protocol, const ResponseRule& rule, const Operation& operation,
                        const HttpResult& answer, std::optional<Value> result) {
  const auto error = [&](int status, bool definite, const std::string& code) {
    return classify_response(operation, {.reach = Reach::answered, .status = status}, std::nullopt, definite, code);
  };
  switch (rule.is) {
    case Meaning::ok:
      return classify_response(operation, {.reach = Reach::answered, .status = 200}, std::move(result));
    case Meaning::impossible:
      return impossible_outcome(operation, rule.error, response_text(protocol, answer));
    case Meaning::mismatch:
      return error(409, true, "mismatch");
    case Meaning::not_leader:
      return error(0, true, not_leader);
    case Meaning::absent:
      return {EventType::ok, checker::Nil{}, ""};  // the value of both a read and a delete
    case Meaning::fail:
    case Meaning::info:
      break;
  }
  return error(0, rule.is == Meaning::fail,
               rule.error.empty() ? default_error_name(protocol, answer.status) : rule.error);
}

// A redirection means that the request must be sent elsewhere, so it was not done here. (303 says that it was done.)
bool is_redirection(const HttpResult& answer) {
  const int status = answer.status;
  return !answer.location.empty() && (status == 301 || status == 302 || status == 307 || status == 308);
}

}  // namespace

Outcome template_outcome(Protocol protocol, const Operation& operation, const OperationTemplate& request,
                         const HttpResult& answer) {
  if (answer.reach != Reach::answered) return classify_response(operation, answer, std::nullopt);
  const json::value body = json_or_null(answer.body);
  std::optional<Value> result = operation.f == "read" ? value_in(protocol, answer, body, request) : operation.value;
  if (const ResponseRule* rule = matching_rule(request, answer, body)) {
    return outcome_by_rule(protocol, *rule, operation, answer, std::move(result));
  }
  if (is_redirection(answer)) return {EventType::fail, operation.value, not_leader};
  // A successful status is enough only if no rule describes success.
  if (std::ranges::count(request.answers, Meaning::ok, &ResponseRule::is) > 0) result.reset();
  const ResponseRule by_status{.is = is_success(protocol, answer.status) ? Meaning::ok : Meaning::info};
  return outcome_by_rule(protocol, by_status, operation, answer, std::move(result));
}

std::optional<std::string> local_redirect(const OperationTemplate& request, const HttpResult& answer,
                                          const ClientOptions& client, const std::string& target) {
  if (answer.location.empty() || (!is_redirection(answer) && answer.status != 303)) return std::nullopt;
  if (matching_rule(request, answer, json_or_null(answer.body)) != nullptr) return std::nullopt;
  static const re2::RE2 reference(R"((?:(?i:https?:)?//([^/?#]*))?([^?#\s]*)([^#\s]*)(?:#.*)?)");
  std::string host, path, query;
  if (!re2::RE2::FullMatch(answer.location, reference, &host, &path, &query)) return std::nullopt;
  const std::string port = client.address.substr(client.address.rfind(':'));
  if (!host.empty()) {
    if (host.find(':') == std::string::npos && (port == ":80" || port == ":443")) host += port;
    if (path.empty() || (host != client.address && host != client.node + port)) return std::nullopt;
  } else if (!path.starts_with('/')) {
    // Some servers name the leader without a scheme, as in "10.77.0.2:8100/x" or "n2", which is not meant as a path.
    if (client.client.guide && node_named_in(path, client.client.guide->nodes, "") != nullptr) return std::nullopt;
    const std::filesystem::path base = target.substr(0, target.find('?'));
    path = path.empty() ? base.string() : (base.parent_path() / path).lexically_normal().string();
  }
  if (path + query == target) return std::nullopt;  // a node that is about to lead may name itself
  return path + query;
}

std::string leader_hint_in(const OperationTemplate& request, const HttpResult& answer) {
  const ResponseRule* rule = matching_rule(request, answer, json_or_null(answer.body));
  if (rule == nullptr || rule->leader == ResponseField())
    return answer.location.empty() ? answer.body : answer.location;
  const std::string hint = text_at(answer.body, rule->leader).value_or("");
  return parse_decimal<unsigned>(hint) ? "n" + hint : hint;
}

std::optional<std::string> text_at(const std::string& body, const ResponseField& field) {
  if (field.pointer.empty()) {
    std::string text = body;
    if (field.pattern.empty() || re2::RE2::PartialMatch(body, compiled_pattern(field.pattern), &text)) return text;
    return std::nullopt;
  }
  const json::value all = json_or_null(body);
  const json::value* found = at_pointer(all, field.pointer);
  return found == nullptr ? std::nullopt : std::optional(as_text(found));
}

std::string response_text(Protocol protocol, const HttpResult& answer) {
  if (answer.reach != Reach::answered) {
    return fmt::format("no complete response ({}) {}", answer.transport_error, answer.body);
  }
  const std::string location = answer.location.empty() ? "" : fmt::format("(Location: {}) ", answer.location);
  return fmt::format("{} {}{}", status_label(protocol, answer.status), location, answer.body);
}

}  // namespace ordeal::harness
