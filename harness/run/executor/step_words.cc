#include "harness/run/executor/step_words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <boost/algorithm/string/replace.hpp>
#include <cassert>
#include <span>

namespace ordeal::harness {
namespace {

std::string bound_node(const std::string& name, const Bindings& bindings) {
  const auto found = bindings.nodes.find(name);
  return found == bindings.nodes.end() ? name : found->second;
}

// Keeps `now`, which changes while a step waits, and the names in `M == F`, whose nodes are what is observed.
Expression without_variables(Expression expression, const Bindings& bindings) {
  for (auto& [minus, operand] : expression) {
    if (!operand.field.empty()) operand.name = bound_node(operand.name, bindings);
    const auto note = bindings.notes.find(operand.name);
    if (operand.kind != Operand::Kind::note || operand.name == now_note || note == bindings.notes.end()) continue;
    const auto* number = std::get_if<std::int64_t>(&note->second);
    operand = number != nullptr ? Operand{.number = *number}
                                : Operand{.kind = Operand::Kind::text, .name = to_string(note->second)};
  }
  return expression;
}

std::vector<Condition> without_variables(std::vector<Condition> conditions, const Bindings& bindings) {
  for (Condition& condition : conditions) {
    for (Expression* side : {&condition.left, &condition.right}) *side = without_variables(*side, bindings);
    condition.alternative = without_variables(condition.alternative, bindings);
  }
  return conditions;
}

std::string request_words(const script::Call& call) {
  if (call.f == "write" && call.value.is_nil()) return "the deletion of key " + call.key;
  if (call.f == "write") return fmt::format("the write of {} to key {}", to_string(call.value), call.key);
  if (call.f == "cas") return fmt::format("the cas {} of key {}", to_string(call.value), call.key);
  return fmt::format("the {} of key {}", call.f, call.key);
}

std::string wanted_response_words(const script::Expectation& expectation) {
  using enum checker::EventType;
  const auto accepts = [&](checker::EventType type) { return std::ranges::count(expectation.types, type) > 0; };
  std::vector<std::string> values, outcomes;
  for (const checker::Value& value : expectation.sees) values.push_back(to_string(value));
  if (accepts(ok))
    outcomes.push_back(values.empty() ? "to succeed" : fmt::format("to return {}", fmt::join(values, " or ")));
  if (accepts(fail) || accepts(info))
    outcomes.emplace_back(!accepts(info) ? "to fail" : accepts(fail) ? "not to succeed" : "to be indeterminate");
  return fmt::to_string(fmt::join(outcomes, " or "));
}

struct ExpectationWords {
  std::span<const script::Step> earlier;
  const Bindings& bindings;

  std::string node(const std::string& name) const { return bound_node(name, bindings); }
  std::string nodes(script::Names names) const {
    for (std::string& name : names) name = node(name);
    return fmt::to_string(fmt::join(names, ", "));
  }
  std::string request(const std::string& name) const {
    for (auto step = earlier.rbegin(); step != earlier.rend(); ++step) {
      const auto* send = std::get_if<script::Send>(&step->action);
      if (send != nullptr && send->name == name) return request_words(send->call);
    }
    return "the request";
  }
  static const char* wanted(script::Expect expect) {
    return expect == script::Expect::failed ? "to fail" : "to succeed";
  }

  std::string operator()(const script::Invoke& step) const {
    return fmt::format("{} at {} {}", request_words(step.call), node(step.call.at),
                       wanted_response_words(step.expectation));
  }
  std::string operator()(const script::Receive& step) const {
    return request(step.name) + " " + wanted_response_words(step.expectation);
  }
  std::string operator()(const script::ChangeMember& step) const {
    constexpr std::array changes{"addition", "promotion", "removal"};
    return fmt::format("the {} of {} {}", changes.at(static_cast<std::size_t>(step.kind)), node(step.node),
                       wanted(step.expect));
  }
  std::string operator()(const script::TransferLeadership& step) const {
    return fmt::format("the leadership transfer from {} to {} {}", node(step.from), node(step.to), wanted(step.expect));
  }
  std::string operator()(const script::Operation auto& step) const {
    auto operation = step;
    for (std::string* name : operation.nodes()) *name = node(*name);
    return operation.expectation();
  }
  std::string operator()(const script::Inject& step) const {
    const std::string_view kind =
        std::visit([](const auto& fault) -> std::string_view { return fault.name; }, step.fault);
    return fmt::format("the {} fault{}{} to take effect", kind, step.nodes.empty() ? "" : " at ", nodes(step.nodes));
  }
  std::string operator()(const script::Heal& step) const {
    if (step.kind == script::Heal::Kind::faults) return "the healed faults to have taken effect";
    return nodes(step.names) + (step.kind == script::Heal::Kind::start ? " to restart" : " to resume");
  }
  std::string operator()(const script::CompareState& step) const {
    return "unchanged keys and members at " + nodes(step.nodes);
  }
  std::string operator()(const script::Let& step) const {
    return "a value for " + to_string(without_variables(step.value, bindings));
  }
  std::string operator()(const script::Assert& step) const { return (*this)(script::Conditions{step.conditions}); }
  std::string operator()(const script::Await& step) const { return std::visit(*this, step.what); }

  std::string comparison(const Condition& one) const {
    constexpr std::array relations{"be", "differ from", "be less than", "be at most", "be greater than", "be at least"};
    return fmt::format("{} to {} {}{}", to_string(without_variables(one.left, bindings)),
                       relations.at(static_cast<std::size_t>(one.relation)),
                       to_string(without_variables(one.right, bindings)),
                       one.alternative.empty() ? "" : " or " + comparison(one.alternative.front()));
  }
  std::string operator()(const script::Conditions& conditions) const {
    std::vector<std::string> parts;
    parts.reserve(conditions.all.size());
    for (const Condition& one : conditions.all) parts.push_back(comparison(one));
    return fmt::to_string(fmt::join(parts, " and "));
  }
  std::string operator()(const script::Leader& leader) const {
    return fmt::format("a {}leader{}{}", leader.newly_elected ? "new " : "",
                       leader.except.empty() ? "" : " other than ", nodes(leader.except));
  }
  std::string operator()(const script::Progress& progress) const {
    constexpr std::array verbs{"log", "commit", "apply", "catch up with"};
    const bool follows_node = progress.kind == script::Progress::Kind::caught_up;
    return fmt::format("{} to {} {}", nodes(progress.nodes), verbs.at(static_cast<std::size_t>(progress.kind)),
                       follows_node ? node(progress.subject) : request(progress.subject));
  }
  std::string operator()(const script::LogLine& line) const {
    return fmt::format("{} to log {}\"{}\"", node(line.node), line.is_activity ? "the activity " : "", line.text);
  }
  std::string operator()(const script::SameMembers& among) const {
    return nodes(among.nodes) + " to list the same members";
  }
  std::string operator()(const script::FaultInjected&) const { return "the scheduled fault to be injected"; }
  std::string operator()(const nemesis::Trigger&) const { return "the awaited event to occur"; }
  std::string operator()(const script::ClientsContinue&) const { return "all clients to be served again"; }
  std::string operator()(const auto& /*cannot_fail*/) const { return "the step to complete"; }
};

}  // namespace

std::string expectation_words(const script::Step& step, const script::Script& script, const Bindings& bindings) {
  assert(&step >= script.steps.data() && &step <= &script.steps.back());
  return std::visit(ExpectationWords{{script.steps.data(), &step}, bindings}, step.action);
}

Observation decide_in_words(const std::vector<Condition>& conditions, const Bindings& bindings) {
  if (Observation observed = decide(conditions, bindings); observed.holds == true) return observed;
  Observation observed = decide(without_variables(conditions, bindings), bindings);
  boost::replace_all(observed.seen, " = ", " was ");
  if (observed.seen.empty()) observed.seen = "that is false";
  return observed;
}

}  // namespace ordeal::harness
