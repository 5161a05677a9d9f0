#include "harness/config/target.h"

#include <fmt/format.h>

#include <boost/algorithm/string/replace.hpp>
#include "harness/config/access_section.h"
#include "harness/config/aliases.h"
#include "harness/config/capture_section.h"
#include "harness/config/image_section.h"
#include "harness/config/limits_section.h"
#include "harness/config/loopback_section.h"
#include "harness/config/members_section.h"
#include "harness/config/plain_text.h"
#include "harness/config/protocol.h"
#include "harness/config/question_section.h"
#include "harness/config/reader.h"
#include "harness/config/status_section.h"
#include "harness/config/suggestion.h"
#include "harness/config/templates_section.h"
#include "harness/config/units.h"

namespace ordeal::harness {
namespace {

constexpr std::string_view example_of_alarms = R"(["panic", "Assertion"])";

// An alarm is a text, or {matches: PATTERN}.
void read_alarms(const Setting& setting, Target& target) {
  for (const Setting& item : items_or_none_of(setting, example_of_alarms)) {
    if (item.node.kind == YamlNode::Kind::map) {
      const Section section(item, {"matches"});
      target.log_alarm_patterns.push_back(
          line_pattern_of(section.require("matches", "specify a regular expression, such as ^FATAL")));
    } else {
      target.log_alarms.push_back(text_of(item));
    }
  }
}

std::map<std::string, std::string> read_environment(const Setting& setting) {
  std::map<std::string, std::string> environment;
  for (const Entry& entry : entries_of(setting, "specify names and values, such as GOMAXPROCS: \"2\"")) {
    if (entry.key.empty() || entry.key.find('=') != std::string::npos) {
      refuse(
          entry.place, setting.path,
          fmt::format("invalid environment variable name \"{}\"; use a name such as JAVA_HOME", quotable(entry.key)));
    }
    const Setting value = setting_of(setting, entry);
    environment[entry.key] = is_the_word(value, "") ? "" : template_of(value, of_node);
  }
  return environment;
}

std::map<std::string, NodeProgram> programs_of(const Setting& setting) {
  constexpr std::string_view cure =
      "specify each program's name and a pattern for its command line, such as sentinel: {matches: ^redis-sentinel}";
  std::map<std::string, NodeProgram> programs;
  for (const Entry& entry : entries_of(setting, cure)) {
    if (!nemesis::is_program_name(entry.key) || entry.key == nemesis::any_program) {
      refuse(entry.place, setting.path,
             fmt::format("invalid program name \"{}\"; use letters and digits (\"{}\" is reserved)",
                         quotable(entry.key), nemesis::any_program));
    }
    const Section section(setting_of(setting, entry), {"matches", "supervised"});
    NodeProgram& program = programs[entry.key];
    program.matches = line_pattern_of(section.require(
        "matches", "specify a regular expression that matches the program's command line, such as ^redis-sentinel"));
    if (const auto supervised = section.find("supervised")) program.supervised = truth_of(*supervised);
  }
  return programs;
}

int stop_signal_of(const Setting& setting) {
  return choice_of<int>(setting, "signal",
                        {{"SIGTERM", SIGTERM},
                         {"SIGINT", SIGINT},
                         {"SIGQUIT", SIGQUIT},
                         {"SIGHUP", SIGHUP},
                         {"SIGUSR1", SIGUSR1},
                         {"SIGUSR2", SIGUSR2}});
}

ClientSpec client_in(const Section& section) {
  using enum ClientKind;
  const Setting type =
      section.require("client", "specify the client type: http, resp, lines, grpc, cli, adapter, etcd-v3 or raftd");
  ClientSpec client;
  client.kind = choice_of<ClientKind>(type, "client",
                                      {{"raftd", raftd},
                                       {"etcd-v3", etcd_v3},
                                       {"http", templated},
                                       {"resp", templated},
                                       {"lines", templated},
                                       {"grpc", templated},
                                       {"cli", templated},
                                       {"adapter", adapter}});
  for (const Protocol protocol : all_protocols) {
    const std::string_view name = protocol_name(protocol);
    if (name == type.node.text) {
      client.templates = client_templates_of(
          section.require(name, "specify the requests that read and write a key; `ordeal init` writes an example"),
          protocol);
    } else if (const auto unused = section.find(name)) {
      refuse(*unused, fmt::format("requires client: {}; change the client, or remove this key", name));
    }
  }
  return client;
}

// ${here} stands for the folder of the file that contains it. It is the only variable: one adapter serves all nodes.
std::vector<std::string> adapter_command_of(const Setting& setting) {
  std::vector<std::string> command;
  for (const Setting& item : items_of(setting, "[python3, \"${here}/adapters/redis.py\"]")) {
    const std::string here = std::filesystem::absolute(item.node.place.origin).parent_path().string();
    const bool is_empty_argument = !command.empty() && is_the_word(item, "");
    const std::string word = is_empty_argument ? "" : boost::replace_all_copy(text_of(item), "${here}", here);
    if (boost::replace_all_copy(word, "${$}", " ").find("${") != std::string::npos) {
      refuse(item, fmt::format("{} uses a variable other than ${{here}}; one adapter process serves all nodes, and "
                               "each request names its node",
                               described(item)));
    }
    command.push_back(boost::replace_all_copy(word, "${$}", "$"));
  }
  return command;
}

std::vector<std::string> knob_words_of(const Setting& setting) {
  if (setting.node.kind == YamlNode::Kind::list && setting.node.items.empty()) return {};
  return words_of(setting, "[--snapshot=50]");
}

Knobs knobs_of(const Setting& setting) {
  constexpr std::string_view cure =
      "specify the choices and the arguments that each one adds, such as often: [--snapshot=50]";
  Knobs knobs;
  for (const Entry& knob : entries_of(setting, cure)) {
    const Setting choices = setting_of(setting, knob);
    for (const Entry& choice : entries_of(choices, cure)) {
      knobs[knob.key][choice.key] = knob_words_of(setting_of(choices, choice));
    }
  }
  return knobs;
}

// The knobs must have been read. A time without its choice is no mistake: a target may have taken that choice away from
// one that it extends. It is a typing error, though, where a choice of nearly that name is left without a time.
void read_election_timeouts(const Setting& setting, Target& target) {
  const auto add = [&](const std::string& choice, const Setting& value) {
    const std::chrono::nanoseconds timeout = duration_of(value);
    if (timeout < std::chrono::milliseconds(1) || timeout > std::chrono::minutes(1)) {
      refuse(value, "the election timeout is out of range; use a value from 1ms to 1m");
    }
    target.election_timeouts[choice] = timeout;
  };
  if (setting.node.kind != YamlNode::Kind::map) return add("", setting);
  const auto& times = entries_of(setting, "specify a timeout for each choice of knobs.timing, such as fast: 60ms");
  const auto timing = target.knobs.find(std::string(timing_knob));
  if (timing == target.knobs.end()) return;
  for (const Entry& time : times) {
    if (timing->second.contains(time.key)) add(time.key, setting_of(setting, time));
  }
  for (const auto& [choice, words] : timing->second) {
    if (target.election_timeouts.contains(choice)) continue;
    for (const Entry& time : times) {
      if (timing->second.contains(time.key) || edit_distance(time.key, choice) > 1) continue;
      refuse(setting_of(setting, time), fmt::format("not a choice of knobs.timing; did you mean {}?", choice));
    }
  }
}

nemesis::CorruptibleFiles corruptible_of(const Setting& setting) {
  const Section section(setting, {"files", "kinds", "skip-tail"});
  nemesis::CorruptibleFiles files;
  files.pattern =
      text_of(section.require("files", "specify a pattern for files in the data directory, such as wal-*.log"));
  std::vector<std::string_view> names = nemesis::names_of<nemesis::CorruptKind>();
  std::erase(names, nemesis::name_of(nemesis::CorruptKind::wipe));  // no target can be expected to notice a wipe
  for (const Setting& item : items_of(
           section.require("kinds", "specify the kinds of corruption that the target must detect, such as [bit-flip]"),
           "[bit-flip]")) {
    files.kinds.push_back(*nemesis::value_named<nemesis::CorruptKind>(one_of(item, "kind of corruption", names)));
  }
  if (const auto spared = section.find("skip-tail")) files.spared_at_end = size_of(*spared);
  return files;
}

void read_disk(const Setting& setting, Target& target) {
  const Section section(setting, {"corruptible", "corruption-messages", "directory-sync", "ignore-outside"});
  if (const auto ignored = section.find("ignore-outside")) {
    for (const Setting& item : items_or_none_of(*ignored, "['*.log']")) {
      target.ignored_outside.push_back(text_of(item));
      if (target.ignored_outside.back().find("${") != std::string::npos)
        refuse(item, "variables are not supported here; use *, or a path relative to the node's directory");
    }
  }
  if (const auto names = section.find("directory-sync")) {
    target.journaled_names = one_of(*names, "directory sync mode", {"strict", "journaled"}) == "journaled";
  }
  if (const auto corruptible = section.find("corruptible")) {
    for (const Setting& item : items_of(*corruptible, "[{files: wal-*.log, kinds: [bit-flip]}]")) {
      target.corruptible.push_back(corruptible_of(item));
    }
  }
  if (const auto refusals = section.find("corruption-messages")) {
    for (const Setting& item : items_or_none_of(*refusals, example_of_alarms)) target.refusals.push_back(text_of(item));
  }
}

OtherVersion read_other_version(const Setting& setting, const Target& target) {
  const Section section(setting, {"binary", "image", "command", "extra-args", "environment"});
  OtherVersion other;
  read_program(section, target, other);
  if (const auto words = section.find("extra-args")) other.words = words_of(*words, "[--new]");
  if (const auto environment = section.find("environment")) other.environment = read_environment(*environment);
  if (other == OtherVersion{.binary = "", .image = target.image})
    refuse(setting, "the upgrade changes nothing; specify binary, command, extra-args or environment");
  return other;
}

// Reads what is special about starting a node, besides its command.
void read_start(const Section& section, Target& target) {
  if (const auto first = section.find("first-node-args")) target.words_of_first = words_of(*first, "[--bootstrap]");
  if (const auto others = section.find("other-node-args")) {
    target.words_of_others = words_of(*others, "[\"--join=${first.ip}:80\"]");
  }
  if (const auto environment = section.find("environment")) target.environment = read_environment(*environment);
  if (const auto directory = section.find("directory")) target.directory = template_of(*directory, of_node);
  if (const auto home = section.find("private-home")) target.private_home = truth_of(*home);
  if (const auto programs = section.find("programs")) target.programs = programs_of(*programs);
  if (const auto files = section.find("files")) target.files = files_of(*files);
  if (const auto setup = section.find("setup")) target.setup = setup_of(*setup);
  if (const auto signal = section.find("stop-signal")) target.stop_signal = stop_signal_of(*signal);
}

void read_ready(const Section& section, Target& target) {
  ReadySection ready;
  ready.probe.question = {.way = Question::Way::tcp, .address = target.endpoint};
  if (section.find("ready") || target.endpoint.find("://") != std::string::npos) {
    ready =
        ready_of(section.require("ready", "the endpoint is a URL, so specify a probe, such as {tcp: \"${ip}:80\"}"));
  }
  target.ready = ready.probe;
  target.ready_within = ready.within;
}

Target read_target(const Setting& setting) {
  const Section section(setting, {"name",
                                  "binary",
                                  "install",
                                  "version",
                                  "command",
                                  "first-node-args",
                                  "other-node-args",
                                  "environment",
                                  "files",
                                  "setup",
                                  "member",
                                  "ready",
                                  "leader",
                                  "status",
                                  "metrics",
                                  "client",
                                  "http",
                                  "resp",
                                  "lines",
                                  "grpc",
                                  "cli",
                                  "adapter",
                                  "endpoint",
                                  "elects-within",
                                  "peer-port",
                                  "transfer",
                                  "members",
                                  "knobs",
                                  "log-alarms",
                                  "disk",
                                  "stop-signal",
                                  "private-home",
                                  "extra-args",
                                  "upgrade",
                                  "consistency",
                                  "programs",
                                  "election-timeout",
                                  "nodes",
                                  "storage",
                                  "unsupported",
                                  "limits",
                                  "pipelining",
                                  "calibration",
                                  "growth",
                                  "build",
                                  "tls",
                                  "headers",
                                  "auth",
                                  "peers-encrypted",
                                  "loopback",
                                  "image",
                                  "directory"});
  if (const auto words = section.find("extra-args")) {
    refuse(*words, "requires extends; name the base target with extends, or put the arguments in command");
  }
  Target target;
  target.name = text_of(section.require("name", "specify the system's name, which is shown in reports"));
  read_program(section, target);
  if (const auto install = section.find("install")) target.install_hint = text_of(*install);
  if (const auto version = section.find("version")) target.version = version_of(*version);
  read_start(section, target);
  if (const auto member = section.find("member")) target.member = template_of(*member, of_member_template);
  if (const auto leader = section.find("leader")) target.leader = leader_of(*leader);
  if (const auto status = section.find("status")) read_status(*status, target);
  if (const auto metrics = section.find("metrics")) target.metrics_path = path_of(*metrics);
  target.client = client_in(section);
  if (target.client.kind == ClientKind::adapter) {
    target.client.adapter = adapter_command_of(
        section.require("adapter", "specify the adapter's command, such as [python3, \"${here}/adapters/redis.py\"]"));
  } else if (const auto adapter = section.find("adapter")) {
    refuse(*adapter, "requires client: adapter; change the client, or remove this key");
  }
  read_access(section, target);
  read_ports(setting, section, target);
  read_ready(section, target);
  if (const auto within = section.find("elects-within")) target.elects_within = duration_of(*within);
  if (const auto transfer = section.find("transfer")) target.transfer = change_request_of(*transfer);
  if (const auto members = section.find("members")) target.members = members_of(*members);
  if (const auto upgrade = section.find("upgrade")) target.upgrade = read_other_version(*upgrade, target);
  if (const auto knobs = section.find("knobs")) target.knobs = knobs_of(*knobs);
  if (const auto timeout = section.find("election-timeout")) read_election_timeouts(*timeout, target);
  if (const auto promises = section.find("consistency")) target.promises = promises_by_read_of(*promises);
  if (const auto alarms = section.find("log-alarms")) read_alarms(*alarms, target);
  if (const auto disk = section.find("disk")) read_disk(*disk, target);
  if (const auto build = section.find("build")) target.build = template_of(*build, of_no_node);
  read_limits(section, target);
  read_timing(setting.node, target);
  return target;
}

}  // namespace

Target parse_target(std::string_view yaml, const std::string& file) {
  return parse_target(with_current_names(parse_document(yaml, file), AliasScope::target));
}

Target parse_target(const YamlNode& root) {
  if (root.kind == YamlNode::Kind::null)
    refuse(root.place, "",
           "the file is empty; create a target file with `ordeal init`, or copy configs/targets/raftd.yaml");
  const Setting setting{root, ""};
  if (root.kind != YamlNode::Kind::map) {
    refuse(setting,
           fmt::format("expected a target, got {}; use keys and values, such as name: raftd", described(setting)));
  }
  Target target = read_target({with_qualified_captures(root), ""});
  if (!target.tls.generate) reject_tls_variables(root);
  std::vector<std::string> words = target.command;
  if (target.upgrade) words.insert(words.end(), target.upgrade->command.begin(), target.upgrade->command.end());
  for (const std::string& word : words) {
    if (word.find("${members}") == std::string::npos || !target.member.empty()) continue;
    refuse(root.place, "member",
           "required because the command uses ${members}; specify the format of one member, such as ${ip}:7100");
  }
  return target;
}

}  // namespace ordeal::harness
