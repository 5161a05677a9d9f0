// The requests with which a target file probes and sets up a node, and the types that they share with other keys.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

#include "harness/spec/schema/plain_text.h"
#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

constexpr std::string_view probe_kinds[] = {"http", "tcp", "command", "resp", "grpc", "adapter"};  // by ProbeSpec::Way

std::string address_of(const Setting& setting, const Allowed& allowed) {
  std::string address = template_of(setting, allowed);
  if (address.find(':') == std::string::npos || address.ends_with(':')) {
    refuse(setting, fmt::format("invalid address {}; use host:port, such as ${{ip}}:2181", described(setting)));
  }
  return address;
}

std::string url_of(const Setting& setting, const Allowed& allowed) {
  std::string url = template_of(setting, allowed);
  if (!re2::RE2::PartialMatch(url, "^https?://.")) {
    refuse(setting,
           fmt::format("invalid HTTP URL {}; use a URL such as http://${{ip}}:8100/status", described(setting)));
  }
  return url;
}

void require_pattern(const Setting& setting, const std::string& pattern) {
  const re2::RE2 compiled(pattern, re2::RE2::Quiet);
  if (compiled.ok()) return;
  refuse(setting,
         fmt::format(
             "invalid regular expression {}: {}; escape special characters with a backslash to match them literally",
             described(setting), quotable(compiled.error())));
}

// Rejects the last key unless the probe is of one of these kinds.
void require_probe_kind(const Keys& keys, const ProbeSpec& probe, std::initializer_list<std::string_view> kinds) {
  const std::string_view kind = probe_kinds[static_cast<int>(probe.way)];
  if (std::ranges::count(kinds, kind) > 0) return;
  keys.reject_key_if(
      true, fmt::format("applies only to {}, but this request uses {}; remove it", fmt::join(kinds, " and "), kind));
}

void describe_success(Keys& keys, const ProbeSpec& probe, int& status, std::string& matches) {
  keys.add("status", status, an_integer(100, 599), "Required HTTP status",
           {.by_default = status == 0 ? "any 2xx" : ""});
  require_probe_kind(keys, probe, {"http"});
  keys.add("matches", matches, a_node_pattern(), "Regular expression that the response must match");
}

}  // namespace

ValueType<std::string> a_template(const Allowed& allowed) {
  return a_string([&allowed](const Setting& setting) { return template_of(setting, allowed); });
}

ValueType<std::vector<std::string>> an_argument_list(std::string_view example, const Allowed& allowed) {
  return {list_shape(a_string()),
          [example, &allowed](const Setting& list) { return words_of(list, example, allowed); }};
}

ValueType<std::string> a_pattern() {
  return a_string([](const Setting& setting) {
    require_pattern(setting, text_of(setting));
    return setting.node.text;
  });
}

ValueType<std::string> a_pattern_with_group() {
  return a_string([](const Setting& setting) {
    if (re2::RE2(a_pattern().read(setting)).NumberOfCapturingGroups() > 0) return setting.node.text;
    refuse(setting, "the pattern has no capture group; put parentheses around the value to extract");
  });
}

ValueType<std::string> a_node_pattern() {
  return a_string([](const Setting& setting) {
    std::string pattern = template_of(setting, of_node);
    re2::RE2::GlobalReplace(&pattern, R"(\$\{captured\.[^}]*\})", R"(\\Q\0\\E)");  // captured values match literally
    const NodeVariables example{.node = "n1", .id = 1, .ip = "10.77.0.1", .data = "/d", .members = "m", .binary = "b"};
    require_pattern(setting, substitute(pattern, example));
    return pattern;
  });
}

ValueType<std::string> an_http_method() {
  return a_word("method", {"GET", "POST", "PUT", "DELETE"});
}

ValueType<std::string> a_grpc_method() {
  return a_string([](const Setting& call) {
    if (std::string method; re2::RE2::FullMatch(text_of(call), R"(/?([\w.]+/\w+))", &method)) return "/" + method;
    refuse(call,
           fmt::format("invalid gRPC method {}; use PACKAGE.SERVICE/METHOD, such as kv.Store/Get", described(call)));
  });
}

void describe_probe(Keys& keys, ProbeSpec& probe, std::string_view missing, std::string_view default_method,
                    const Allowed& allowed) {
  using enum ProbeSpec::Way;
  probe.way = keys.has("tcp")       ? tcp
              : keys.has("command") ? command
              : keys.has("resp")    ? resp
              : keys.has("grpc")    ? grpc
              : keys.has("adapter") ? adapter
                                    : http;
  const std::string_view chosen = probe_kinds[static_cast<int>(probe.way)];
  const auto add_kind = [&](std::string_view kind, auto& member, const auto& type, std::string_view help) {
    keys.add(kind, member, type, help, {.applies = kind == chosen, .hint = missing, .needed = true});
    keys.reject_key_if(kind != chosen, fmt::format("cannot be combined with {}; remove one of them", chosen));
  };
  const auto address = a_string([&](const Setting& setting) { return address_of(setting, allowed); });
  add_kind("http", probe.request.url, a_string([&](const Setting& setting) { return url_of(setting, allowed); }),
           "URL of an HTTP request, with `http://` or `https://` and a numeric IPv4 address");
  add_kind("tcp", probe.address, address, "Address to connect to, such as `${ip}:2181`; with `tls://`, uses TLS");
  add_kind("resp", probe.address, address, "Address for a [Redis command](#resp); an error reply fails the probe");
  add_kind("grpc", probe.address, address,
           "Address for a [gRPC call](#grpc); a status other than `OK` fails the probe");
  add_kind("command", probe.command, an_argument_list("[sh, -c, \"...\"]", allowed),
           "Command to run in the node's namespaces, directory and environment; it must exit with status 0");
  add_kind("adapter", probe.command, an_argument_list("[groups]", allowed),
           "Arguments of a [probe request](adapter-protocol.md#probes) to the target's adapter");
  if (keys.is_reading() && probe.way == http) probe.request.method = default_method;
  keys.add("method", probe.request.method, an_http_method(), "Method for `http`",
           {.by_default = "`GET` for `ready`, `leader` and `members.list`, otherwise `POST`"});
  require_probe_kind(keys, probe, {"http"});
  keys.add("body", probe.request.body, a_template(allowed), "JSON body for `http` and `grpc`");
  require_probe_kind(keys, probe, {"http", "grpc"});
  const Given send = keys.add("send", a_string() | list_shape(a_string()), "String for `tcp`, or command for `resp`",
                              {.hint = "specify a Redis command, such as [PING]", .needed = probe.way == resp});
  require_probe_kind(keys, probe, {"tcp", "resp"});
  if (send && probe.way == tcp) probe.send = template_of(*send, allowed);
  if (send && probe.way == resp) probe.command = words_of(*send, "[PING]", allowed);
  keys.add("call", probe.request.url, a_grpc_method(), "gRPC method, such as `kv.Store/Get`",
           {.needed = probe.way == grpc});
  require_probe_kind(keys, probe, {"grpc"});
  keys.add("proto", probe.proto, a_template(of_no_node), "[Service definition](#grpc) for `grpc`");
  require_probe_kind(keys, probe, {"grpc"});
  if (probe.way != http && probe.way != grpc)
    keys.reject({"headers", "auth"},
                fmt::format("applies only to http and grpc, but this request uses {}; remove it", chosen));
  describe_headers(keys, probe.request.headers, allowed);
}

void describe_ready(Keys& keys, Target& target) {
  ReadyProbe& ready = target.ready;
  describe_probe(keys, ready.question, "specify the URL of the readiness probe, or use tcp or command", "GET");
  describe_success(keys, ready.question, ready.status, ready.matches);
  keys.add("within", target.ready_within, a_duration(), "Time allowed for a node to become ready");
}

void describe_leader(Keys& keys, LeaderProbe& probe) {
  describe_probe(keys, probe.question, "specify the URL of the leader probe, or use tcp or command", "GET");
  const bool is_json = !keys.has("matches");
  if (!is_json)
    keys.reject({"field", "equals", "equals-field", "term"}, "cannot be combined with matches; remove one of them");
  keys.add("field", probe.field, a_string(),
           "Response field that identifies the leader, such as `role`, or use `matches` with a regular expression",
           {.needed = is_json});
  keys.add("equals", probe.equals, a_template(), "Field's value in the leader's response",
           {.needed = is_json && !keys.has("equals-field")});
  keys.reject_key_if(keys.has("equals-field"), "cannot be combined with equals-field; remove one of them");
  keys.add("equals-field", probe.equals_field, a_string(),
           "Alternative to `equals`: a second field that has the same value as `field` in the leader's response");
  keys.add("term", probe.term_field, a_string(),
           "JSON field that contains the term; without a term, ordeal cannot tell a deposed leader from its successor");
  keys.add("matches", probe.matches, a_node_pattern(),
           "Regular expression that matches only the leader's response; its first group, if any, captures the term");
}

void describe_setup_step(Keys& keys, SetupStep& step) {
  using enum SetupStep::When;
  const auto phase = a_choice("setup phase", {{"before-start", before_start},
                                              {"each-start", each_start},
                                              {"first-ready", first_ready},
                                              {"all-ready", all_ready}});
  keys.add("when", step.when, phase, "Phase in which the step runs");
  describe_captures(keys, step.captures);
  describe_probe(keys, step.question, "specify the step with one of http, tcp or command", "POST");
  keys.reject_map_if(
      step.when == before_start && step.question.way != ProbeSpec::Way::command,
      "a before-start step must be a command, because no node is running yet; use command, or change when");
  std::string at = step.when == before_start || step.when == each_start ? "each" : "first";
  keys.add("at", at, a_word("node selection", {"first", "each", "others"}),
           "Nodes on which the step runs; `others` are all but the first", {.by_default = "depends on the phase"});
  step.at_each = at != "first";
  step.skips_first = at == "others";
  keys.reject_key_if(!step.at_each && (step.when == each_start || (step.when == before_start && step.captures.empty())),
                     fmt::format("\"first\" cannot be combined with {}, which runs for every node; remove it",
                                 phase.print(static_cast<int>(step.when))));
  keys.reject_key_if(
      step.at_each && step.when == first_ready,
      '"' + at + "\" cannot be combined with first-ready, when only the first node is running; remove it");
  keys.add("role", step.role, a_string(), "[Role](topology.md#roles) whose nodes run the step",
           {.by_default = "all nodes"});
  keys.reject_key_if(step.when == first_ready, "cannot be combined with first-ready, which runs on n1; remove it");
  describe_success(keys, step.question, step.status, step.matches);
  keys.add("within", step.within, a_duration(), "Time allowed for the step; for `each-start`, for one attempt");
}

}  // namespace ordeal::harness
