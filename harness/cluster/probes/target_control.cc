#include "harness/cluster/probes/target_control.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <cassert>
#include <vector>

#include "harness/cluster/probes/cluster_observer.h"
#include "harness/cluster/probes/node_probe.h"
#include "harness/record/logs/log_marks.h"
#include "harness/record/redaction/printable.h"
#include "harness/text/json_field.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;

constexpr int any_success = 0;  // for why_not()

using NodeByText = std::map<std::string, nemesis::Node>;

std::optional<nemesis::Members> members_in_text(std::string_view answer, const MemberList& list,
                                                const NodeByText& node_by_text) {
  const re2::RE2& pattern = compiled_pattern(list.matches);
  std::vector<re2::StringPiece> groups(static_cast<std::size_t>(pattern.NumberOfCapturingGroups()) + 1);
  const auto text_of = [&](const char* name) {
    const auto group = pattern.NamedCapturingGroups().find(name);
    if (group == pattern.NamedCapturingGroups().end()) return std::string();
    return std::string(groups.at(static_cast<std::size_t>(group->second)));
  };
  nemesis::Members members;
  const re2::StringPiece text(answer.data(), answer.size());
  for (std::size_t at = 0; at < text.size();) {
    if (!pattern.Match(text, at, text.size(), re2::RE2::UNANCHORED, groups.data(), static_cast<int>(groups.size())))
      break;
    at = std::max(at + 1, static_cast<std::size_t>(groups[0].data() + groups[0].size() - text.data()));
    const auto node = node_by_text.find(text_of("node"));
    if (node == node_by_text.end()) continue;
    members.push_back({.node = node->second, .server = text_of("id"), .voter = text_of("learner").empty()});
  }
  if (members.empty()) return std::nullopt;
  return members;
}

nemesis::Reply::Declared declaration_of(const ProbeResponse& answer, const std::vector<Refusal>& refusals) {
  using enum nemesis::Reply::Declared;
  nemesis::Reply::Declared declared = no;
  for (const Refusal& refusal : refusals) {
    if ((answer.body + answer.error).find(refusal.message) == std::string::npos) continue;
    declared = std::max(declared, refusal.needs_quorum_at_risk ? if_quorum_at_risk : always);
  }
  return declared;
}

}  // namespace

ProbeResponse TargetControl::ask(const ProbeSpec& question, const nemesis::Node& asked, const MemberVariables& about,
                                 Within within) const {
  return ask_and_wait(nodes_.question(asked, question, about), within);
}

nemesis::Reply TargetControl::send(const ChangeRequest& request, const nemesis::Node& asked,
                                   const nemesis::Member& about, Within within) const {
  const MemberVariables member{.node = about.node, .id = about.server, .ip = nodes_.address(about.node)};
  const ProbeResponse answer = ask(request.question, asked, member, within);
  if (trace_) trace_(substitute(request.question, nodes_.variables(asked), member), answer);
  const nemesis::Reply::Declared declared = declaration_of(answer, request.refusals);
  if (answer.status == 0) return {.said = answer.error, .in_doubt = !answer.refused, .declared = declared};
  const std::string matches = substitute(request.matches, nodes_.variables(asked));
  const std::string said = printable_answer(answer.body, 120);
  const bool by_http = request.question.way == ProbeSpec::Way::http;
  return {.accepted = why_not(answer, any_success, matches).empty(),
          .said = by_http ? fmt::format("{} {}", answer.status, said) : said,
          .declared = declared};
}

nemesis::ChangeRules TargetControl::rules() const {
  assert(target_.members);
  const MemberRequests& requests = *target_.members;
  return {.transfers = target_.transfer.has_value(),
          .promotes = requests.promote.has_value(),
          .starts_before_add = requests.starts_before_add,
          .has_add_request = requests.add.has_value(),
          .leader_removable = requests.leader_removable,
          .removed_rejoins = requests.removed_rejoins,
          .joins_within = std::chrono::ceil<Within>(requests.joins_within)};
}

// Members are identified by the target's own numbers if it reports them, otherwise by the node's number.
nemesis::Reply TargetControl::transfer(const nemesis::Node& leader, const nemesis::Node& to, Within within) {
  assert(target_.transfer);
  nemesis::Member successor{.node = to, .server = std::to_string(nodes_.variables(to).id), .voter = true};
  if (target_.members) {
    const auto listed = members(leader, within);
    if (!listed) return {.accepted = false, .said = "the request for the member list failed"};
    for (const nemesis::Member& member : *listed) {
      if (member.node == to) successor = member;
    }
  }
  return send(*target_.transfer, leader, successor, within);
}

std::optional<nemesis::Members> TargetControl::members(const nemesis::Node& asked, Within within) {
  if (!target_.members) return std::nullopt;
  const MemberList& list = target_.members->list;
  const NodeVariables variables = nodes_.variables(asked);
  const ProbeResponse answer = ask(list.question, asked, {}, within);
  if (!why_not(answer, any_success, "").empty()) return std::nullopt;
  NodeByText node_by_text;
  for (const nemesis::Node& node : nodes_.all_nodes()) {
    const MemberVariables member{
        .node = node, .id = std::to_string(nodes_.variables(node).id), .ip = nodes_.address(node)};
    node_by_text.emplace(substitute(list.equals, variables, member), node);
  }
  if (!list.matches.empty()) node_by_text.emplace("", asked);
  return members_in(answer.body, list, node_by_text);
}

std::optional<nemesis::Members> members_in(std::string_view answer, const MemberList& list,
                                           const NodeByText& node_by_text) {
  if (!list.matches.empty()) return members_in_text(answer, list, node_by_text);
  const json::value parsed = json_or_null(answer);
  const json::value* items = list.items.empty() ? &parsed : field_of(parsed, list.items);
  if (items == nullptr || !items->is_array()) return std::nullopt;
  nemesis::Members members;
  for (const json::value& item : items->get_array()) {
    if (!item.is_object()) return std::nullopt;
    const auto node = node_by_text.find(as_text(field_of(item, list.field)));
    if (node == node_by_text.end()) continue;
    const bool learner =
        !list.learner_field.empty() && as_text(field_of(item, list.learner_field)) == list.learner_equals;
    members.push_back({.node = node->second, .server = as_text(field_of(item, list.id)), .voter = !learner});
  }
  return members;
}

nemesis::Reply TargetControl::add(const nemesis::Node& asked, const nemesis::Node& node, Within within) {
  assert(target_.members && target_.members->add);
  const int number = target_.members->starts_before_add ? nodes_.variables(node).id : nodes_.new_number();
  {
    const std::lock_guard lock(mutex_);
    announced_[node] = number;
  }
  return send(*target_.members->add, asked, {.node = node, .server = std::to_string(number), .voter = false}, within);
}

nemesis::Reply TargetControl::promote(const nemesis::Node& asked, const nemesis::Member& member, Within within) {
  assert(target_.members && target_.members->promote);
  return send(*target_.members->promote, asked, member, within);
}

nemesis::Reply TargetControl::remove(const nemesis::Node& asked, const nemesis::Member& member, Within within) {
  assert(target_.members);
  // The node may end before the answer arrives, or learn of its removal in a later life.
  using enum NodeProcesses::Removal;
  nodes_.expect_removal(member.node, requested);
  // A probe can crash a server that is shutting down, while the others still need it to learn of the commit. Without a
  // response, the server may be a member that leads, so the probes resume after the time that a commit usually takes.
  using namespace std::chrono_literals;
  const auto spare = [&](Within time) {
    if (target_.members->removed_ends) nodes_.observer().spare(member.node, time);
  };
  spare(1h);
  nemesis::Reply reply = send(target_.members->remove, asked, member, within);
  if (!reply.accepted) spare(reply.in_doubt ? 2s : 0s);
  if (!reply.in_doubt) nodes_.expect_removal(member.node, reply.accepted ? accepted : rejected);
  return reply;
}

nemesis::Nodes TargetControl::spares() const {
  return nodes_.spares();
}

void TargetControl::start_anew(const nemesis::Node& node, const nemesis::Nodes& beside, const nemesis::Node& first) {
  int number = 0;
  if (target_.members->starts_before_add) {
    number = nodes_.new_number();
  } else {
    const std::lock_guard lock(mutex_);
    assert(announced_.contains(node));
    number = announced_.at(node);
  }
  nodes_.start_anew(node, number, beside, first);
}

void TargetControl::retire(const nemesis::Node& node) {
  nodes_.retire(node);
}

}  // namespace ordeal::harness
