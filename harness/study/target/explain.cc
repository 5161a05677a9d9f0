#include "harness/study/target/explain.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <string.h>

#include "harness/cluster/commands/test_template.h"
#include "harness/cluster/probes/node_probe.h"
#include "harness/spec/target/capabilities.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {

namespace {

std::string line(std::string_view label, std::string_view text) {
  return fmt::format("  {:<12} {}\n", label, text);
}

std::string expected_answer(const ProbeSpec& question, int status, const std::string& matches) {
  std::string text = as_said(question);
  if (question.way == ProbeSpec::Way::http) {
    text += status == 0 ? " returns 2xx" : fmt::format(" returns {}", status);
  } else if (question.way == ProbeSpec::Way::tcp) {
    text += question.send.empty() ? " succeeds" : " gets a response";
  } else {
    text += question.way == ProbeSpec::Way::command ? " exits with status 0" : " returns no error";
  }
  return matches.empty() ? text : text + fmt::format(" and the output matches {}", matches);
}

std::string leader_text(const LeaderProbe& probe) {
  const std::string asked = as_said(probe.question);
  if (!probe.matches.empty()) return fmt::format("when the response to {} matches {}", asked, probe.matches);
  return fmt::format("when {} returns `{}` equal to {}{}", asked, probe.field,
                     probe.equals_field.empty() ? probe.equals : "the field `" + probe.equals_field + "`",
                     probe.term_field.empty() ? "" : "; the term is in `" + probe.term_field + "`");
}

std::string step_text(const SetupStep& step) {
  const char* when = step.when == SetupStep::When::before_start ? "before a node's first start"
                     : step.when == SetupStep::When::first_ready
                         ? "when the first node is ready, before the others start"
                     : step.when == SetupStep::When::each_start ? "after each start of a node"
                     : step.at_each                             ? "on each node, when all nodes are ready"
                                                                : "when all nodes are ready";
  return fmt::format("{}{}: wait until {} (timeout {:g} s)", when, step.skips_first ? ", except on the first node" : "",
                     expected_answer(step.question, step.status, step.matches),
                     std::chrono::duration<double>(step.within).count());
}

std::string start_text(const Target& target) {
  std::string text = line("command", fmt::format("{}", fmt::join(target.command, " ")));
  if (!target.words_of_first.empty())
    text += line("", fmt::format("extra arguments of the first node: {}", fmt::join(target.words_of_first, " ")));
  if (!target.words_of_others.empty())
    text += line("", fmt::format("extra arguments of the other nodes: {}", fmt::join(target.words_of_others, " ")));
  for (const auto& [name, value] : target.environment) text += line("environment", fmt::format("{}={}", name, value));
  for (const Role& role : target.roles) {
    text +=
        line("role", fmt::format("{} on {}{}{}{}", role.name, fmt::join(role.nodes, ", "), role.votes ? "; votes" : "",
                                 role.stores ? "; stores data" : "", role.serves ? "; serves clients" : ""));
    if (!role.command.empty()) text += line("", fmt::to_string(fmt::join(role.command, " ")));
  }
  if (target.groups) text += line("groups", "listed by " + as_said(target.groups->list));
  if (!target.roles.empty())
    text += line("under test", target.group.empty() ? "a listed group, which the seed chooses" : target.group);
  for (const auto& [name, program] : target.programs) {
    if (program.matches.empty()) continue;
    text += line("program", fmt::format("{}: processes that match {}; if killed separately, {}", name, program.matches,
                                        program.supervised ? "the node's own supervisor restarts it"
                                                           : "ordeal restarts the whole node"));
  }
  for (const NodeFile& file : target.files) {
    text += line("file", fmt::format("{} is written before {}", file.path,
                                     file.each_start ? "each start" : "the node's first start"));
  }
  for (const SetupStep& step : target.setup) text += line("setup", step_text(step));
  return text;
}

std::string status_text(const Target& target) {
  if (target.status_path.empty()) return "not defined; the `status` check is skipped";
  if (target.status_reading && target.status_reading->probe) return as_said(*target.status_reading->probe);
  if (!target.status_reading || !target.status_reading->by_tcp) return target.status_path;
  return as_said({.way = ProbeSpec::Way::tcp, .address = target.endpoint, .send = target.status_path});
}

std::string upgrade_text(const Target& target) {
  if (!target.upgrade) return "not defined; the `upgrade` fault is unavailable";
  const OtherVersion& other = *target.upgrade;
  std::string text = other.binary.empty() ? "the same binary" : other.binary;
  if (!other.command.empty()) text += fmt::format(", started as {}", fmt::join(other.command, " "));
  if (!other.words.empty()) text += fmt::format(", with {}", fmt::join(other.words, " "));
  for (const auto& [name, value] : other.environment)
    text += fmt::format(", with {}={} in its environment", name, value);
  return text;
}

std::string faults_text(const Target& target) {
  std::vector<std::string> peer_ports;
  for (const Role& role : target.roles) {
    if (role.peer_port) peer_ports.push_back(fmt::format("{} ({})", *role.peer_port, role.name));
  }
  if (target.peer_port) peer_ports.push_back(std::to_string(*target.peer_port));
  std::string text = line("peers", Capabilities(target).can(nemesis::Ability::peer_port)
                                       ? fmt::format("connect to TCP port {}", fmt::join(peer_ports, " or "))
                                       : "`peer-port` is not defined; faults cannot use `scope: peers`");
  for (const auto& [name, ports] : target.loopback.ports)
    text += line("loopback", fmt::format("each node has its own {} port: {}, ...", name, fmt::join(ports, ", ")));
  text += line("members", target.members ? fmt::format("can be listed, added, removed{}",
                                                       target.members->promote ? " and promoted" : "")
                                         : "not defined; the `membership` fault is unavailable");
  text += line("transfer", target.transfer ? as_said(target.transfer->question)
                                           : "not defined; the `transfer` fault is unavailable");
  for (const auto& [name, action] : target.actions)
    text += line("action", fmt::format("{}: {}", name, as_said(action.steps.back().question)));
  text += line("upgrade", upgrade_text(target));
  if (target.backup) text += line("backup", target.backup->may_lag ? "may lag" : "holds every acknowledged write");
  if (target.recover) text += line("recover", "from one survivor");
  if (target.move)
    text += line("move", target.move->request ? as_said(target.move->request->question) : "without a request");
  if (target.stops_within) text += line("stops", "within " + duration_text(*target.stops_within));
  if (target.steps_down_within) text += line("steps down", "within " + duration_text(*target.steps_down_within));
  for (const auto& [knob, choices] : target.knobs) {
    std::vector<std::string> names;
    for (const auto& choice : choices) names.push_back(choice.first);
    text += line("knob", fmt::format("{}: {}", knob, fmt::join(names, ", ")));
  }
  const std::size_t alarms = target.log_alarms.size() + target.log_alarm_patterns.size();
  text += line("log-alarms", alarms == 0   ? "not defined; node logs are not checked"
                             : alarms == 1 ? "1 pattern"
                                           : fmt::format("{} patterns", alarms));
  return text;
}

}  // namespace

std::string explain(const Target& target) {
  std::string text = line(target.image ? "image" : "binary", target.binary);
  if (target.version) text += line("version", fmt::format("{} or newer", target.version->at_least));
  text += start_text(target);
  text += line("ready", fmt::format("when {}, within {:g} s",
                                    expected_answer(target.ready.question, target.ready.status, target.ready.matches),
                                    std::chrono::duration<double>(target.ready_within).count()));
  text += line("leader",
               target.leader ? leader_text(*target.leader) : "no probe; inferred from traffic, redirects and writes");
  text += line("clients", fmt::format("connect to {}{}", target.endpoint, target.tls.endpoint ? " with TLS" : ""));
  for (const TestCommand& command : test_commands(target))
    text += line(command.name, fmt::to_string(fmt::join(command.arguments, " ")));
  text += line("status", status_text(target));
  for (const auto& [reads, promises] : target.promises) {
    text += line("consistency",
                 fmt::format("{}{}", fmt::join(promises, ", "), reads.empty() ? "" : ", in read mode " + reads));
  }
  text += faults_text(target);
  return text + line("stop-signal", fmt::format("SIG{}", ::sigabbrev_np(target.stop_signal)));
}

}  // namespace ordeal::harness
