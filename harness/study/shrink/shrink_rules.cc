#include "harness/study/shrink/shrink_rules.h"

#include <algorithm>
#include <vector>

#include "harness/study/shrink/fault_steps.h"

namespace ordeal::harness {
namespace {

// For each step that may demand service under a partition, the partitions that may be active, and the step.
std::vector<std::vector<script::Action>> partitioned_demands(const script::Script& script) {
  using script::Action, script::Heal, script::Inject;
  const auto is_partition = [](const Action& action) {
    return std::holds_alternative<nemesis::Partition>(std::get<Inject>(action).fault);
  };
  std::vector<std::vector<Action>> demands;
  std::vector<Action> active;
  for (const script::Step& step : script.steps) {
    const auto* inject = std::get_if<Inject>(&step.action);
    const auto* heal = std::get_if<Heal>(&step.action);
    if (inject != nullptr && is_partition(step.action) &&
        (!inject->duration || !inject->name.empty() || inject->is_scheduled()))
      active.push_back(step.action);
    if (heal != nullptr && heal->kind == Heal::Kind::faults) {
      std::erase_if(active, [&](const Action& action) {
        const std::string& name = std::get<Inject>(action).name;
        return heal->names.empty() ? !name.empty() : std::ranges::count(heal->names, name) > 0;
      });
    }
    if (!active.empty() && (script::awaited<script::Leader>(step) || script::call_in(step))) {
      demands.push_back(active);
      demands.back().push_back(step.action);
    }
  }
  return demands;
}

void drop_assertions(script::Script& script) {
  using Kind = script::Expectation::Kind;
  std::erase_if(script.steps, [](const auto& step) { return std::holds_alternative<script::Assert>(step.action); });
  const auto weaken = [](auto& action) {
    if constexpr (requires { action.expectation; }) {
      if (action.expectation.kind == Kind::assert_) action.expectation.kind = Kind::expect;
    }
  };
  for (script::Step& step : script.steps) std::visit(weaken, step.action);
}

// The first such step before any fault; nullptr: none.
const script::Step* before_faults(const script::Script& script, bool (*matches)(const script::Step&)) {
  const auto found = std::ranges::find_if(
      script.steps, [&](const script::Step& step) { return matches(step) || !fault_kind_of(step).empty(); });
  return found != script.steps.end() && matches(*found) ? &*found : nullptr;
}

}  // namespace

bool needs_control(const Results& failure) {
  const RunFailure& first = first_failure(failure);
  return first.is_of(checker::CheckKind::growth) ||
         (first.is_of(checker::CheckKind::steps) && first.kind == FailureKind::other);
}

script::Script as_shrunk_scenario(script::Script script, const Results& failure) {
  script.settings.name = "shrunk-scenario";
  script.description = "The steps that reproduce a recorded failure";
  script.has_load &= commands_finding(failure) == nullptr;  // so there are no clients to reduce
  if (needs_control(failure)) return script;
  script.strict &= first_failure(failure).kind == FailureKind::outage || first_failure(failure).is_failed_step();
  drop_assertions(script);
  return script;
}

std::optional<script::Script> with_first_write(const script::Script& original, script::Script candidate) {
  const auto writes = [](const script::Step& step) {
    const auto* invoke = std::get_if<script::Invoke>(&step.action);
    return invoke != nullptr && invoke->call.f == "write" && invoke->expectation.types.size() == 1;
  };
  const script::Step* write = before_faults(original, writes);
  if (write == nullptr || before_faults(candidate, writes) != nullptr) return candidate;
  const script::Step* wait = before_faults(
      candidate, [](const script::Step& step) { return script::awaited<script::Leader>(step) != nullptr; });
  if (wait == nullptr) return std::nullopt;
  script::Step added = *write;
  call_in(added)->at = script::awaited<script::Leader>(*wait)->name;
  candidate.steps.insert(candidate.steps.begin() + (wait - candidate.steps.data()) + 1, added);
  return candidate;
}

bool keeps_preconditions(const script::Script& original, const script::Script& candidate) {
  if (!candidate.strict) return true;
  const auto allowed = partitioned_demands(original);
  return std::ranges::all_of(partitioned_demands(candidate), [&](const auto& demand) {
    return candidate.settings.nodes == original.settings.nodes && std::ranges::count(allowed, demand) > 0;
  });
}

}  // namespace ordeal::harness
