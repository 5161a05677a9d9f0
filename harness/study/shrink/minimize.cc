#include "harness/study/shrink/minimize.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "harness/spec/script/names.h"
#include "harness/spec/script/scenario.h"
#include "harness/study/shrink/fault_steps.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

using script::Inject;
using script::Script;
using script::Step;

// Restricts a fault on several nodes to the leader or to any one node; a list of nodes, to its first or its last.
void narrow(Inject& inject, bool first_choice) {
  const auto choose = [&](auto& choice, auto leader, auto any) {
    if (!inject.aim && (choice == leader || choice == any)) return;
    choice = first_choice ? leader : any;
    inject.aim.reset();
  };
  if (!inject.nodes.empty()) inject.nodes = {first_choice ? inject.nodes.front() : inject.nodes.back()};
  if (!inject.nodes.empty() || inject.links) return;
  std::visit(
      [&](auto& fault) {
        using nemesis::NodeChoice, nemesis::PartitionKind, nemesis::Selector;
        if constexpr (requires { fault.selector; }) {
          choose(fault.selector, Selector{NodeChoice::leader}, Selector{NodeChoice::one});
        } else if constexpr (requires { fault.graph; }) {
          fault.graph.reset();
          choose(fault.kind, PartitionKind::isolate_leader, PartitionKind::isolate_one);
        }
      },
      inject.fault);
}

// Durations below 200 ms would make a script no easier to understand.
void halve(script::Duration& duration) {
  using std::chrono::milliseconds;
  if (duration >= milliseconds(400)) duration = std::chrono::ceil<milliseconds>(duration / 2);
}

void set_nodes(Script& script, int nodes) {
  const int removed = std::exchange(script.settings.nodes, nodes) - nodes;
  for (Step& step : script.steps) {
    if (script::awaited<script::Leader>(step) == nullptr) continue;
    script::Names& followers = std::get<script::Leader>(std::get<script::Await>(step.action).what).followers;
    followers.resize(followers.size() - std::min(followers.size(), static_cast<std::size_t>(removed)));
  }
}

using StepFilter = std::function<bool(const Step&)>;

constexpr const char* final_wait = "the final wait";  // the text of that step, which is removed only on its own

StepFilter in_lines(int first, int end = Leads::no_line) {
  return [=](const Step& step) {
    return step.line >= first && step.line < end && (step.text != final_wait || end == first + 1);
  };
}

// A wait for a leader excludes nodes because of faults. Without those faults, it could wait in vain.
void remove_needless_exceptions(Script& script, const StepFilter& is_removed) {
  std::set<std::string> of_removed, of_kept;
  for (Step& step : script.steps) {
    for (const std::string* node : node_references(step)) {
      if (!fault_kind_of(step).empty()) (is_removed(step) ? of_removed : of_kept).insert(*node);
    }
    if (script::awaited<script::Leader>(step) == nullptr) continue;
    std::erase_if(std::get<script::Leader>(std::get<script::Await>(step.action).what).except,
                  [&](const std::string& node) { return of_removed.contains(node) && !of_kept.contains(node); });
  }
}

// Removes these steps, except for those that define a name for a remaining step. The healing of a removed fault and the
// response to a removed request go too. Takes two passes, since a script may have thousands of steps.
void remove_steps(Script& script, const StepFilter& is_removed) {
  using script::Name;
  remove_needless_exceptions(script, is_removed);
  std::set<Name> bound, needed;  // before the first removed step; by the steps that remain
  for (const Step& step : script.steps) {
    if (is_removed(step)) break;
    for (const Name& name : names_in(step).defines) {
      if (name.kind == Name::Kind::node || name.kind == Name::Kind::variable) bound.insert(name);
    }
  }
  std::vector<Step> reversed;
  for (; !script.steps.empty(); script.steps.pop_back()) {
    Step& step = script.steps.back();
    const script::StepNames names = names_in(step);
    bool stays = !is_removed(step) || std::holds_alternative<script::Receive>(step.action);
    for (const Name& name : names.defines) stays |= needed.erase(name) > 0 && !bound.contains(name);
    if (!stays) continue;
    if (names.ends.empty()) needed.insert(names.uses.begin(), names.uses.end());
    reversed.push_back(std::move(step));
  }
  script::Scope scope(script.settings);
  for (; !reversed.empty(); reversed.pop_back()) {
    Step& step = reversed.back();
    if (auto* heal = std::get_if<script::Heal>(&step.action); heal != nullptr && !names_in(step).ends.empty()) {
      const script::Names active = scope.defined(Name::Kind::fault);
      std::erase_if(heal->names, [&](const std::string& name) { return std::ranges::count(active, name) == 0; });
      if (heal->names.empty()) continue;
    }
    if (!scope.add(step)) script.steps.push_back(std::move(step));
  }
}

// The load stays if the script has no request of its own.
void drop_load(Script& script) {
  if (!script.has_load || std::ranges::none_of(script.steps, [](const Step& step) { return call_in(step); })) return;
  script.has_load = false;
  script.settings.workload = workloads::RegisterSpec();
  remove_steps(script, [](const Step& step) {
    return std::holds_alternative<script::SwitchLoad>(step.action) || script::awaited<script::ClientsContinue>(step);
  });
}

// If the step waits for a leader, later steps get the names that the previous wait has bound, so that it can be
// removed.
void use_previous_leader(Script& script, int line) {
  const auto names_of = [](const Step& step) {
    const auto* leader = script::awaited<script::Leader>(step);
    script::Names names = leader == nullptr ? script::Names() : leader->followers;
    if (leader != nullptr) names.insert(names.begin(), leader->name);
    return names;
  };
  script::Names previous;
  std::map<std::string, std::string> renamed;
  for (Step& step : script.steps) {
    for (std::string* node : node_references(step)) {
      if (renamed.contains(*node)) *node = renamed.at(*node);
    }
    const script::Names names = names_of(step);
    if (step.line < line && names.size() >= previous.size()) previous = names;
    for (std::size_t i = 0; step.line == line && i < std::min(names.size(), previous.size()); ++i)
      renamed[names[i]] = previous[i];
  }
}

// The first line of each round.
std::vector<int> rounds_of(const Script& script) {
  std::vector<int> rounds{0};
  for (const Step& step : script.steps) {
    const auto* leader = script::awaited<script::Leader>(step);
    if (leader != nullptr && !leader->followers.empty() && &step != &script.steps.front()) rounds.push_back(step.line);
  }
  return rounds;
}

// "partition", "read", "sleep", ...
std::string kind_of(const Step& step) {
  if (const script::Call* call = call_in(step)) return call->f;
  const std::string fault = fault_kind_of(step), text = to_yaml(step);
  return fault.empty() ? text.substr(0, text.find(':')) : fault;
}

// nullptr: the script is not a list of scheduled faults that ends with a wait, as that of a plan is.
script::Duration* scheduled_duration(Script& script) {
  const auto is_scheduled = [](const Step& step) {
    const auto* inject = std::get_if<Inject>(&step.action);
    return inject != nullptr && inject->at;
  };
  if (script.steps.empty() || !script::awaited<script::Elapsed>(script.steps.back())) return nullptr;
  if (!std::all_of(script.steps.begin(), script.steps.end() - 1, is_scheduled)) return nullptr;
  return &std::get<script::Elapsed>(std::get<script::Await>(script.steps.back().action).what).duration;
}

void keep_last_faults(Script& script, std::ptrdiff_t count) {
  constexpr script::Duration warm_up = std::chrono::milliseconds(500);
  if (scheduled_duration(script) == nullptr || std::ssize(script.steps) <= count || count == 0) return;
  script.steps.erase(script.steps.begin(), script.steps.end() - 1 - count);
  script::Duration shift = *scheduled_duration(script);
  const std::span faults(script.steps.data(), script.steps.size() - 1);
  for (const Step& step : faults) shift = std::min(shift, *std::get<Inject>(step.action).at);
  shift -= std::min(shift, warm_up);
  for (Step& step : faults) *std::get<Inject>(step.action).at -= shift;
  *scheduled_duration(script) -= shift;
}

class Search {
 public:
  Search(Script failing, const StillFails& still_fails) : best_(std::move(failing)), still_fails_(still_fails) {}

  Script run() {
    remove_rounds();
    remove_kinds();
    for (int size = static_cast<int>(best_.steps.size() / 2); size > 1; size /= 2) remove_blocks(size);
    remove_single_steps();
    const Script before = best_;
    for (std::size_t index = 0; index < best_.steps.size() && !stopped_; ++index) reduce_parameters(index);
    reduce_settings();
    if (best_ != before) remove_single_steps();  // some may have become unnecessary
    return best_;
  }

  Script follow(const Leads& leads) {
    std::vector<int> rounds = rounds_of(best_);
    std::erase_if(rounds, [&](int line) { return line > leads.first_line; });
    const std::size_t size = best_.steps.size();
    for (std::size_t count = 1; count < 2 * rounds.size(); count *= 2) {
      const int first = rounds[rounds.size() - std::min(count, rounds.size())];
      if (try_without([&](const Step& step) { return step.line < first || step.line > leads.last_line; })) break;
    }
    for (const std::size_t sixteenths : {1U, 2U, 4U, 8U, 12U, 14U}) {
      if (leads.delay.count() > 0 && best_.steps.size() == size) try_waiting_after(size * sixteenths / 16, leads.delay);
    }
    try_edit("only the faults that the experiments have not ruled out", [&](Script& script) {
      script = without_faults(script, [&](const Step& step) { return leads.unneeded_faults.contains(kind_of(step)); });
    });
    return best_;
  }

  Script make_cheaper() {
    const auto lower_rate = [&](double rate) {
      if (!best_.has_load || (best_.settings.rate > 0 && best_.settings.rate < 2 * rate)) return;
      try_edit(fmt::format("{} operations per second", rate), [&](Script& script) { script.settings.rate = rate; });
    };
    try_edit("no background load", drop_load);
    lower_rate(50);
    end_earlier();
    for (std::ptrdiff_t count = 1; count < std::ssize(best_.steps); count += 1 + count / 2) {
      try_edit("the last " + counted(static_cast<std::uint64_t>(count), "fault"),
               [&](Script& script) { keep_last_faults(script, count); });
    }
    for (const double rate : {50, 100, 200, 400}) lower_rate(rate);
    for (int size = static_cast<int>(best_.steps.size() / 2); size > 1 && scheduled_duration(best_); size /= 2) {
      remove_blocks(size);
      try_edit("an earlier start", [](Script& script) { keep_last_faults(script, std::ssize(script.steps) - 1); });
      end_earlier();
    }
    return best_;
  }

 private:
  // The cause may lie long before the failure is noticed. Up to its end, the shorter run is the same run.
  void end_earlier() {
    for (const int part : {2, 4, 8}) {
      const auto shorten = [&](Script& script) {
        const script::Duration* end = scheduled_duration(script);
        if (end == nullptr || *end / part < std::chrono::milliseconds(500)) return;
        script = up_to_time(script, std::chrono::ceil<std::chrono::milliseconds>(*end - *end / part));
      };
      while (try_edit("an earlier end", shorten)) continue;
    }
  }

  bool accept(Script candidate, const std::string& change) {
    if (stopped_ || candidate == best_ || !is_well_formed(candidate)) return false;
    const std::optional<bool> fails = still_fails_(candidate, change);
    stopped_ = !fails;
    if (fails == true) best_ = std::move(candidate);
    return fails == true;
  }

  bool try_edit(const std::string& change, const std::function<void(Script&)>& edit) {
    Script candidate = best_;
    edit(candidate);
    return accept(std::move(candidate), change);
  }

  bool try_smaller(const Script& candidate) {
    const bool only_faults =
        std::ranges::all_of(best_.steps, [](const Step& step) { return std::holds_alternative<Inject>(step.action); });
    return accept(candidate, fmt::format("{} of {}", candidate.steps.size(),
                                         counted(best_.steps.size(), only_faults ? "fault" : "step")));
  }

  // A small gain waits until the script is short, when its runs cost less.
  bool try_without(const StepFilter& is_removed) {
    Script candidate = best_;
    remove_steps(candidate, is_removed);
    return 8 * candidate.steps.size() <= 7 * best_.steps.size() && try_smaller(candidate);
  }

  // A failure that a timer triggers would otherwise need all later steps, just to pass the time.
  void try_waiting_after(std::size_t count, script::Duration delay) {
    if (std::ranges::all_of(std::span(best_.steps).first(count), [](auto& one) { return fault_kind_of(one).empty(); }))
      return;
    Script candidate = up_to_line(best_, static_cast<std::uint64_t>(best_.steps[count - 1].line - 1));
    drop_load(candidate);  // so that the wait costs little in the simulator
    candidate.steps.push_back({script::Await{script::Elapsed{delay}}, best_.steps.back().line + 1, final_wait});
    if (candidate.steps.size() < best_.steps.size()) accept(candidate, counted(count, "step") + " and a wait");
  }

  void remove_rounds() {
    for (std::size_t size = rounds_of(best_).size() / 2; size > 0; size /= 2) {
      best_ = numbered(best_);  // the line identifies a step while others are removed
      const std::vector<int> rounds = rounds_of(best_);
      for (std::size_t first = 0; first < rounds.size() && !stopped_; first += size)
        try_without(in_lines(rounds[first], first + size < rounds.size() ? rounds[first + size] : Leads::no_line));
    }
  }

  void remove_kinds() {
    std::map<std::string, std::size_t> counts;
    for (const Step& step : best_.steps) ++counts[kind_of(step)];
    for (const auto& [kind, count] : counts) {
      if (count > 1 && counts.size() > 1)
        try_without(
            [&, &removed = kind](const Step& step) { return kind_of(step) == removed && step.text != final_wait; });
    }
  }

  // Under load, the last faults are the likeliest cause, so blocks are removed from the start. Otherwise they are
  // removed from the end, which frees the names that earlier steps bind.
  void remove_blocks(int size) {
    best_ = numbered(best_);
    const int count = static_cast<int>(best_.steps.size());
    for (int done = 0; done < count && !stopped_; done += size) {
      const int first = 1 + (best_.has_load ? done : count - done - size);
      Script candidate = best_;
      if (size == 1) use_previous_leader(candidate, first);
      remove_steps(candidate, in_lines(first, first + size));
      if (candidate.steps.size() < best_.steps.size()) try_smaller(candidate);
    }
  }

  void remove_single_steps() {
    for (std::size_t before = 0; before != best_.steps.size() && !stopped_;) {
      before = best_.steps.size();
      remove_blocks(1);
    }
  }

  void reduce_parameters(std::size_t index) {
    if (std::holds_alternative<script::Bulk>(best_.steps[index].action)) return reduce_bulk(index);
    const auto fault = [&](Script& script) { return std::get_if<Inject>(&script.steps[index].action); };
    const auto shorten = [&](Script& script) {
      if (fault(script) && fault(script)->duration) halve(*fault(script)->duration);
      if (script::awaited<script::Elapsed>(script.steps[index]) == nullptr) return;
      halve(std::get<script::Elapsed>(std::get<script::Await>(script.steps[index].action).what).duration);
    };
    if (!fault(best_) && !script::awaited<script::Elapsed>(best_.steps[index])) return;
    if (fault(best_)) {
      try_edit("a fault on a single node", [&](Script& script) { narrow(*fault(script), true); });
      try_edit("a fault on a single node", [&](Script& script) { narrow(*fault(script), false); });
      try_edit("a fault without its trigger", [&](Script& script) { fault(script)->when.reset(); });
    }
    while (try_edit(fault(best_) ? "a shorter fault" : "a shorter wait", shorten)) continue;
  }

  // Each attempt costs several runs, so a number is first set to its minimum, and otherwise divided by four.
  void reduce_bulk(std::size_t index) {
    using script::Bulk;
    const auto edit = [&](const std::string& change, const std::function<void(Bulk&)>& apply) {
      return try_edit("a bulk step with " + change, [&](Script& script) {
        Bulk& bulk = std::get<Bulk>(script.steps[index].action);
        apply(bulk);
        bulk.keys = std::min(bulk.keys, bulk.count);
        bulk.concurrency = std::min(bulk.concurrency, bulk.count);
      });
    };
    const auto reduce = [&](const std::string& change, std::uint64_t Bulk::* number, std::uint64_t least) {
      edit(change, [&](Bulk& bulk) { bulk.*number = least; });
      while (edit(change, [&](Bulk& bulk) { bulk.*number = std::max(least, bulk.*number / 4); })) continue;
    };
    reduce("fewer requests", &Bulk::count, 1);
    reduce("smaller values", &Bulk::bytes, 0);
    reduce("fewer keys", &Bulk::keys, 1);
    reduce("less concurrency", &Bulk::concurrency, 1);
    edit("no sessions", [](Bulk& bulk) { bulk.sessions = false; });
  }

  void reduce_settings() {
    // Only odd numbers are tried, because clusters usually have an odd size.
    for (int nodes = best_.settings.nodes / 2 * 2 - 1; nodes >= 3; nodes -= 2) {
      if (!try_edit(fmt::format("{} nodes", nodes), [&](Script& script) { set_nodes(script, nodes); })) break;
    }
    try_edit("no background load", drop_load);
    if (!best_.has_load) return;
    for (int clients = best_.settings.clients / 2; clients >= 2; clients /= 2) {
      if (!try_edit(fmt::format("{} clients", clients), [&](Script& script) { script.settings.clients = clients; }))
        break;
    }
    const auto use_one_key = [](auto& workload) {
      if constexpr (requires { workload.keys; }) workload.keys = 1;
    };
    try_edit("one key", [&](Script& script) { std::visit(use_one_key, script.settings.workload); });
  }

  Script best_;
  const StillFails& still_fails_;
  bool stopped_ = false;
};

}  // namespace

Script minimize(Script failing, const StillFails& still_fails) {
  return Search(std::move(failing), still_fails).run();
}

Script make_cheaper(Script failing, const StillFails& still_fails) {
  return Search(std::move(failing), still_fails).make_cheaper();
}

Script numbered(Script script) {
  int count = 0;
  for (Step& step : script.steps) step.line = ++count;
  return script;
}

Script follow_leads(Script failing, const Leads& leads, const StillFails& still_fails) {
  return Search(std::move(failing), still_fails).follow(leads);
}

Script up_to_line(Script script, std::uint64_t last_ended) {
  const auto running =
      std::ranges::find_if(script.steps, [&](const Step& step) { return std::cmp_greater(step.line, last_ended); });
  if (running != script.steps.end()) remove_steps(script, in_lines(running->line + 1));
  return script;
}

Script up_to_time(Script of_plan, script::Duration end) {
  if (script::Duration* duration = scheduled_duration(of_plan)) *duration = std::min(*duration, end);
  std::erase_if(of_plan.steps, [&](const Step& step) {
    const auto* inject = std::get_if<Inject>(&step.action);
    return inject != nullptr && inject->at > end;
  });
  return of_plan;
}

Script with_only_faults(Script script, const std::set<std::string>& kinds) {
  return without_faults(std::move(script), [&](const Step& step) {
    return std::holds_alternative<Inject>(step.action) && !kinds.contains(fault_kind_of(step));
  });
}

}  // namespace ordeal::harness
