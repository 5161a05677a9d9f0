#include "harness/config/templates_section.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <set>
#include <string_view>

#include "harness/config/protocol.h"
#include "harness/config/question_section.h"
#include "harness/config/responses_section.h"
#include "harness/config/suggestion.h"
#include "workloads/workload.h"

namespace ordeal::harness {
namespace {

using Meaning = ResponseRule::Meaning;
using VariableNames = std::vector<std::string_view>;

constexpr std::string_view encoded = ":base64";

// What is special about one kind of request.
struct Kind {
  VariableNames keys;       // in addition to those of every request
  VariableNames variables;  // that its templates may use
  VariableNames meanings;   // that its answers may have
};
const Kind read_kind{{"value", "encoding"}, {"key"}, {"ok", "absent", "fail", "info", "not-leader", "impossible"}};
const Kind write_kind{{}, {"key", "value"}, {"ok", "fail", "info", "not-leader", "impossible"}};
const Kind delete_kind{{}, {"key"}, read_kind.meanings};
const Kind cas_absent_kind{{}, {"key", "value"}, {"ok", "mismatch", "fail", "info", "not-leader", "impossible"}};
const Kind cas_kind{{"version"}, {"key", "value", "expected", "version"}, cas_absent_kind.meanings};

// Checks that the text uses only variables in `allowed`, and adds those that it uses to `used`.
std::string text_template(const Setting& setting, const VariableNames& allowed, std::set<std::string>& used) {
  if (is_the_word(setting, "")) return "";
  const std::string text = text_of(setting);
  for (std::size_t begin = text.find("${"); begin != std::string::npos; begin = text.find("${", begin + 2)) {
    const std::size_t end = text.find('}', begin);
    if (end == std::string::npos) refuse(setting, "unclosed variable; add the closing brace, as in ${key}");
    std::string name = text.substr(begin + 2, end - begin - 2);
    if (name == "$") continue;
    if (name.ends_with(encoded)) name.resize(name.size() - encoded.size());
    if (!name.starts_with(captured_prefix) && std::ranges::find(allowed, name) == allowed.end()) {
      const std::string cure =
          allowed.empty() ? "this value is shared by all requests and cannot use variables" : suggestion(name, allowed);
      refuse(setting, fmt::format("unknown variable ${{{}}}; {}", name, cure));
    }
    used.insert(std::move(name));
  }
  return text;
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

// The keys that depend on the protocol.
struct ProtocolKeys {
  VariableNames of_section;
  VariableNames of_request;
  std::string_view payload;  // for messages: where the variables belong
};

ProtocolKeys protocol_keys(Protocol protocol) {
  switch (protocol) {
    case Protocol::resp:
      return {{}, {"send"}, "send"};
    case Protocol::lines:
      return {{"until", "reconnect"}, {"send"}, "send"};
    case Protocol::grpc:
      return {{"headers", "proto"}, {"call", "body", "headers"}, "the body"};
    case Protocol::cli:
      return {{}, {"command", "stdin"}, "the command or stdin"};
    case Protocol::http:
      break;
  }
  return {{"headers"}, {"method", "url", "body", "headers"}, "the url or body"};
}

// Settings that apply to all requests.
struct Common {
  Protocol protocol;
  std::vector<std::pair<std::string, std::string>> headers{};
  std::vector<ResponseRule> answers{};
};

// Reads what is sent, and returns the variables that it uses.
std::set<std::string> read_payload(const Section& section, Protocol protocol, VariableNames variables,
                                   OperationTemplate& request) {
  std::set<std::string> used;
  const auto text = [&](const Setting& setting) { return text_template(setting, variables, used); };
  const auto read_arguments = [&](std::string_view key, std::string_view example) {
    for (const Setting& item :
         items_of(section.require(key, fmt::format("specify a command, such as {}", example)), example)) {
      request.arguments.push_back(text(item));
      if (request.arguments.front().empty()) refuse(item, "must not be empty");
    }
  };
  switch (protocol) {
    case Protocol::http: {
      if (const auto method = section.find("method")) {
        request.method = one_of(*method, "method", {"GET", "POST", "PUT", "DELETE"});
      }
      const Setting url = section.require("url", "specify the URL path, such as /kv/${key}");
      request.url = text(url);
      if (!request.url.starts_with('/')) refuse(url, "must start with a slash; use a URL path such as /kv/${key}");
      break;
    }
    case Protocol::resp:
      read_arguments("send", R"([GET, "${key}"])");
      break;
    case Protocol::lines:
      request.body = text(section.require("send", R"(specify the line to send, such as "GET ${key}")"));
      break;
    case Protocol::grpc:
      request.url = grpc_method_in(section);
      break;
    case Protocol::cli:
      variables.insert(variables.end(),
                       {"endpoint", "endpoints", "ip", "port", "node", "tls.ca", "tls.cert", "tls.key"});
      read_arguments("command", R"([kvctl, "--server=${endpoint}", get, "${key}"])");
      if (const auto input = section.find("stdin")) request.body = text(*input);
      break;
  }
  if (const auto body = section.find("body")) request.body = text(*body);
  if (const auto own = section.find("headers")) {
    for (auto& header : headers_of(*own, variables, used)) request.headers.push_back(std::move(header));
  }
  return used;
}

void require_variables(const Setting& setting, Protocol protocol, const VariableNames& variables,
                       const std::set<std::string>& used) {
  const std::string_view payload = protocol_keys(protocol).payload;
  const auto lacks = [&](const char* name) {
    return std::ranges::count(variables, std::string_view(name)) > 0 && !used.contains(name);
  };
  for (const char* needed : {"key", "value"}) {
    if (lacks(needed)) refuse(setting, fmt::format("the request does not use ${{{}}}; add it to {}", needed, payload));
  }
  if (lacks("expected") && !used.contains("version")) {
    refuse(setting,
           fmt::format("the request uses neither ${{expected}} nor ${{version}}; add one of them to {}", payload));
  }
}

OperationTemplate request_template(const Setting& setting, const Kind& kind, const Common& common) {
  VariableNames keys = protocol_keys(common.protocol).of_request;
  keys.insert(keys.end(), {"responses", "echoes"});
  keys.insert(keys.end(), kind.keys.begin(), kind.keys.end());
  const Section section(setting, keys);
  OperationTemplate request;
  VariableNames variables = kind.variables;
  if (const auto version = section.find("version")) request.version = response_field_of(*version);
  if (!request.version) std::erase(variables, "version");
  request.headers = common.headers;
  const std::set<std::string> used = read_payload(section, common.protocol, variables, request);
  if (const auto own = section.find("responses"))
    request.answers = response_rules_of(*own, common.protocol, kind.meanings);
  request.answers.insert(request.answers.end(), common.answers.begin(), common.answers.end());
  if (const auto echoes = section.find("echoes")) request.echoes = echoes_of(*echoes, variables);
  if (const auto value = section.find("value"); value && value->node.text != "text")
    request.value = response_field_of(*value);
  if (const auto encoding = section.find("encoding")) {
    request.base64 = one_of(*encoding, "encoding", {"base64", "plain"}) == "base64";
  }
  require_variables(setting, common.protocol, variables, used);
  if (common.protocol == Protocol::lines && request.value == ResponseField() &&
      std::ranges::count(request.answers, Meaning::ok, &ResponseRule::is) == 0) {
    refuse(setting, fmt::format("an error message would count as success, because a line has no status; add {}",
                                &kind == &read_kind ? R"(a pattern, such as value: {matches: '^(\d+)$'})"
                                                    : "a rule, such as responses: [{is: ok, matches: ^OK}]"));
  }
  return request;
}

OperationTemplate read_of(const Setting& setting, const Common& common) {
  OperationTemplate read = request_template(setting, read_kind, common);
  if (common.protocol == Protocol::resp) {
    read.answers.push_back({.is = Meaning::absent, .status = resp_nil});
  } else if (find(setting.node, "value") == nullptr) {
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
           fmt::format("no rule recognizes a failed comparison; add one, such as responses: [{{is: mismatch, {}}}]",
                       common.protocol == Protocol::http ? "status: 412" : "text: conflict"));
  }
  return cas;
}

Common common_settings_in(const Section& section, Protocol protocol) {
  Common common{.protocol = protocol};
  std::set<std::string> unused;
  if (const auto headers = section.find("headers")) common.headers = headers_of(*headers, {}, unused);
  if (const auto rules = section.find("responses"))
    common.answers = response_rules_of(*rules, protocol, write_kind.meanings);
  if (protocol == Protocol::resp) {
    common.answers.push_back({.is = Meaning::not_leader, .status = resp_error, .matches = "^(MOVED|ASK) "});
  }
  return common;
}

void read_protocol_options(const Section& section, ClientTemplates& templates) {
  if (const auto keys = section.find("keys")) {
    templates.keys = choice_of<KeyFormat>(
        *keys, "key format",
        {{"any", KeyFormat::any}, {"alphanumeric", KeyFormat::alphanumeric}, {"integer", KeyFormat::integer}});
  }
  if (const auto until = section.find("until")) {
    templates.until = line_pattern_of(*until);
    if (re2::RE2::PartialMatch("", templates.until)) {
      refuse(*until, R"(the pattern matches an empty response; describe the last bytes, such as 'END\r\n')");
    }
  }
  if (const auto reconnect = section.find("reconnect")) templates.reconnect = truth_of(*reconnect);
  if (const auto proto = section.find("proto")) templates.proto = template_of(*proto, of_no_node);
}

}  // namespace

std::string grpc_method_in(const Section& section) {
  const Setting call = section.require("call", "specify the gRPC method, such as kv.Store/Get");
  std::string method;
  if (!re2::RE2::FullMatch(text_of(call), R"(/?([\w.]+/\w+))", &method)) {
    refuse(call,
           fmt::format("invalid gRPC method {}; use PACKAGE.SERVICE/METHOD, such as kv.Store/Get", described(call)));
  }
  return "/" + method;
}

ClientTemplates client_templates_of(const Setting& setting, Protocol protocol) {
  VariableNames keys = protocol_keys(protocol).of_section;
  keys.insert(keys.end(), {"keys", "responses", "read", "write", "delete", "cas", "cas-absent"});
  std::vector<std::string> of_modes;
  for (const std::string& mode : workloads::read_modes()) {
    if (mode != "linearizable") of_modes.push_back("read-" + mode);
  }
  keys.insert(keys.end(), of_modes.begin(), of_modes.end());
  const Section section(setting, keys);
  const Common common = common_settings_in(section, protocol);
  ClientTemplates templates;
  templates.protocol = protocol;
  read_protocol_options(section, templates);
  templates.reads["linearizable"] =
      read_of(section.require("read", "specify the request for a linearizable read of a key"), common);
  for (const std::string& key : of_modes) {
    if (const auto read = section.find(key)) templates.reads[key.substr(5)] = read_of(*read, common);
  }
  templates.write = request_template(section.require("write", "specify the request that writes a key unconditionally"),
                                     write_kind, common);
  if (const auto erase = section.find("delete")) templates.erase = request_template(*erase, delete_kind, common);
  if (const auto cas = section.find("cas")) templates.cas = cas_of(*cas, cas_kind, common);
  if (const auto absent = section.find("cas-absent")) {
    if (!templates.cas) refuse(*absent, "requires cas; add cas, or remove this key");
    templates.cas_absent = cas_of(*absent, cas_absent_kind, common);
  }
  return templates;
}

}  // namespace ordeal::harness
