#include "harness/run/executor/outcome.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cassert>
#include <set>
#include <utility>
#include <vector>

#include "checker/availability/lasting_majority.h"
#include "checker/formats/event_fields.h"
#include "harness/text/quantities.h"
#include "nemesis/plan/links.h"

namespace ordeal::harness {

using checker::Event;
using checker::EventType;
using checker::Value;
using checker::Verdict;

namespace {

// The value in an answer; for an increment the sum, without the index beside it.
Value shown_by(const Event& completion) {
  const Value* value = completion.f == "increment" ? completion.value.find("value") : nullptr;
  return value != nullptr ? *value : completion.value;
}

bool shows_something(const Event& completion) {
  return completion.type == EventType::ok && (completion.f == "read" || completion.f == "increment");
}

std::string reported(const Event& completion) {
  if (shows_something(completion)) return fmt::format("ok, {}", to_string(shown_by(completion)));
  if (completion.error.empty()) return std::string(checker::name_of(completion.type));
  return fmt::format("{} ({})", checker::name_of(completion.type), completion.error);
}

bool wants_only_ok(const script::Expectation& expectation) {
  return expectation.types == std::vector{EventType::ok};
}

// Citing the event makes the run keep the operation's requests and responses.
std::string unexpected_response(const Event& completion) {
  const std::string result = shows_something(completion)        ? "returned " + to_string(shown_by(completion))
                             : completion.type == EventType::ok ? "succeeded"
                             : completion.type == EventType::fail
                                 ? "failed with the error " + completion.error
                                 : "was indeterminate after the error " + completion.error;
  if (completion.node.empty()) return "it " + result;  // it is not in the history
  return fmt::format("it {} (at {}, event {})", result, completion.node, completion.index);
}

}  // namespace

StepOutcome passed(std::string detail) {
  return {StepEnd::passed, std::move(detail)};
}

StepOutcome blamed(StepFailure failure, std::string detail) {
  const bool is_invariant = failure >= StepFailure::false_assertion && !is_refused_request(failure);
  return {
      .end = is_invariant ? StepEnd::violated : StepEnd::unavailable, .detail = std::move(detail), .failure = failure};
}

ExecutedStep as_recorded(const script::Step& step, const StepOutcome& outcome, std::string expected) {
  ExecutedStep played{.line = step.line, .text = step.text, .detail = outcome.detail};
  played.changes_members = std::holds_alternative<script::ChangeMember>(step.action) ||
                           std::holds_alternative<script::MoveMember>(step.action) ||
                           std::holds_alternative<script::Rebuild>(step.action);
  if (outcome.end == StepEnd::skipped) played.result = StepResult::skipped;
  if (!outcome.failed()) return played;
  played.result = StepResult::failed;
  played.expected = std::move(expected);
  played.outage = outcome.outage;
  played.lagging = outcome.lagging;
  played.verdict = outcome.end == StepEnd::violated      ? Verdict::invalid
                   : outcome.end == StepEnd::unavailable ? Verdict::unavailable
                                                         : Verdict::not_exercised;
  if (played.verdict == Verdict::not_exercised) return played;
  assert(outcome.failure);
  played.failure = outcome.failure;
  played.subject = outcome.subject;
  return played;
}

bool is_retryable(const script::Expectation& expectation, const Event& completion) {
  if (!wants_only_ok(expectation) || completion.error == "mismatch") return false;
  return completion.type == EventType::fail || (completion.type == EventType::info && completion.f == "write");
}

bool should_retry(const script::Expectation& expectation, const Event& completion, int attempts, bool time_is_up) {
  return is_retryable(expectation, completion) && (attempts == 1 || !time_is_up);
}

StepOutcome outcome_of_response(const script::Expectation& expectation, const Event& completion, bool retried) {
  if (std::ranges::find(expectation.types, completion.type) == expectation.types.end()) {
    const std::string detail = unexpected_response(completion);
    if (expectation.kind == script::Expectation::Kind::needs) return {StepEnd::missed, detail};
    if (expectation.kind == script::Expectation::Kind::assert_ && completion.type == EventType::ok) {
      return blamed(StepFailure::forbidden_success, detail);
    }
    return {retried ? StepEnd::timed_out : StepEnd::unexpected, detail};
  }
  const Value shown = shown_by(completion);
  const std::vector<Value>& sees = expectation.sees;
  if (shows_something(completion) && !sees.empty() && std::ranges::find(sees, shown) == sees.end()) {
    return {StepEnd::unexpected, unexpected_response(completion)};
  }
  return passed(reported(completion));
}

StepOutcome outcome_of_assertion(const Observation& observed, const script::Assert& assertion) {
  if (observed.holds.value_or(false)) return passed(observed.seen);
  if (!observed.lacking.empty()) return {StepEnd::skipped, observed.lacking};
  if (!observed.holds) return {StepEnd::unexpected, observed.silent};
  if (assertion.is_assumption) return {StepEnd::unexpected, observed.seen};
  StepOutcome outcome = blamed(StepFailure::false_assertion, observed.seen);
  outcome.subject = fmt::to_string(fmt::join(mentioned_in(assertion.conditions).fields, " "));
  return outcome;
}

StepOutcome outcome_of_wait(const Observation& observed, const script::Await& await, std::chrono::nanoseconds within) {
  if (observed.holds.value_or(false)) return passed(observed.seen);
  if (!observed.lacking.empty()) return {StepEnd::missed, observed.lacking};
  const auto* line = std::get_if<script::LogLine>(&await.what);
  return {await.may_not_happen || (line != nullptr && line->is_activity) ? StepEnd::missed : StepEnd::timed_out,
          fmt::format("{}{}", within == std::chrono::nanoseconds::max() ? "" : "after " + duration_text(within) + ", ",
                      observed.silent.empty() ? observed.seen : observed.silent)};
}

Observation compare_members(const std::map<nemesis::Node, nemesis::Members>& lists) {
  std::map<std::set<std::string>, script::Names> views;  // with the nodes that hold them
  for (const auto& [node, members] : lists) {
    if (std::ranges::find(members, node, &nemesis::Member::node) == members.end()) continue;
    std::set<std::string> view;
    for (const nemesis::Member& member : members) view.insert(member.node + (member.voter ? "" : " (learner)"));
    views[view].push_back(node);
  }
  if (views.empty()) return {.lacking = "no node returned a member list"};
  std::vector<std::string> said;
  said.reserve(views.size());
  for (const auto& [view, nodes] : views) {
    said.push_back(fmt::format("according to {} the members are {}", fmt::join(nodes, ", "), fmt::join(view, ", ")));
  }
  return {.holds = views.size() == 1, .seen = fmt::format("{}", fmt::join(said, "; "))};
}

nemesis::Nodes connected_majority(const nemesis::Nodes& voters, const nemesis::Nodes& failed,
                                  const nemesis::Grudge& dropped) {
  const std::vector<nemesis::Node> names(voters.begin(), voters.end());
  const auto is_cut = [&](const nemesis::Node& one, const nemesis::Node& other) {
    const auto drops = [&](const auto& to, const auto& from) {
      return dropped.contains(to) && dropped.at(to).contains(from);
    };
    return drops(one, other) || drops(other, one);
  };
  checker::Wholeness whole;
  std::vector<std::size_t> numbers;
  for (std::size_t i = 0; i < names.size(); ++i) {
    numbers.push_back(i);
    if (failed.contains(names[i]) || is_cut(names[i], nemesis::Node(nemesis::clients_name))) {
      whole.nodes[i] = checker::not_now;
    }
    for (std::size_t j = 0; j < i; ++j) {
      if (is_cut(names[j], names[i])) whole.links[{j, i}] = checker::not_now;
    }
  }
  nemesis::Nodes majority;
  if (const auto found = checker::lasting_majority(whole, numbers)) {
    for (const std::size_t number : found->nodes) majority.insert(names[number]);
  }
  return majority;
}

}  // namespace ordeal::harness
