#include "harness/study/explain/ablation.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/spec/script/names.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/study/shrink/fault_steps.h"

namespace ordeal::harness {
namespace {

using script::Script;
using script::Step;

class Ablation {
 public:
  Ablation(Script failing, Rate rate, const Target& target, const AblationOptions& options)
      : script_(std::move(failing)), rate_(rate), target_(target), options_(options) {
    for (int line = 0; Step & step : script_.steps) step.line = ++line;
  }

  // The factors that tell most about the cause come first, because the time may end.
  std::vector<Experiment> run() && {
    test({.factor = Factor::any_fault, .description = "any fault"},
         without_faults(script_, [](const Step&) { return true; }));
    test_power_failures();
    for (const char* kind : {"corrupt-file", "io-error", "disk-full", "clock", "membership"}) test_kind(kind);
    test_knob("snapshots");
    if (Capabilities(target_).can({nemesis::PauseSpec{}}) && steps_of("power-failure").empty())
      test({Factor::restart, "kill", "a restart instead of a pause"}, with_pauses_for_restarts(script_));
    test_clients();
    for (const std::string_view kind : nemesis::kinds_of_faults()) test_kind(std::string(kind));
    for (const auto& [knob, choices] : target_.knobs) test_knob(knob);
    test_single_faults();
    return std::move(found_.all);
  }

 private:
  void test_power_failures() {
    test({Factor::unsynced_loss, "power-failure", "the loss of unsynced writes"},
         with_kills_for_power_failures(script_));
    if (found_.needs(Factor::unsynced_loss))
      test({Factor::torn_writes, "power-failure", "torn writes"}, without_torn_writes(script_));
  }

  void test_kind(const std::string& kind) {
    const std::vector<int> lines = steps_of(kind);
    Experiment experiment{Factor::fault_kind, kind, kind + " faults"};
    if (lines.size() == 1)
      experiment = {Factor::fault_kind, kind, describe_fault(script_, lines.front()), lines.front()};
    test(experiment, without_faults(script_, [&](const Step& step) { return fault_kind_of(step) == kind; }));
  }

  void test_single_faults() {
    constexpr std::size_t most = 8;  // more are a job for `ordeal shrink`
    for (const std::string& kind : found_.needed_fault_kinds()) {
      const std::vector<int> lines = steps_of(kind);
      if (lines.size() < 2 || lines.size() > most) continue;
      for (const int line : lines) {
        test({Factor::fault, kind, describe_fault(script_, line), line},
             without_faults(script_, [&](const Step& step) { return step.line == line; }));
      }
    }
  }

  // The waits of a script suit only its own timing.
  void test_knob(const std::string& knob) {
    Script variant = script_;
    const auto choice = variant.settings.knobs.extract(knob);
    if (!choice || knob == timing_knob || target_.knobs.at(knob).at(choice.mapped()) == KnobChoice()) return;
    test({Factor::knob, knob, fmt::format("the setting {}: {}", knob, choice.mapped())}, variant);
  }

  void test_clients() {
    Script variant = script_;
    if (target_.leader && sends_requests(target_) && variant.has_load && !options_.is_outage)
      variant.settings.pin = pin_to_leader;
    test({.factor = Factor::follower_reads, .description = "requests to followers"}, variant);

    variant = script_;
    const script::Names usual = script::Call().read_modes;
    const auto use_usual_reads = [&](auto& workload) {
      if constexpr (requires { workload.read = usual.front(); }) workload.read = usual.front();
    };
    if (read_modes_of(variant.settings.workload, target_.client) != usual)
      std::visit(use_usual_reads, variant.settings.workload);
    for (Step& step : variant.steps) {
      if (script::Call* call = call_in(step)) call->read_modes = usual;
    }
    test({.factor = Factor::read_modes, .description = "read modes other than " + usual.front()}, variant);

    variant = script_;
    variant.settings.value_bytes = 0;
    for (Step& step : variant.steps) {
      if (script::Call* call = call_in(step)) call->bytes = 0;
      if (auto* bulk = std::get_if<script::Bulk>(&step.action)) bulk->bytes = 0;
    }
    test({.factor = Factor::large_values, .description = "large values"}, variant);
  }

  std::vector<int> steps_of(const std::string& kind) const {
    std::vector<int> lines;
    for (const Step& step : script_.steps) {
      if (fault_kind_of(step) == kind) lines.push_back(step.line);
    }
    return lines;
  }

  void extend(const Script& script, Rate& rate, int runs, int failures) const {
    if (rate.runs >= runs || options_.time_is_up()) return;
    const Rate more = options_.run(script, runs - rate.runs, failures);
    rate = {.failed = rate.failed + more.failed, .runs = rate.runs + more.runs};
  }

  void test(Experiment experiment, Script variant) {
    const auto is_repeated = [&](const Experiment& other) {
      return other.factor == experiment.factor && other.subject == experiment.subject && other.step == experiment.step;
    };
    if (variant == script_ || std::ranges::any_of(found_.all, is_repeated) || !is_well_formed(variant)) return;
    // That some fault is needed is not worth proving.
    const bool is_shortcut = experiment.factor == Factor::any_fault;
    Rate& without = experiment.without;
    for (const int runs : {options_.runs, 2 * options_.runs}) {
      extend(variant, without, is_shortcut ? 3 : runs, 2);
      if (without.runs == 0 || (is_shortcut && without.failed == 0)) return;
      if (without.failed == 0) extend(script_, rate_, runs, runs);
      experiment.with = rate_;
      if (experiment.is_needed() || experiment.is_unneeded()) break;
    }
    if (!experiment.is_unneeded() && rate_.runs == 0) return;  // the time has ended
    options_.report(experiment);
    found_.all.push_back(experiment);
    // A script that fails rarely would leave all further experiments undecided.
    if (without.failed < 2 || 2 * without.failed < without.runs) return;
    script_ = std::move(variant);
    rate_ = {};  // its runs so far were selected for failing
  }

  Script script_;
  Rate rate_;  // of script_
  const Target& target_;
  const AblationOptions& options_;
  Experiments found_;
};

}  // namespace

std::vector<Experiment> ablate(Script failing, Rate rate, const Target& target, const AblationOptions& options) {
  return Ablation(std::move(failing), rate, target, options).run();
}

}  // namespace ordeal::harness
