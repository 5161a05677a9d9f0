#include "harness/config/templates_section.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>

#include <map>
#include "harness/config/question_section.h"
#include "harness/config/suggestion.h"
#include "workloads/workload.h"

namespace ordeal::harness {
namespace {

using Meaning = ResponseRule::Meaning;
using VariableNames = std::vector<std::string_view>;

constexpr std::string_view encoded = ":base64";

const std::map<std::string_view, Meaning> meanings{{"ok", Meaning::ok},
                                                   {"fail", Meaning::fail},
                                                   {"info", Meaning::info},
                                                   {"mismatch", Meaning::mismatch},
                                                   {"absent", Meaning::absent},
                                                   {"not-leader", Meaning::not_leader},
                                                   {"impossible", Meaning::impossible}};

// What is special about one kind of request.
struct Kind {
  VariableNames keys;       // in addition to method, url, body, headers, answers and echoes
  VariableNames variables;  // that its templates may use
  VariableNames meanings;   // that its answers may have
};
const Kind read_kind{{"value", "encoding"}, {"key"}, {"ok", "absent", "fail", "info", "not-leader", "impossible"}};
const Kind write_kind{{}, {"key", "value"}, {"ok", "fail", "info", "not-leader", "impossible"}};
const Kind cas_absent_kind{{}, {"key", "value"}, {"ok", "mismatch", "fail", "info", "not-leader", "impossible"}};
const Kind cas_kind{{"version"}, {"key", "value", "expected", "version"}, cas_absent_kind.meanings};

// Checks that the text uses only variables in `allowed`, and adds those that it uses to `used`.
std::string text_template(const Setting& setting, const VariableNames& allowed, std::set<std::string>& used) {
  const std::string text = text_of(setting);
  for (std::size_t begin = text.find("${"); begin != std::string::npos; begin = text.find("${", begin + 2)) {
    const std::size_t end = text.find('}', begin);
    if (end == std::string::npos) refuse(setting, "unclosed variable; add the closing brace, as in ${key}");
    std::string name = text.substr(begin + 2, end - begin - 2);
    if (name.ends_with(encoded)) name.resize(name.size() - encoded.size());
    if (std::ranges::find(allowed, name) == allowed.end()) {
      const std::string cure =
          allowed.empty() ? "this value is shared by all requests and cannot use variables" : suggestion(name, allowed);
      refuse(setting, fmt::format("unknown variable ${{{}}}; {}", name, cure));
    }
    used.insert(std::move(name));
  }
  return text;
}

std::string pointer_of(const Setting& setting) {
  std::string pointer = text_of(setting);
  if (!pointer.starts_with('/')) {
    refuse(setting,
           fmt::format("invalid JSON pointer {}; start it with a slash, as in /node/value", described(setting)));
  }
  return pointer;
}

ResponseRule pattern_of(const Setting& setting, const VariableNames& allowed) {
  const Section section(setting, {"is", "status", "text", "field", "equals", "exists", "error"});
  ResponseRule pattern;
  const std::string is =
      one_of(section.require("is", "specify the outcome of a matching response, such as fail"), "outcome", allowed);
  pattern.is = meanings.at(is);
  if (const auto status = section.find("status")) {
    pattern.status = static_cast<int>(whole_number_of(*status, 100, 599));
  }
  if (const auto text = section.find("text")) pattern.text = text_of(*text);
  const auto equals = section.find("equals"), there = section.find("exists");
  if (const auto field = section.find("field")) {
    pattern.field = pointer_of(*field);
    if (equals) pattern.equals = text_of(*equals);
    if (there) pattern.there = truth_of(*there);
    if (equals.has_value() == there.has_value()) {
      refuse(*field, "requires exactly one of equals: VALUE and exists: true|false");
    }
  } else if (equals || there) {
    refuse(setting, "equals and exists require a field; add one, such as field: /node/value");
  }
  if (!pattern.status && pattern.text.empty() && pattern.field.empty()) {
    refuse(setting, "this rule would match every response; add status, text or field");
  }
  if (const auto error = section.find("error")) {
    pattern.error = text_of(*error);
    if (pattern.is != Meaning::fail && pattern.is != Meaning::info && pattern.is != Meaning::impossible) {
      refuse(*error, fmt::format("applies only to the outcomes fail, info and impossible, not to {}; remove it", is));
    }
    if (pattern.error == "mismatch")
      refuse(*error,
             "the error name \"mismatch\" is reserved for compare-and-set; use is: mismatch in the cas request");
  }
  return pattern;
}

std::vector<ResponseRule> patterns_of(const Setting& setting, const VariableNames& allowed) {
  std::vector<ResponseRule> patterns;
  for (const Setting& item : items_of(setting, "[{is: fail, status: 503}]")) {
    patterns.push_back(pattern_of(item, allowed));
  }
  return patterns;
}

std::vector<std::pair<std::string, std::string>> headers_of(const Setting& setting, const VariableNames& allowed,
                                                            std::set<std::string>& used) {
  std::vector<std::pair<std::string, std::string>> headers;
  for (const Entry& entry : entries_of(setting, "specify names and values, such as Content-Type: text/plain")) {
    headers.emplace_back(entry.key, text_template(setting_of(setting, entry), allowed, used));
  }
  return headers;
}

std::vector<std::pair<std::string, std::string>> echoes_of(const Setting& setting, const VariableNames& allowed) {
  std::vector<std::pair<std::string, std::string>> echoes;
  std::set<std::string> used;  // these do not count: they are not sent
  for (const Entry& entry : entries_of(setting, "specify JSON pointers and values, such as /key: \"${key}\"")) {
    const Setting value = setting_of(setting, entry);
    if (!entry.key.starts_with('/')) refuse(value, "the key must be a JSON pointer, such as /node/key");
    echoes.emplace_back(entry.key, text_template(value, allowed, used));
  }
  return echoes;
}

// Reads where the value stands: a JSON pointer, `text` for the whole answer, or a pattern.
void read_place_of_value(const Setting& setting, OperationTemplate& request) {
  if (setting.node.kind == YamlNode::Kind::map) {
    const Section section(setting, {"matches"});
    const Setting pattern =
        section.require("matches", "specify a regular expression whose first group captures the value");
    request.value.pattern = pattern_with_group_of(pattern);
  } else if (text_of(setting) != "text") {
    request.value.pointer = pointer_of(setting);
  }
}

// Settings that apply to all requests.
struct Common {
  std::vector<std::pair<std::string, std::string>> headers;
  std::vector<ResponseRule> answers;
};

OperationTemplate request_template(const Setting& setting, const Kind& kind, const Common& common) {
  VariableNames keys{"method", "url", "body", "headers", "responses", "echoes"};
  keys.insert(keys.end(), kind.keys.begin(), kind.keys.end());
  const Section section(setting, keys);
  OperationTemplate request;
  std::set<std::string> used;
  VariableNames variables = kind.variables;
  if (const auto version = section.find("version")) request.version = ResponseField{.pointer = pointer_of(*version)};
  if (!request.version) std::erase(variables, "version");
  if (const auto method = section.find("method")) {
    request.method = one_of(*method, "method", {"GET", "POST", "PUT", "DELETE"});
  }
  const Setting url = section.require("url", "specify the URL path, such as /kv/${key}");
  request.url = text_template(url, variables, used);
  if (!request.url.starts_with('/')) refuse(url, "must start with a slash; use a URL path such as /kv/${key}");
  if (const auto body = section.find("body")) request.body = text_template(*body, variables, used);
  request.headers = common.headers;
  if (const auto own = section.find("headers")) {
    for (auto& header : headers_of(*own, variables, used)) request.headers.push_back(std::move(header));
  }
  if (const auto answers = section.find("responses")) request.answers = patterns_of(*answers, kind.meanings);
  request.answers.insert(request.answers.end(), common.answers.begin(), common.answers.end());
  if (const auto echoes = section.find("echoes")) request.echoes = echoes_of(*echoes, variables);
  if (const auto value = section.find("value")) read_place_of_value(*value, request);
  if (const auto encoding = section.find("encoding")) {
    request.base64 = one_of(*encoding, "encoding", {"base64", "plain"}) == "base64";
  }
  for (const std::string_view needed : {"key", "value"}) {
    if (std::ranges::find(variables, needed) == variables.end() || used.contains(std::string(needed))) continue;
    refuse(setting, fmt::format("the request does not use ${{{}}}; add it to the url or body", needed));
  }
  if (std::ranges::find(variables, "expected") != variables.end() && !used.contains("expected") &&
      !used.contains("version")) {
    refuse(setting, "the request uses neither ${expected} nor ${version}; add one of them to the url or body");
  }
  return request;
}

OperationTemplate read_of(const Setting& setting, const Common& common) {
  OperationTemplate read = request_template(setting, read_kind, common);
  if (find(setting.node, "value") == nullptr) {
    refuse(setting,
           "missing key \"value\"; specify a JSON pointer into the response, or value: text if the whole body is the "
           "value");
  }
  return read;
}

OperationTemplate cas_of(const Setting& setting, const Kind& kind, const Common& common) {
  OperationTemplate cas = request_template(setting, kind, common);
  // A target that may compare with old data must call that a fail, since a mismatch counts as a linearizable read.
  const auto rejects = [](const ResponseRule& one) { return one.is == Meaning::mismatch || one.is == Meaning::fail; };
  if (std::none_of(cas.answers.begin(), cas.answers.end() - std::ssize(common.answers), rejects)) {
    refuse(setting,
           "no rule recognizes a failed comparison; add one, such as responses: [{is: mismatch, status: 412}]");
  }
  return cas;
}

}  // namespace

ClientTemplates client_templates_of(const Setting& setting) {
  VariableNames keys{"headers", "responses", "read", "write", "cas", "cas-absent"};
  std::vector<std::string> of_modes;
  for (const std::string& mode : workloads::read_modes()) {
    if (mode != "linearizable") of_modes.push_back("read-" + mode);
  }
  keys.insert(keys.end(), of_modes.begin(), of_modes.end());
  const Section section(setting, keys);
  Common common;
  std::set<std::string> unused;
  if (const auto headers = section.find("headers")) common.headers = headers_of(*headers, {}, unused);
  if (const auto answers = section.find("responses")) common.answers = patterns_of(*answers, write_kind.meanings);
  ClientTemplates templates;
  templates.reads["linearizable"] =
      read_of(section.require("read", "specify the request for a linearizable read of a key"), common);
  for (const std::string& key : of_modes) {
    if (const auto read = section.find(key)) templates.reads[key.substr(5)] = read_of(*read, common);
  }
  templates.write = request_template(section.require("write", "specify the request that writes a key unconditionally"),
                                     write_kind, common);
  if (const auto cas = section.find("cas")) {
    templates.cas = cas_of(*cas, cas_kind, common);
    templates.cas_absent = cas_of(section.require("cas-absent",
                                                  "specify the request that writes a key only if it does not exist, or "
                                                  "remove cas and set workload.mix.cas to 0 in your plans"),
                                  cas_absent_kind, common);
  } else if (const auto absent = section.find("cas-absent")) {
    refuse(*absent, "requires cas; specify both or neither");
  }
  return templates;
}

}  // namespace ordeal::harness
