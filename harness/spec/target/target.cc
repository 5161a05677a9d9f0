#include "harness/spec/target/target.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <csignal>
#include <filesystem>
#include <map>

#include "harness/spec/plan/fault_values.h"
#include "harness/spec/plan/plan_sections.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/suggestion.h"
#include "harness/spec/target/protocol.h"
#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

constexpr std::string_view example_of_alarms = R"(["panic", "Assertion"])";

void describe_alarm(Keys& keys, Target& target) {
  std::string text;
  if (keys.add(bare_value, text, a_string(), "")) target.log_alarms.push_back(text);
  if (keys.add("matches", text, a_pattern(), "Regular expression, such as `^FATAL`", {.required = true}))
    target.log_alarm_patterns.push_back(text);
}

void describe_node_program(Keys& keys, NodeProgram& program) {
  keys.add("matches", program.matches, a_pattern(),
           "Regular expression that matches the program's command line, such as `^redis-sentinel`", {.required = true});
  keys.add(
      "supervised", program.supervised, a_boolean(),
      "Whether a supervisor in the node restarts the program after a kill; if not, ordeal restarts the whole node");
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
    programs[entry.key] = a_section<NodeProgram>(describe_node_program).read(setting_of(setting, entry));
  }
  return programs;
}

// Only files in the node's own folder may be written, since others would remain after the run.
std::string node_file_path_of(const Entry& entry, const std::string& path) {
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

void describe_node_file(Keys& keys, NodeFile& file) {
  if (keys.is_bare() && is_the_word(keys.map(), "")) return;
  keys.add("text", file.text, a_template(), "File's contents", {.required = true, .shorthand = true});
  keys.add("each-start", file.each_start, a_boolean(), "Write the file before every start, not only the first");
}

void require_version_syntax(const Setting& setting, const std::string& text) {
  if (re2::RE2::FullMatch(text, R"([vV]?\d([\d.]*\d)?)")) return;
  refuse(setting, fmt::format("invalid version \"{}\"; use numbers separated by dots, such as 3.4.1", quotable(text)));
}

void describe_version(Keys& keys, VersionProbe& version) {
  keys.add("command", version.command, an_argument_list(R"(["${binary}", --version])", {.names = {"binary"}}),
           "Command that prints the version; it runs before any node starts", {.required = true});
  keys.add("pattern", version.pattern, a_node_pattern(),
           "Regular expression that captures the version, such as `'version (\\S+)'`", {.required = true});
  keys.reject_key_if(re2::RE2(version.pattern, re2::RE2::Quiet).NumberOfCapturingGroups() < 1,
                     "the pattern has no capture group; put parentheses around the version");
  const Given least =
      keys.add("at-least", version.at_least, a_string(), "Minimum supported version, such as 3.4", {.required = true});
  if (least) require_version_syntax(*least, version.at_least);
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

void describe_client(Keys& keys, ClientSpec& client) {
  std::vector<Keyword> kinds{{"raftd", ClientKind::raftd}, {"etcd-v3", ClientKind::etcd_v3}};
  for (const Protocol protocol : all_protocols) kinds.emplace_back(protocol_name(protocol), ClientKind::templated);
  kinds.emplace_back("adapter", ClientKind::adapter);
  const Given kind =
      keys.add("client", client.kind, a_choice("client", kinds),
               "[Client type](#clients): `http`, `resp`, `lines`, `grpc`, `cli`, `adapter`, `etcd-v3` or `raftd`",
               {.by_default = "required without `test`", .needed = !keys.has("test")});
  const auto add = [&](std::string_view name, auto& member, const auto& type, std::string_view help, const char* hint) {
    const bool is_chosen = kind && kind->node.text == name;
    keys.add(name, member, type, help, {.applies = is_chosen, .hint = hint, .needed = true});
    keys.reject_key_if(!is_chosen, fmt::format("requires client: {}; change the client, or remove this key", name));
  };
  for (const Protocol protocol : all_protocols) {
    add(protocol_name(protocol), client.templates, a_client_section(protocol),
        "[Request templates](#request-templates); required if `client` names this key",
        "specify the requests that read and write a key; `ordeal init` writes an example");
  }
  add("adapter", client.adapter, an_argument_list("").read_by(adapter_command_of),
      "Adapter's command, such as `[python3, \"${here}/adapters/redis.py\"]`; required for `client: adapter`", "");
}

std::vector<std::string> knob_words_of(const Setting& setting) {
  if (setting.node.kind == YamlNode::Kind::list && setting.node.items.empty()) return {};
  return words_of(setting, "[--snapshot=50]");
}

void describe_knob_choice(Keys& keys, KnobChoice& choice) {
  if (const Given list = keys.add("extra-args", list_shape(a_string(), true), "Arguments to append to the command"))
    choice.arguments = knob_words_of(*list);
  if (const Given map = keys.add("environment", map_shape(a_string()), "Additional environment variables"))
    choice.environment = read_environment(*map);
  keys.add("steps-down", choice.keeps_step_down, a_boolean(),
           "With `false`, `steps-down-within` does not apply to runs with this choice");
  const Given since = keys.add("since", map_shape(list_shape(a_string(), true)),
                               "Arguments that replace `extra-args`, by the first [version](#version) that needs them");
  if (!since) return;
  for (const Entry& entry : entries_of(*since, "specify versions and arguments, such as 3.6: [--snapshot=50]")) {
    const Setting arguments = setting_of(*since, entry);
    require_version_syntax(arguments, entry.key);
    choice.since[entry.key] = knob_words_of(arguments);
  }
}

Knobs knobs_of(const Setting& setting, bool has_version) {
  constexpr std::string_view cure =
      "specify the choices and the arguments that each one adds, such as often: [--snapshot=50]";
  Knobs knobs;
  for (const Entry& knob : entries_of(setting, cure)) {
    const Setting choices = setting_of(setting, knob);
    for (const Entry& choice : entries_of(choices, cure)) {
      const Setting value = setting_of(choices, choice);
      if (!has_version && find(value.node, "since") != nullptr)
        refuse(value, "`since` needs the version of the server; add the key `version`, or use `extra-args` instead");
      knobs[knob.key][choice.key] = value.node.kind == YamlNode::Kind::map
                                        ? a_section<KnobChoice>(describe_knob_choice).read(value)
                                        : KnobChoice{knob_words_of(value)};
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

void describe_consistency(Keys& keys, PromisesByRead& by_mode) {
  const auto type = a_consistency();
  if (const Given all = keys.add(bare_value, type, "")) by_mode[""] = type.read(*all);
  for (const std::string& mode : workloads::read_modes()) {
    if (const Given given = keys.add(mode, type, "Models for reads in this mode")) by_mode[mode] = type.read(*given);
  }
}

void describe_corruptible(Keys& keys, nemesis::CorruptibleFiles& files) {
  keys.add("files", files.pattern, a_string(), "Pattern for files in the data directory, such as `wal-*.log`",
           {.required = true});
  std::vector<Keyword> detectable = an_enum<nemesis::CorruptKind>("").keywords;
  std::erase_if(detectable, [](const Keyword& kind) { return kind.name == name_of(nemesis::CorruptKind::wipe); });
  std::vector<std::int64_t> kinds;
  keys.add("kinds", kinds, a_list(a_choice("kind of corruption", detectable), "[bit-flip]"),
           "Kinds of corruption that the target must detect, such as `[bit-flip]`", {.required = true});
  for (const std::int64_t kind : kinds) files.kinds.push_back(static_cast<nemesis::CorruptKind>(kind));
  keys.add("skip-tail", files.spared_at_end, a_size(),
           "Size of the region at the end of the file (ignoring trailing zeros) to leave intact, because corruption "
           "there looks like a torn write");
}

void describe_disk(Keys& keys, Target& target) {
  keys.add("directory-sync", target.journaled_names,
           a_choice("directory sync mode", {{"strict", false}, {"journaled", true}}),
           "Which directory changes survive a power failure");
  const auto glob = a_string([](const Setting& item) {
    if (text_of(item).find("${") == std::string::npos) return item.node.text;
    refuse(item, "variables are not supported here; use *, or a path relative to the node's directory");
  });
  keys.add("ignore-outside", target.ignored_outside, a_list(glob, "['*.log']", Items::any_number),
           "Glob patterns for [files outside `${data}`](faults.md#files-outside-the-data-directory) that need no disk "
           "faults. Paths within `${node-dir}` are relative to it, and `*` also matches `/`");
  keys.add(
      "corruptible", target.corruptible,
      a_list(a_section<nemesis::CorruptibleFiles>(describe_corruptible), "[{files: wal-*.log, kinds: [bit-flip]}]"),
      "Files in which the server must detect corruption, for the `corrupt-file` fault");
  keys.add("corruption-messages", target.refusals, a_list(a_string(), example_of_alarms, Items::any_number),
           "Strings that a node may log after one of its files was corrupted, even if they match `log-alarms`");
  keys.add(
      "halt-messages", target.halt_messages, a_list(a_string(), "[storage is disabled]", Items::any_number),
      "Strings with which a node stops serving after an injected disk error or corruption, without exiting; ordeal "
      "then kills it, which counts as its own exit");
}

void describe_exit_message(Keys& keys, ExitMessage& declared) {
  using enum ExitMessage::Condition;
  keys.add("message", declared.message, a_string(), "A string in one of the last ten lines that the node logs",
           {.hint = "add a part of the log line that announces the exit", .required = true});
  keys.add(
      "when", declared.when,
      a_choice("condition", {{"no-quorum", no_quorum}, {"fault", fault}, {"removed", removed}, {"always", always}}),
      "When that exit is correct: while faults impair the node or its links to a majority, during any fault, once "
      "the node is being removed, or at any time",
      {.hint = "add no-quorum, fault, removed or always", .required = true});
}

void describe_upgrade(Keys& keys, Target& target) {
  const OtherVersion unchanged{.binary = "", .image = target.image};
  OtherVersion& other = target.upgrade.emplace(unchanged);
  describe_program(keys, other);
  keys.add("extra-args", other.words, an_argument_list("[--new]"), "Arguments to append to the command");
  if (const Given map = keys.add("environment", map_shape(a_string()), "Additional environment variables"))
    other.environment = read_environment(*map);
  keys.reject_map_if(other == unchanged,
                     "the upgrade changes nothing; specify binary, command, extra-args or environment");
  keys.add("downgrade", other.allows_downgrade, a_boolean(),
           "Whether the first version can read the data of the other, so that generated tests may return to it");
}

void describe_start(Keys& keys, Target& target) {
  describe_program(keys, target);
  keys.add("install", target.install_hint, a_string(),
           "Installation hint, printed if the binary is missing or too old");
  keys.add("version", target.version, a_section<VersionProbe>(describe_version), "[Minimum version](#version)");
  keys.add("first-node-args", target.words_of_first, an_argument_list("[--bootstrap]"),
           "Extra arguments for the first node, such as `[--bootstrap]`");
  keys.add("other-node-args", target.words_of_others, an_argument_list(R"(["--join=${first.ip}:80"])"),
           R"(Extra arguments for all other nodes, such as `["--join=${first.ip}:80"]`)");
  if (const Given map = keys.add("environment", map_shape(a_string()),
                                 "Environment variables, besides the [few that nodes inherit](#secrets)"))
    target.environment = read_environment(*map);
  keys.add("directory", target.directory, a_template(),
           "Working directory of the server; use `${data}` if the server stores its files there",
           {.by_default = "`${node-dir}`"});
  keys.add(
      "private-home", target.private_home, a_boolean(),
      "Give the nodes a [copy-on-write home and temporary directory](#private-home-directory); `ordeal init` sets it");
  const Shape programs = map_shape(a_section<NodeProgram>(describe_node_program));
  if (const Given map = keys.add("programs", programs, "[Programs](#programs) that make up a node"))
    target.programs = programs_of(*map);
  describe_files(keys, target.files);
  keys.add("setup", target.setup,
           a_list(a_section<SetupStep>(describe_setup_step), R"([{command: ["${binary}", init]}])"),
           "[Steps](#setup) that initialize the cluster");
  const std::vector<Keyword> signals{{"SIGTERM", SIGTERM}, {"SIGINT", SIGINT},   {"SIGQUIT", SIGQUIT},
                                     {"SIGHUP", SIGHUP},   {"SIGUSR1", SIGUSR1}, {"SIGUSR2", SIGUSR2}};
  keys.add("stop-signal", target.stop_signal, a_choice("signal", signals), "Signal for a graceful shutdown");
  keys.add("member", target.member, a_template(of_member_template),
           "Format of one entry in `${members}`, such as `${node}=http://${ip}:2380`");
}

void describe_requests(Keys& keys, Target& target) {
  keys.add("leader", target.leader, a_section<LeaderProbe>(describe_leader), "[Leader probe](#leader)",
           {.by_default = "[inferred](#inferred-leader)"});
  keys.add_section("status", bound_to(describe_status, target), "[Raft status](#status) of a node");
  keys.add("metrics", target.metrics_path, a_url_path(),
           "URL path on `endpoint` that serves Prometheus text metrics, which scenarios can compare and report");
  describe_client(keys, target.client);
  describe_access(keys, target);
  describe_ports(keys, target);
  if (target.endpoint.find("://") != std::string::npos)
    keys.require("ready", "the endpoint is a URL, so specify a probe, such as {tcp: \"${ip}:80\"}");
  if (!keys.add_section("ready", bound_to(describe_ready, target), "[Readiness probe](#readiness)",
                        {.by_default = "TCP connection to `endpoint`"}))
    target.ready.question = {.way = ProbeSpec::Way::tcp, .address = target.endpoint};
  keys.add("transfer", target.transfer, a_section<ChangeRequest>(describe_change),
           "[Leadership transfer](#leadership-transfer) request");
  keys.add("members", target.members, a_section<MemberRequests>(describe_members),
           "[Membership](#membership) requests");
}

void describe_target(Keys& keys, Target& target) {
  // load_target_file() has resolved these two.
  keys.add("extends", a_string(), "[Base target](#inheritance)");
  keys.reject_key_if(true, "cannot be resolved here; use a complete target file");
  keys.add("extra-args", list_shape(a_string()), "Arguments to append to the base's command");
  keys.reject_key_if(true, "requires extends; name the base target with extends, or put the arguments in command");
  keys.add("tied-to", map_shape(list_shape(a_string())),
           "Keys that are [not inherited](#inheritance) if another is replaced");
  keys.add("name", target.name, a_string(), "System's name, which is shown in reports", {.required = true});
  describe_start(keys, target);
  describe_requests(keys, target);
  keys.add_section("upgrade", bound_to(describe_upgrade, target),
                   "[Alternate version](#upgrade) for the `upgrade` fault");
  const Shape choices = map_shape(list_shape(a_string(), true) | a_section<KnobChoice>(describe_knob_choice));
  if (const Given knobs = keys.add("knobs", map_shape(choices), "[Server settings](#knobs) that plans can vary"))
    target.knobs = knobs_of(*knobs, target.version.has_value());
  const auto texts = a_list(a_string(), "[saved snapshot, took a snapshot]", Items::one_or_list);
  if (const Given map =
          keys.add("activities", map_shape(texts), "Log lines that prove [what a node has done](#activities)")) {
    for (const Entry& entry :
         entries_of(*map, "specify names and logged texts, such as snapshot-install: applying snapshot"))
      target.activities[entry.key] = texts.read(setting_of(*map, entry));
  }
  keys.add("elects-within", target.elects_within, a_duration(),
           "[Time to recover](#timing) after a fault; [calibration](#calibration) may raise the default");
  const Given timeout =
      keys.add("election-timeout", a_duration() | map_shape(a_duration()), "The server's [election timeout](#timing)",
               {.by_default = "[calibrated](#calibration)"});
  if (timeout) read_election_timeouts(*timeout, target);
  keys.add_section("consistency", bound_to(describe_consistency, target.promises),
                   "[Consistency model](#consistency) that the system guarantees", {.by_default = "strongest model"});
  const Describe alarm = bound_to(describe_alarm, target);
  if (const Given alarms = keys.add("log-alarms", list_shape(section_shape(alarm), true),
                                    "[Log messages](#log-alarms) that fail the run")) {
    for (const Setting& item : items_or_none_of(*alarms, example_of_alarms)) Keys::read(item, alarm);
  }
  keys.add("exit-messages", target.exit_messages,
           a_list(a_section<ExitMessage>(describe_exit_message), "[{message: giving up, when: no-quorum}]",
                  Items::any_number),
           "Log lines with which a node [exits by design](#exits-by-design)");
  keys.add("sanitizers", target.checks_sanitizers, a_boolean(),
           "Whether a [sanitizer report](checks.md#sanitizers) fails the run");
  keys.add("raft-events", target.raft_events, a_section<RaftEventsSpec>(describe_raft_events),
           "Where the nodes report [Raft events](raft-events.md)");
  keys.add_section("disk", bound_to(describe_disk, target), "[Settings for disk faults](#disk)");
  keys.add("build", target.build, a_template(of_no_node), "File or directory that [identifies the build](#build)",
           {.by_default = "derived from `command`"});
  describe_limits(keys, target);
  describe_topology(keys, target);
  describe_actions(keys, target);
  describe_operations(keys, target);
  describe_test(keys, target);
}

}  // namespace

std::map<std::string, std::string> read_environment(const Setting& setting, const Allowed& allowed) {
  std::map<std::string, std::string> environment;
  for (const Entry& entry : entries_of(setting, "specify names and values, such as GOMAXPROCS: \"2\"")) {
    if (entry.key.empty() || entry.key.find('=') != std::string::npos) {
      refuse(
          entry.place, setting.path,
          fmt::format("invalid environment variable name \"{}\"; use a name such as JAVA_HOME", quotable(entry.key)));
    }
    const Setting value = setting_of(setting, entry);
    environment[entry.key] = is_the_word(value, "") ? "" : template_of(value, allowed);
  }
  return environment;
}

void describe_files(Keys& keys, std::vector<NodeFile>& files) {
  const auto file = a_section<NodeFile>(describe_node_file);
  const Given map =
      keys.add("files", map_shape(file), "[Files](../reference/target.md#files) to write before a node starts");
  if (!map) return;
  for (const Entry& entry : entries_of(*map, R"(specify paths and contents, such as "${data}/myid": "${id}")")) {
    const Setting value{entry.value, map->path + "." + quotable(entry.key)};
    files.emplace_back(file.read(value)).path = node_file_path_of(entry, value.path);
  }
}

const Shape& target_shape() {
  static const Shape shape = Keys::expand(a_section<Target>(describe_target));
  return shape;
}

Target parse_target(std::string_view yaml, const std::string& file) {
  return parse_target(parse_document(yaml, file));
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
  Target target = a_section<Target>(describe_target).read({with_qualified_captures(root), ""});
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
