#include "harness/scenario/step_yaml.h"

#include <fmt/format.h>

#include "checker/formats/event_fields.h"
#include "harness/scenario/fault_step_yaml.h"

namespace ordeal::harness {
namespace {

using What = decltype(Step::what);
using checker::Value;

constexpr std::string_view process_actions[] = {"kill", "stop", "start", "pause", "resume"};

template <typename Parsed>
Parsed parsed_or_refused(const Setting& setting, std::variant<Parsed, Mistake> parsed, const Scope& scope) {
  if (const auto* mistake = std::get_if<Mistake>(&parsed)) refuse(setting, mistake->what);
  scope.require(setting, mentioned_in(std::get<Parsed>(parsed)));
  return std::get<Parsed>(std::move(parsed));
}

std::vector<Condition> conditions_of(const Setting& setting, const Scope& scope) {
  std::vector<Condition> conditions;
  for (const Setting& item :
       setting.node.kind == YamlNode::Kind::scalar ? std::vector{setting} : items_of(setting, "[L.term > 3]")) {
    conditions.push_back(parsed_or_refused(item, parse_condition(text_of(item)), scope));
  }
  return conditions;
}

AwaitLeader await_leader(const Section& section, const Setting& leader, Scope& scope) {
  AwaitLeader await{.leader = text_of(leader)};
  if (const auto except = section.find("not")) await.except = nodes_of(*except, scope);
  const auto followers = section.find("followers");
  if (followers) await.followers = names_of(*followers);
  scope.bind_node(leader, await.leader);
  for (const std::string& name : await.followers) scope.bind_node(*followers, name);
  return await;
}

What read_await(const Setting& body, Scope& scope) {
  if (body.node.kind != YamlNode::Kind::map) return Await{.what = AwaitConditions{conditions_of(body, scope)}};
  const Section section(
      body, {"leader", "elected", "not", "followers", "that", "needs", "line", "in", "same-members", "within"});
  Await await{.what = AwaitConditions{}};
  if (const auto within = section.find("within")) await.within = duration_of(*within);
  if (const auto leader = section.find("leader")) {
    await.what = await_leader(section, *leader, scope);
  } else if (const auto elected = section.find("elected")) {
    AwaitLeader successor = await_leader(section, *elected, scope);
    successor.newly_elected = await.is_a_stage = true;
    await.what = std::move(successor);
  } else if (const auto line = section.find("line")) {
    await.what = AwaitLine{.node = node_of(section.require("in", "specify the node whose log to search"), scope),
                           .line = text_of(*line)};
  } else if (const auto nodes = section.find("same-members")) {
    await.what = AwaitSameMembers{nodes_of(*nodes, scope)};
  } else if (const auto needs = section.find("needs")) {
    await.what = AwaitConditions{conditions_of(*needs, scope)};
    await.is_a_stage = true;
  } else {
    await.what = AwaitConditions{conditions_of(
        section.require("that", "specify a condition, or use leader, elected, needs, line or same-members"), scope)};
  }
  return await;
}

// Reads {name: expression}.
template <typename Named>
What read_named(const Setting& body, Scope& scope) {
  if (body.node.kind != YamlNode::Kind::map || body.node.entries.size() != 1) {
    refuse(body,
           fmt::format("expected one name and its value, such as {{base: L.last_log_index}}, got {}", described(body)));
  }
  const Entry& entry = body.node.entries.front();
  const Setting value = setting_of(body, entry);
  Named named{.name = entry.key, .value = parsed_or_refused(value, parse_expression(text_of(value)), scope)};
  if constexpr (std::is_same_v<Named, Note>) scope.bind_note(body, entry.key);
  return named;
}

Value value_of(const Setting& setting) {
  if (is_the_word(setting, "nil") && !setting.node.quoted) return Value();
  return whole_number_of(setting, -1'000'000'000, 1'000'000'000);
}

std::vector<Value> values_of(const Setting& setting) {
  std::vector<Value> values;
  for (const Setting& item : one_or_list_of(setting, "[1, 2]")) values.push_back(value_of(item));
  return values;
}

Expectation expectation_of(const Section& section) {
  Expectation expectation;
  using enum Expectation::Kind;
  std::string_view given;
  for (const auto& [key, kind] : {std::pair("expect", expect), {"needs", needs}, {"assert", assert_}}) {
    const auto outcomes = section.find(key);
    if (!outcomes) continue;
    if (!given.empty())
      refuse(*outcomes, fmt::format("cannot be combined with {}; use only one of expect, needs and assert", given));
    given = key;
    expectation.kind = kind;
    expectation.types.clear();
    for (const Setting& item : one_or_list_of(*outcomes, "[ok, info]")) {
      expectation.types.push_back(*checker::event_type_named(one_of(item, "outcome", {"ok", "fail", "info"})));
    }
  }
  if (const auto sees = section.find("sees")) expectation.sees = values_of(*sees);
  return expectation;
}

const std::vector<std::string_view> call_keys{"by",  "at",        "key",     "timeout", "read",     "write",
                                              "cas", "increment", "session", "serial",  "retry-at", "bytes"};

std::vector<std::string_view> keys_of_call(std::vector<std::string_view> more) {
  more.insert(more.end(), call_keys.begin(), call_keys.end());
  return more;
}

void read_increment(const Section& section, const Setting& increment, const Scope& scope, Call& call) {
  call.f = "increment";
  call.value = checker::Map{
      {"delta", whole_number_of(increment, 1, 1)},
      {"session", text_of(section.require("session", "name the client session that deduplicates retries"))},
      {"serial",
       whole_number_of(section.require("serial", "specify the request's serial number within the session"), 1, 1000)}};
  if (const auto retry = section.find("retry-at")) call.retry_at = nodes_of(*retry, scope);
}

void read_cas(const Setting& cas, Call& call) {
  const std::vector<Setting> pair = items_of(cas, "[1, 2]");
  if (pair.size() != 2) refuse(cas, "expected two values: [EXPECTED, NEW]");
  call.f = "cas";
  call.value = checker::List{value_of(pair[0]), value_of(pair[1])};
}

// A read mode, or a list of them, of which the first is used that the target's clients support.
void read_modes(const Setting& read, Call& call) {
  call.f = "read";
  std::vector<std::string> modes;
  for (const Setting& item : one_or_list_of(read, "[lease, linearizable]")) {
    modes.push_back(one_of(item, "read mode", {"linearizable", "lease", "follower", "local"}));
  }
  call.read_mode = modes.front();
  call.other_read_modes.assign(modes.begin() + 1, modes.end());
}

Call call_of(const Section& section, const Setting& body, const std::string& by, ScenarioWorkload workload,
             const Scope& scope) {
  Call call{
      .by = by, .at = node_of(section.require("at", "specify the node that receives the request"), scope), .f = {}};
  const bool counter = workload == ScenarioWorkload::counter;
  if (const auto name = section.find("by")) call.by = text_of(*name);
  if (const auto key = section.find("key")) call.key = text_of(*key);
  if (const auto timeout = section.find("timeout")) call.timeout = duration_of(*timeout);
  const auto read = section.find("read"), write = section.find("write"), cas = section.find("cas"),
             increment = section.find("increment");
  if (read.has_value() + write.has_value() + cas.has_value() + increment.has_value() != 1) {
    refuse(body,
           fmt::format("expected exactly one operation; use one of read, {}", counter ? "increment" : "write, cas"));
  }
  if ((write || cas) && counter)
    refuse(write ? *write : *cas, "the counter workload does not support this operation; use increment");
  if (increment && !counter)
    refuse(*increment, "the register workload does not support increment; set workload: counter");
  if (read) read_modes(*read, call);
  if (write) call.f = "write", call.value = value_of(*write);
  if (const auto bytes = section.find("bytes")) {
    if (!write) refuse(*bytes, "applies only to a write; remove it from this step");
    call.bytes = size_of(*bytes);
  }
  if (cas) read_cas(*cas, call);
  if (increment) read_increment(section, *increment, scope, call);
  return call;
}

What read_invoke(const Setting& body, ScenarioWorkload workload, const Scope& scope) {
  const Section section(body, keys_of_call({"expect", "needs", "assert", "sees"}));
  const Call call = call_of(section, body, "client", workload, scope);
  scope.require_free(body, call.by);
  return Invoke{.call = call, .expectation = expectation_of(section)};
}

What read_send(const Setting& body, ScenarioWorkload workload, Scope& scope) {
  const Section section(body, keys_of_call({"as"}));
  const std::string as =
      text_of(section.require("as", "name the request so that a later step can wait for its response"));
  Send send{.as = as, .call = call_of(section, body, as, workload, scope)};
  if (send.call.read_mode == "local")
    refuse(body, "local reads are not recorded in the history and cannot be used with send; use invoke");
  scope.begin_call(body, as, send.call.by);
  return send;
}

What read_answer(const Setting& body, Scope& scope) {
  const Section section(body, {"to", "expect", "needs", "assert", "sees"});
  const Setting to = section.require("to", "specify the request's name, as given by `as` in its send step");
  scope.end_call(to, text_of(to));
  return Answer{.to = text_of(to), .expectation = expectation_of(section)};
}

What read_act(ProcessAction action, const Setting& body, const Scope& scope) {
  if (action != ProcessAction::pause || body.node.kind != YamlNode::Kind::map) {
    return Act{.action = action, .nodes = nodes_of(body, scope)};
  }
  const Section section(body, {"nodes", "duration"});
  return Act{.action = action,
             .nodes = nodes_of(section.require("nodes", "specify the nodes to pause"), scope),
             .lasting = duration_of(
                 section.require("duration", "specify how long to pause, or use {pause: L} and a later resume step"))};
}

What read_member(const Setting& body, const Scope& scope) {
  constexpr std::string_view changes[] = {"add", "promote", "remove"};
  const Section section(body, {"add", "promote", "remove", "at", "expect", "within"});
  Member member{.change = Change::add, .node = {}, .ask = {}};
  for (std::size_t i = 0; i < std::size(changes); ++i) {
    const auto node = section.find(changes[i]);
    if (!node) continue;
    if (!member.node.empty()) refuse(body, "changes more than one member; use a separate step for each change");
    member.change = static_cast<Change>(i);
    member.node = node_of(*node, scope);
  }
  if (member.node.empty()) refuse(body, "specifies no membership change; use add, promote or remove");
  member.ask = node_of(section.require("at", "specify the node that receives the request, usually the leader"), scope);
  if (const auto within = section.find("within")) member.within = duration_of(*within);
  if (const auto expect = section.find("expect")) {
    using enum ChangeReply;
    member.expect = choice_of<ChangeReply>(
        *expect, "outcome", {{"done", done}, {"rejected", refused}, {"no-response", unanswered}, {"any", any}});
  }
  return member;
}

What read_transfer(const Setting& body, const Scope& scope) {
  const Section section(body, {"from", "to", "expect", "within"});
  TransferTo transfer{.from = node_of(section.require("from", "specify the current leader"), scope),
                      .to = node_of(section.require("to", "specify the new leader"), scope)};
  if (const auto expect = section.find("expect")) {
    using End = TransferTo::End;
    transfer.end =
        choice_of<End>(*expect, "outcome", {{"done", End::done}, {"failed", End::failed}, {"any", End::any}});
  }
  if (const auto within = section.find("within")) transfer.within = duration_of(*within);
  return transfer;
}

}  // namespace

std::vector<std::string_view> step_kinds() {
  return {"await", "assert", "assume",        "note",     "report",    "invoke",    "send",     "receive",      "drop",
          "cut",   "delay",  "power-failure", "io-error", "slow-disk", "disk-full", "clock",    "corrupt-file", "heal",
          "kill",  "stop",   "start",         "pause",    "resume",    "member",    "transfer", "repeat",       "only"};
}

What read_step(const std::string& kind, const Setting& body, ScenarioWorkload workload, Scope& scope) {
  if (kind == "await") return read_await(body, scope);
  if (kind == "assert" || kind == "assume") {
    return Assert{.conditions = conditions_of(body, scope), .is_assumption = kind == "assume"};
  }
  if (kind == "note") return read_named<Note>(body, scope);
  if (kind == "report") return read_named<Report>(body, scope);
  if (kind == "invoke") return read_invoke(body, workload, scope);
  if (kind == "send") return read_send(body, workload, scope);
  if (kind == "receive") return read_answer(body, scope);
  if (kind == "member") return read_member(body, scope);
  if (auto fault = read_fault_step(kind, body, scope)) return *std::move(fault);
  for (std::size_t i = 0; i < std::size(process_actions); ++i) {
    if (kind == process_actions[i]) return read_act(static_cast<ProcessAction>(i), body, scope);
  }
  return read_transfer(body, scope);
}

}  // namespace ordeal::harness
