#include "harness/scenario/outcome.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "checker/formats/event_fields.h"
#include "harness/report/quantities.h"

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

bool wants_only_ok(const Expectation& expectation) {
  return expectation.types == std::vector{EventType::ok};
}

std::string one_of_text(const std::vector<Value>& values) {
  std::string text;
  for (const Value& value : values) text += (text.empty() ? "" : " or ") + to_string(value);
  return text;
}

}  // namespace

StepOutcome passed(std::string detail) {
  return {.result = StepResult::passed, .verdict = Verdict::valid, .detail = std::move(detail)};
}

StepOutcome skipped(std::string why) {
  return {.result = StepResult::skipped, .verdict = Verdict::valid, .detail = std::move(why)};
}

StepOutcome failed(Verdict verdict, std::string why) {
  return {.result = StepResult::failed, .verdict = verdict, .detail = std::move(why)};
}

bool may_be_asked_again(const Expectation& expectation, const Event& completion) {
  if (!wants_only_ok(expectation) || completion.error == "mismatch") return false;
  return completion.type == EventType::fail || (completion.type == EventType::info && completion.f == "write");
}

bool is_asked_again(const Expectation& expectation, const Event& completion, int attempts, bool time_is_up) {
  return may_be_asked_again(expectation, completion) && (attempts == 1 || !time_is_up);
}

StepOutcome judge_return(const Expectation& expectation, const Event& completion) {
  const bool expected = std::ranges::find(expectation.types, completion.type) != expectation.types.end();
  if (!expected) {
    std::string wanted;
    for (const EventType type : expectation.types) {
      wanted += fmt::format("{}{}", wanted.empty() ? "" : " or ", checker::name_of(type));
    }
    const bool took_effect = completion.type == EventType::ok || completion.error == "mismatch";
    const Verdict verdict = expectation.only_needed      ? Verdict::not_exercised
                            : took_effect                ? Verdict::invalid
                            : wants_only_ok(expectation) ? Verdict::unavailable
                                                         : Verdict::not_exercised;
    StepOutcome outcome = failed(verdict, fmt::format("{} was expected, not {}", wanted, reported(completion)));
    const bool may_stay_open = std::ranges::find(expectation.types, EventType::info) != expectation.types.end();
    if (verdict == Verdict::invalid && may_stay_open && completion.type == EventType::ok) {
      outcome.detail += completion.f == "read" ? "; it looks as if reads are answered without asking a majority"
                                               : "; it looks as if changes are acknowledged before they are committed";
    }
    outcome.at_any_stage = verdict == Verdict::invalid;  // such as an answer although no majority could be reached
    return outcome;
  }
  if (shows_something(completion) && !expectation.sees.empty()) {
    const Value shown = shown_by(completion);
    if (std::ranges::find(expectation.sees, shown) == expectation.sees.end()) {
      return failed(Verdict::invalid,
                    fmt::format("it must show {}, not {}", one_of_text(expectation.sees), to_string(shown)));
    }
  }
  return passed(reported(completion));
}

StepOutcome judge_assertion(const Judged& judged) {
  if (judged.holds.value_or(false)) return passed(judged.seen);
  if (judged.holds) {
    StepOutcome outcome = failed(Verdict::invalid, fmt::format("does not hold: {}", judged.seen));
    outcome.at_any_stage = true;
    return outcome;
  }
  if (!judged.lacking.empty()) return skipped(judged.lacking);
  return failed(Verdict::unavailable, judged.silent);
}

StepOutcome judge_waiting(const Judged& judged, const Await& await) {
  if (judged.holds.value_or(false)) return passed(judged.seen);
  if (!judged.lacking.empty()) return failed(Verdict::not_exercised, judged.lacking);
  const std::string last = judged.silent.empty() ? judged.seen : judged.silent;
  return failed(await.is_a_stage ? Verdict::not_exercised : Verdict::unavailable,
                fmt::format("not within {}: {}", duration_text(await.within), last));
}

Judged compare_members(const std::map<nemesis::Node, nemesis::Members>& lists) {
  std::map<std::set<std::string>, Names> views;  // with the nodes that hold them
  for (const auto& [node, members] : lists) {
    if (std::ranges::find(members, node, &nemesis::Member::node) == members.end()) continue;
    std::set<std::string> view;
    for (const nemesis::Member& member : members) view.insert(member.node + (member.voter ? "" : " (learner)"));
    views[view].push_back(node);
  }
  if (views.empty()) return {.lacking = "no node lists the members"};
  std::vector<std::string> said;
  said.reserve(views.size());
  for (const auto& [view, nodes] : views) {
    said.push_back(fmt::format("for {} the members are {}", fmt::join(nodes, ", "), fmt::join(view, ", ")));
  }
  return {.holds = views.size() == 1, .seen = fmt::format("{}", fmt::join(said, "; "))};
}

StepOutcome after_inferred_stage(StepOutcome outcome) {
  const bool blames = outcome.verdict == Verdict::invalid || outcome.verdict == Verdict::unavailable;
  if (outcome.result != StepResult::failed || outcome.at_any_stage || !blames) return outcome;
  outcome.verdict = Verdict::not_exercised;
  outcome.detail += "; how far the requests had come was only seen on the wire, so this proves nothing";
  return outcome;
}

}  // namespace ordeal::harness
