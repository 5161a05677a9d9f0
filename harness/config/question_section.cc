#include "harness/config/question_section.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <filesystem>

#include "harness/config/access_section.h"
#include "harness/config/capture_section.h"
#include "harness/config/plain_text.h"
#include "harness/config/templates_section.h"

namespace ordeal::harness {
namespace {

using Keys = std::vector<std::string_view>;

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

// `way` is the key that selects the kind of request. Rejects the keys of the other kinds.
void refuse_keys_of_others(const Section& section, std::string_view way) {
  const std::pair<std::string_view, Keys> owners[] = {{"http", {"http"}},
                                                      {"method", {"http"}},
                                                      {"body", {"http", "grpc"}},
                                                      {"status", {"http"}},
                                                      {"headers", {"http", "grpc"}},
                                                      {"auth", {"http", "grpc"}},
                                                      {"tcp", {"tcp"}},
                                                      {"send", {"tcp", "resp"}},
                                                      {"command", {"command"}},
                                                      {"resp", {"resp"}},
                                                      {"grpc", {"grpc"}},
                                                      {"call", {"grpc"}},
                                                      {"proto", {"grpc"}}};
  for (const auto& [key, ways] : owners) {
    const auto found = section.find(key);
    if (!found || std::ranges::count(ways, way) > 0) continue;
    refuse(*found, key == ways.front() ? fmt::format("cannot be combined with {}; remove one of them", way)
                                       : fmt::format("applies only to {}, but this request uses {}; remove it",
                                                     fmt::join(ways, " and "), way));
  }
}

Question question_of(const Section& section, std::string_view missing, std::string_view default_method,
                     const Allowed& allowed = of_node) {
  Question question;
  if (const auto tcp = section.find("tcp")) {
    question.way = Question::Way::tcp;
    question.address = address_of(*tcp, allowed);
    if (const auto send = section.find("send")) question.send = template_of(*send, allowed);
    refuse_keys_of_others(section, "tcp");
  } else if (const auto command = section.find("command")) {
    question.way = Question::Way::command;
    question.command = words_of(*command, "[sh, -c, \"...\"]", allowed);
    refuse_keys_of_others(section, "command");
  } else if (const auto resp = section.find("resp")) {
    question.way = Question::Way::resp;
    question.address = address_of(*resp, allowed);
    question.command = words_of(section.require("send", "specify a Redis command, such as [PING]"), "[PING]", allowed);
    refuse_keys_of_others(section, "resp");
  } else if (const auto grpc = section.find("grpc")) {
    question.way = Question::Way::grpc;
    question.address = address_of(*grpc, allowed);
    question.request.url = grpc_method_in(section);
    if (const auto proto = section.find("proto")) question.proto = template_of(*proto, of_no_node);
    refuse_keys_of_others(section, "grpc");
  } else {
    question.request.url = url_of(section.require("http", missing), allowed);
    const auto method = section.find("method");
    question.request.method =
        method ? one_of(*method, "method", {"GET", "POST", "PUT", "DELETE"}) : std::string(default_method);
    refuse_keys_of_others(section, "http");
  }
  if (const auto body = section.find("body")) question.request.body = template_of(*body, allowed);
  question.request.headers = request_headers_of(section, allowed);
  return question;
}

void require_pattern(const Setting& setting, const std::string& pattern) {
  const re2::RE2 compiled(pattern, re2::RE2::Quiet);
  if (compiled.ok()) return;
  refuse(setting,
         fmt::format(
             "invalid regular expression {}: {}; escape special characters with a backslash to match them literally",
             described(setting), quotable(compiled.error())));
}

// A regular expression that may contain the node's variables.
std::string pattern_of(const Setting& setting) {
  std::string pattern = template_of(setting, of_node);
  re2::RE2::GlobalReplace(&pattern, R"(\$\{captured\.[^}]*\})", R"(\\Q\0\\E)");  // captured values match literally
  const NodeVariables example{.node = "n1", .id = 1, .ip = "10.77.0.1", .data = "/d", .members = "m", .binary = "b"};
  require_pattern(setting, substitute(pattern, example));
  return pattern;
}

int status_of(const Section& section, int otherwise) {
  const auto status = section.find("status");
  return status ? static_cast<int>(whole_number_of(*status, 100, 599)) : otherwise;
}

std::string matches_of(const Section& section) {
  const auto matches = section.find("matches");
  return matches ? pattern_of(*matches) : "";
}

SetupStep setup_step_of(const Setting& setting) {
  const Section section(setting, with_question_keys({"when", "at", "status", "matches", "within", "capture"}));
  SetupStep step;
  if (const auto when = section.find("when")) {
    using When = SetupStep::When;
    step.when = choice_of<When>(*when, "setup phase",
                                {{"before-start", When::before_start},
                                 {"each-start", When::each_start},
                                 {"first-ready", When::first_ready},
                                 {"all-ready", When::all_ready}});
  }
  const bool before_start = step.when == SetupStep::When::before_start;
  const bool each_start = step.when == SetupStep::When::each_start;
  step.at_each = before_start || each_start;
  if (const auto capture = section.find("capture")) step.captures = captures_of(*capture);
  step.question = question_of(section, "specify the step with one of http, tcp or command", "POST");
  if (before_start && step.question.way != Question::Way::command) {
    refuse(setting,
           "a before-start step must be a command, because no node is running yet; use command, or change when");
  }
  if (const auto at = section.find("at")) {
    const std::string nodes = one_of(*at, "node selection", {"first", "each", "others"});
    const bool at_each = nodes != "first";
    step.skips_first = nodes == "others";
    if (each_start && !at_each) {
      refuse(*at, "\"first\" cannot be combined with each-start, which runs for every node; remove it");
    }
    if (before_start && !at_each && step.captures.empty()) {
      refuse(*at, "\"first\" cannot be combined with before-start, which runs for every node; remove it");
    }
    if (step.when == SetupStep::When::first_ready && at_each) {
      refuse(*at,
             described(*at) + " cannot be combined with first-ready, when only the first node is running; remove it");
    }
    step.at_each = at_each;
  }
  step.status = status_of(section, 0);
  step.matches = matches_of(section);
  if (const auto within = section.find("within")) step.within = duration_of(*within);
  return step;
}

// Only files in the node's own folder may be written, since others would remain after the run.
std::string file_path_of(const Entry& entry, const std::string& path) {
  const YamlNode key{.kind = YamlNode::Kind::scalar, .place = entry.place, .text = entry.key, .quoted = true};
  const Setting setting{key, path};
  const std::string text = template_of(setting, of_node);
  const bool inside = text.starts_with("${data}/") || text.starts_with("${node-dir}/") || text.front() != '/';
  const bool climbs = std::ranges::any_of(std::filesystem::path(text), [](const auto& part) { return part == ".."; });
  if (!inside || climbs || text.ends_with('/')) {
    refuse(entry.place, path,
           fmt::format("\"{}\" is not a file inside the node's directory; use a path such as ${{data}}/zoo.cfg",
                       quotable(entry.key)));
  }
  return text;
}

}  // namespace

Keys with_question_keys(const Keys& others) {
  Keys keys{"http", "method", "body", "headers", "auth", "tcp", "send", "command", "resp", "grpc", "call", "proto"};
  keys.insert(keys.end(), others.begin(), others.end());
  return keys;
}

Question question_about_member(const Section& section, std::string_view default_method) {
  return question_of(section, "specify the request's URL (${ip} is the leader's address), or use tcp or command",
                     default_method, of_node_and_member);
}

std::optional<Question> status_probe_in(const Section& section) {
  if (!section.find("resp") && !section.find("grpc")) {
    for (const char* key : {"call", "proto"}) {
      if (const auto found = section.find(key)) refuse(*found, "requires grpc; add the server's address as grpc");
    }
    return std::nullopt;
  }
  if (const auto path = section.find("path")) refuse(*path, "applies only to HTTP; remove it");
  return question_of(section, "", "");
}

ChangeRequest change_request_of(const Setting& setting) {
  const Section section(setting, with_question_keys({"matches"}));
  return {.question = question_about_member(section, "POST"), .matches = matches_of(section)};
}

std::string line_pattern_of(const Setting& setting) {
  const std::string pattern = text_of(setting);
  require_pattern(setting, pattern);
  return pattern;
}

std::string pattern_with_group_of(const Setting& setting) {
  std::string pattern = line_pattern_of(setting);
  if (re2::RE2(pattern, re2::RE2::Quiet).NumberOfCapturingGroups() < 1) {
    refuse(setting, "the pattern has no capture group; put parentheses around the value to extract");
  }
  return pattern;
}

ReadySection ready_of(const Setting& setting) {
  const Section section(setting, with_question_keys({"status", "matches", "within"}));
  ReadySection ready;
  ready.probe.question = question_of(section, "specify the URL of the readiness probe, or use tcp or command", "GET");
  ready.probe.status = status_of(section, 200);
  ready.probe.matches = matches_of(section);
  if (const auto within = section.find("within")) ready.within = duration_of(*within);
  return ready;
}

LeaderProbe leader_of(const Setting& setting) {
  const Section section(setting, with_question_keys({"field", "equals", "equals-field", "term", "matches"}));
  LeaderProbe probe;
  probe.question = question_of(section, "specify the URL of the leader probe, or use tcp or command", "GET");
  probe.matches = matches_of(section);
  if (!probe.matches.empty()) {
    for (const std::string_view key : {"field", "equals", "equals-field", "term"}) {
      if (const auto found = section.find(key)) {
        refuse(*found, "cannot be combined with matches; remove one of them");
      }
    }
    return probe;
  }
  probe.field = text_of(section.require(
      "field",
      "specify the response field that identifies the leader, such as role, or use matches with a regular expression"));
  if (const auto other = section.find("equals-field")) {
    probe.equals_field = text_of(*other);
    if (const auto equals = section.find("equals"))
      refuse(*equals, "cannot be combined with equals-field; remove one of them");
  } else {
    probe.equals =
        template_of(section.require("equals", "specify the field's value in the leader's response"), of_node);
  }
  if (const auto term = section.find("term")) probe.term_field = text_of(*term);
  return probe;
}

std::vector<SetupStep> setup_of(const Setting& setting) {
  std::vector<SetupStep> steps;
  for (const Setting& item : items_of(setting, "[{command: [\"${binary}\", init]}]"))
    steps.push_back(setup_step_of(item));
  return steps;
}

std::vector<NodeFile> files_of(const Setting& setting) {
  std::vector<NodeFile> files;
  for (const Entry& entry : entries_of(setting, R"(specify paths and contents, such as "${data}/myid": "${id}")")) {
    const Setting value{entry.value, setting.path + "." + quotable(entry.key)};
    NodeFile file{.path = file_path_of(entry, value.path), .text = {}};
    if (entry.value.kind == YamlNode::Kind::map) {
      const Section section(value, {"text", "each-start"});
      file.text = template_of(section.require("text", "specify the file's contents"), of_node);
      if (const auto each = section.find("each-start")) file.each_start = truth_of(*each);
    } else if (!is_the_word(value, "")) {
      file.text = template_of(value, of_node);
    }
    files.push_back(std::move(file));
  }
  return files;
}

VersionProbe version_of(const Setting& setting) {
  const Section section(setting, {"command", "pattern", "at-least"});
  VersionProbe version;
  version.command = words_of(section.require("command", "specify the command that prints the version"),
                             "[\"${binary}\", --version]", Allowed{.names = {"binary"}});
  const Setting pattern =
      section.require("pattern", "specify a regular expression that captures the version, such as 'version (\\S+)'");
  version.pattern = pattern_of(pattern);
  if (re2::RE2(version.pattern, re2::RE2::Quiet).NumberOfCapturingGroups() < 1) {
    refuse(pattern, "the pattern has no capture group; put parentheses around the version");
  }
  const Setting least = section.require("at-least", "specify the minimum supported version, such as 3.4");
  version.at_least = text_of(least);
  const bool numbers = std::ranges::all_of(version.at_least, [](char c) { return (c >= '0' && c <= '9') || c == '.'; });
  if (!numbers || version.at_least.front() == '.' || version.at_least.back() == '.') {
    refuse(least, fmt::format("invalid version {}; use numbers separated by dots, such as 3.4.1", described(least)));
  }
  return version;
}

}  // namespace ordeal::harness
