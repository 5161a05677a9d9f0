#include "harness/spec/target/templates_section.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "harness/spec/schema/suggestion.h"
#include "harness/spec/target/protocol.h"
#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

using Meaning = ResponseRule::Meaning;
using VariableNames = std::vector<std::string_view>;

constexpr std::string_view encoded = ":base64";

// What is special about one kind of request.
struct TemplateKind {
  VariableNames variables;  // that its templates may use
  VariableNames outcomes;   // that its responses may have
};

const TemplateKind read_kind{{"key"}, {"ok", "absent", "fail", "info", "not-leader", "impossible"}};
const TemplateKind write_kind{{"key", "value"}, {"ok", "fail", "info", "not-leader", "impossible"}};
const TemplateKind delete_kind = read_kind;
const TemplateKind cas_absent_kind{{"key", "value"}, {"ok", "mismatch", "fail", "info", "not-leader", "impossible"}};
const TemplateKind cas_kind{{"key", "value", "expected"}, cas_absent_kind.outcomes};
const TemplateKind grant_kind{{"ttl"}, write_kind.outcomes};
const TemplateKind attach_kind{{"key", "value", "lease"}, write_kind.outcomes};
const TemplateKind lease_kind{{"lease"}, write_kind.outcomes};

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

// Settings that apply to all requests.
struct Common {
  Protocol protocol;
  std::vector<std::pair<std::string, std::string>> headers{};
  std::vector<ResponseRule> answers{};
};

bool has_headers(Protocol protocol) {
  return protocol == Protocol::http || protocol == Protocol::grpc;
}

// Describes what is sent, and returns the variables that it uses.
std::set<std::string> describe_payload(Keys& keys, OperationTemplate& request, Protocol protocol,
                                       VariableNames variables) {
  std::set<std::string> used;
  const auto text = a_string([&](const Setting& setting) { return text_template(setting, variables, used); });
  const auto add_command = [&](std::string_view name, std::string_view example, std::string_view help) {
    const Given given = keys.add(name, request.arguments, a_list(text, example), help, {.required = true});
    if (given) text_of(items_of(*given, example).front());  // only the arguments may be empty
  };
  switch (protocol) {
    case Protocol::http:
      keys.add("method", request.method, an_http_method(), "HTTP method");
      keys.add("url", request.url, text, "URL path, such as `/kv/${key}`; it may have a query", {.required = true});
      keys.reject_key_if(!request.url.starts_with('/'), "must start with a slash; use a URL path such as /kv/${key}");
      keys.add("body", request.body, text,
               "Request body, sent as `application/json` unless a header sets `Content-Type`");
      break;
    case Protocol::resp:
      add_command("send", R"([GET, "${key}"])", R"(Command, such as `[GET, "${key}"]`)");
      break;
    case Protocol::lines:
      keys.add("send", request.body, text, R"(Line to send, such as `"GET ${key}"`)", {.required = true});
      break;
    case Protocol::grpc:
      keys.add("call", request.url, a_grpc_method(), "gRPC method, such as `kv.Store/Get`; it must be unary",
               {.required = true});
      keys.add("body", request.body, text, "Request message in JSON", {.by_default = "`{}`"});
      break;
    case Protocol::cli:
      variables.insert(variables.end(),
                       {"endpoint", "endpoints", "ip", "port", "node", "tls.ca", "tls.cert", "tls.key"});
      add_command("command", R"([kvctl, "--server=${endpoint}", get, "${key}"])",
                  R"(Command, such as `[kvctl, "--server=${endpoint}", get, "${key}"]`)");
      keys.add("stdin", request.body, text, "Standard input of the command");
      break;
  }
  if (!has_headers(protocol)) return used;
  const Given own = keys.add(
      "headers", map_shape(text),
      "Headers or gRPC metadata for this request; they override those of the section and can use request variables");
  if (own) request.headers = headers_of(*own, variables, used);
  return used;
}

void require_variables(const Setting& setting, Protocol protocol, const VariableNames& variables,
                       const std::set<std::string>& used) {
  constexpr std::string_view payloads[] = {"the url or body", "send", "send", "the body", "the command or stdin"};
  const std::string_view payload = payloads[static_cast<int>(protocol)];
  const auto lacks = [&](const char* name) {
    return std::ranges::count(variables, std::string_view(name)) > 0 && !used.contains(name);
  };
  for (const char* needed : {"key", "value", "ttl", "lease"}) {
    if (lacks(needed)) refuse(setting, fmt::format("the request does not use ${{{}}}; add it to {}", needed, payload));
  }
  if (lacks("expected") && !used.contains("version")) {
    refuse(setting,
           fmt::format("the request uses neither ${{expected}} nor ${{version}}; add one of them to {}", payload));
  }
}

void describe_request(Keys& keys, OperationTemplate& request, const TemplateKind& kind, const Common& common) {
  const Protocol protocol = common.protocol;
  const bool is_read = &kind == &read_kind || &kind == &grant_kind, is_http = protocol == Protocol::http;
  VariableNames variables = kind.variables;
  if (keys.has("version")) variables.emplace_back("version");
  const std::set<std::string> used = describe_payload(keys, request, protocol, variables);
  keys.add("responses", request.answers, a_rule_list(protocol, kind.outcomes),
           "Rules for this request; `cas` and `cas-absent` need a `mismatch` or `fail` rule for a failed comparison");
  const Given echoes =
      keys.add("echoes", map_shape(a_string()),
               "Map from JSON pointers to the values that a successful response repeats from the request");
  if (echoes) request.echoes = echoes_of(*echoes, variables);
  if (is_read) {
    keys.add("value", request.value, a_response_field(),
             "Reads only: location of the value, as a JSON pointer to a string or integer, `text` for the whole body, "
             "or `{matches: REGEX}`; required except for `resp`",
             {.word = "text"});
    keys.add("encoding", request.base64, a_choice("encoding", {{"base64", true}, {"plain", false}}),
             "Reads only: `base64` decodes the value");
  } else if (&kind == &cas_kind) {
    keys.add(
        "version", request.version, a_response_field(),
        "`cas` only: location of the key's version in the response to `read`, as a JSON pointer or `{matches: REGEX}`");
  }
  if (!keys.is_reading()) return;
  require_variables(keys.map(), protocol, variables, used);
  const auto has_rule = [&](Meaning is) { return std::ranges::count(request.answers, is, &ResponseRule::is) > 0; };
  // A target that may compare with old data must call that a fail, since a mismatch counts as a linearizable read.
  keys.reject_map_if(
      kind.outcomes == cas_kind.outcomes && !has_rule(Meaning::mismatch) && !has_rule(Meaning::fail),
      fmt::format("no rule recognizes a failed comparison; add one, such as responses: [{{is: mismatch, {}}}]",
                  is_http ? "status: 412" : "text: conflict"));
  request.headers.insert(request.headers.begin(), common.headers.begin(), common.headers.end());
  request.answers.insert(request.answers.end(), common.answers.begin(), common.answers.end());
  keys.reject_map_if(protocol == Protocol::lines && request.value == ResponseField() && !has_rule(Meaning::ok),
                     fmt::format("an error message would count as success, because a line has no status; add {}",
                                 is_read ? R"(a pattern, such as value: {matches: '^(\d+)$'})"
                                         : "a rule, such as responses: [{is: ok, matches: ^OK}]"));
  if (is_read && protocol == Protocol::resp) request.answers.push_back({.is = Meaning::absent, .status = resp_nil});
  keys.reject_map_if(
      is_read && protocol != Protocol::resp && !keys.has("value"),
      "missing key \"value\"; specify a JSON pointer into the response, or value: text if the whole body is the value");
}

Common describe_common(Keys& keys, ClientTemplates& templates, Protocol protocol) {
  Common common{.protocol = protocol};
  if (std::set<std::string> unused; has_headers(protocol)) {
    const Given headers =
        keys.add("headers", map_shape(a_string()),
                 "`http` and `grpc` only: headers for every request; they cannot use request variables");
    if (headers) common.headers = headers_of(*headers, {}, unused);
  }
  if (protocol == Protocol::grpc) {
    keys.add("proto", templates.proto, a_template(of_no_node),
             "A `.proto` file, whose imports are looked up in its directory and in those above it, or a descriptor set "
             "from `protoc --include_imports -o FILE`",
             {.by_default = "server reflection"});
  } else if (protocol == Protocol::lines) {
    keys.add("until", templates.until, a_pattern(), "Regular expression for the end of a response",
             {.by_default = "newline"});
    keys.reject_key_if(re2::RE2::PartialMatch("", templates.until),
                       R"(the pattern matches an empty response; describe the last bytes, such as 'END\r\n')");
    keys.add("reconnect", templates.reconnect, a_boolean(),
             "Open a connection for each request, if the server handles only one request per connection");
  }
  using enum KeyFormat;
  keys.add("keys", templates.keys,
           a_choice("key format", {{"any", any}, {"alphanumeric", alphanumeric}, {"integer", integer}}),
           "[Format of the keys](#keys) that the system accepts");
  keys.add("responses", common.answers, a_rule_list(protocol, write_kind.outcomes),
           "[Rules](#response-rules) for every request, tried after the request's own rules");
  if (protocol == Protocol::resp)
    common.answers.push_back({.is = Meaning::not_leader, .status = resp_error, .matches = "^(MOVED|ASK) "});
  return common;
}

void describe_templates(Keys& keys, ClientTemplates& templates, Protocol protocol) {
  templates.protocol = protocol;
  const Common common = describe_common(keys, templates, protocol);
  const auto request = [&](const TemplateKind& kind) {
    return a_section<OperationTemplate>(
        [&](Keys& inner, OperationTemplate& one) { describe_request(inner, one, kind, common); });
  };
  keys.add("read", templates.reads["linearizable"], request(read_kind), "Request for a linearizable read of a key",
           {.required = true});
  keys.add("write", templates.write, request(write_kind), "Request that writes a key unconditionally",
           {.required = true});
  keys.add("delete", templates.erase, request(delete_kind),
           "Unconditional delete, recorded as a write of nil; without it, generated tests delete no keys");
  keys.add("cas", templates.cas, request(cas_kind),
           "Compare-and-set of an existing key; without it, set `workload.mix.cas` to 0 in the plan");
  if (!templates.cas) keys.reject({"cas-absent"}, "requires cas; add cas, or remove this key");
  keys.add("cas-absent", templates.cas_absent, request(cas_absent_kind),
           "Write that succeeds only if the key does not exist; without it, `register` creates keys with `write`");
  const auto lease = [&](Keys& inner) {
    const auto add = [&](const char* name, const TemplateKind& kind, std::string_view help) {
      inner.add(name, templates.leases[name], request(kind), help, {.required = true});
    };
    add("grant", grant_kind, "Request that creates a lease of `${ttl}` seconds; its `value` locates the ID");
    add("attach", attach_kind, "Request that writes a key, which is deleted when `${lease}` ends");
    add("renew", lease_kind, "Request that starts the TTL of `${lease}` again, and fails if the lease has ended");
    add("revoke", lease_kind, "Request that ends `${lease}`");
  };
  keys.add_section("lease", lease, "Requests for the [`lease` workload](../guides/operations.md#leases)");
  for (const std::string_view name : {"read-lease", "read-follower", "read-local"}) {
    if (OperationTemplate read;
        keys.add(name, read, request(read_kind), "Read for this value of the plan's `workload.read`"))
      templates.reads[std::string(name.substr(name.find('-') + 1))] = read;
  }
}

}  // namespace

ValueType<ClientTemplates> a_client_section(Protocol protocol) {
  return a_section<ClientTemplates>([=](Keys& keys, ClientTemplates& all) { describe_templates(keys, all, protocol); });
}

ClientTemplates client_templates_of(const Setting& setting, Protocol protocol) {
  return a_client_section(protocol).read(setting);
}

}  // namespace ordeal::harness
