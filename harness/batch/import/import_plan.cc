#include "harness/batch/import/test_importer.h"

#include <fmt/format.h>

#include <algorithm>
#include <random>
#include <variant>

#include "harness/run/process/program.h"
#include "harness/batch/import/target_binary.h"
#include "harness/config/abilities.h"
#include "harness/config/behaviors_section.h"
#include "harness/config/client_abilities.h"
#include "harness/config/config_error.h"
#include "harness/config/fault_values.h"
#include "harness/config/input_file.h"
#include "harness/config/open_choices.h"
#include "harness/config/pace.h"
#include "harness/config/plain_text.h"
#include "harness/config/plan_sections.h"
#include "harness/config/timeouts.h"
#include "harness/run/load/run_adapter.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

bool sets(const std::vector<std::string>& overrides, std::string_view path) {
  return std::ranges::any_of(overrides, [&](const std::string& one) { return one.starts_with(path); });
}

// Most plans were written for a target whose clients can compare and set. On another one, whose clients cannot, they
// are still worth playing, unless the user asks for that operation.
void leave_out_cas(Plan& plan, const Target& target, const std::string& plan_file) {
  auto* registers = std::get_if<workloads::RegisterSpec>(&plan.workload);
  if (registers == nullptr || registers->cas_share == 0) return;
  if (registers->read_share == 0 && registers->write_share == 0) return;
  const std::string why = why_not_able(target.client, "cas", "linearizable");
  if (why.empty()) return;
  registers->cas_share = 0;
  os::log_info("{}: running without cas operations: the client of {} {}", quotable_path(plan_file), target.name, why);
}

// The overrides, and those that bring the cluster to a size that the target supports. What the user has set stays.
std::vector<std::string> with_supported_size(std::vector<std::string> overrides, const Plan& plan,
                                             const Target& target) {
  const auto supported = [&](int nodes) { return std::clamp(nodes, target.nodes.least, target.nodes.most); };
  const nemesis::Range<int> wanted{plan.nodes, plan.most_nodes.value_or(plan.nodes)};
  const nemesis::Range<int> nodes{supported(wanted.least), supported(wanted.most)};
  if (nodes != wanted && !sets(overrides, "nodes=")) overrides.push_back("nodes=" + plan_text(nodes));
  const int room = target.nodes.most - nodes.most;
  if (plan.spares > room && !sets(overrides, "spares=")) overrides.push_back(fmt::format("spares={}", room));
  return overrides;
}

// As with cas. A plan that would be left without faults is rejected instead.
void leave_out_excluded_faults(Plan& plan, const Target& target, const std::string& plan_file) {
  const auto is_excluded = [&](const nemesis::FaultSpec& fault) { return !why_excluded(fault, target).empty(); };
  if (std::ranges::all_of(plan.nemesis.faults, is_excluded)) return;
  for (const nemesis::FaultSpec& fault : plan.nemesis.faults) {
    if (is_excluded(fault))
      os::log_info("{}: skipping a fault: {}", quotable_path(plan_file), why_excluded(fault, target));
  }
  std::erase_if(plan.nemesis.faults, is_excluded);
}

}  // namespace

std::uint64_t drawn_seed() {
  std::random_device device;
  // A seed has 53 bits, which survive every language's JSON reader and every spreadsheet.
  return ((std::uint64_t{device()} << 32) | device()) >> 11;
}

FittedPlan fitted_plan(const std::filesystem::path& file, const std::vector<std::string>& overrides,
                       std::optional<std::uint64_t> seed, const std::string& binary, Calibrator* calibrator) {
  const std::string path = find_plan(file, config_folder()), yaml = read_input_file(path, "plan");
  FittedPlan fitted{.plan = parse_plan(yaml, path, overrides)};
  Plan& plan = fitted.plan;
  TargetFile target = load_target_file(plan.target, config_folder());
  const bool is_on_another = sets(overrides, "target="), is_open = plan.any_workload || plan.nemesis.swarm;
  if (is_open || is_on_another || plan.value_bytes > 0) ask_adapter(target.target);
  fitted.binary = target_binary(binary, target.target);
  if (calibrator != nullptr) fitted.calibration = calibrator->apply(target, fitted.binary, is_open, plan.hosts);
  // The plan names the target, and the target determines the plan's defaults, so the plan is parsed twice.
  plan = parse_plan(yaml, path, with_supported_size(overrides, plan, target.target), pace_of(target.target));
  fitted.open_plan = plan;
  if (seed) plan.seed = seed;
  if (!plan.seed) plan.seed = drawn_seed();
  draw_open_choices(plan, target.target);
  if (const auto warning = impatience(fitted.open_plan)) {
    os::log_warning("{}: {}", quotable_path(file), *warning);
  }
  if (is_on_another && !sets(overrides, "workload")) leave_out_cas(plan, target.target, file);
  if (is_on_another && !sets(overrides, "nemesis.faults")) leave_out_excluded_faults(plan, target.target, file);
  if (const std::string why = why_unsupported_size(plan.nodes, plan.spares, target.target); !why.empty())
    throw ConfigError(fmt::format("{}: nodes: {}", quotable_path(file), why));
  if (plan.pin == pin_to_leader && !target.target.leader)
    throw ConfigError(fmt::format("{}: `pin: leader` needs `leader` in the target file", quotable_path(file)));
  if (const std::string why = why_behaviors_unsupported(plan.behaviors, target.target); !why.empty())
    throw ConfigError(fmt::format("{}: {}", quotable_path(file), why));
  require_abilities(plan.nemesis, target.target, file);
  require_client_for(plan.workload, target.target, file, plan.value_bytes);
  with_knobs(target.target, plan, file);  // rejects unknown knobs
  fitted.target = std::move(target.target);
  fitted.target_yaml = std::move(target.yaml);
  return fitted;
}

}  // namespace ordeal::harness
