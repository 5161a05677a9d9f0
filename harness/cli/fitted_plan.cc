#include "harness/cli/fitted_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <random>
#include <variant>

#include "harness/cli/program.h"
#include "harness/cli/target_binary.h"
#include "harness/config/client_abilities.h"
#include "harness/config/open_choices.h"
#include "harness/config/plain_text.h"
#include "harness/config/timeouts.h"
#include "harness/run/load/run_adapter.h"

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
  fmt::print(stderr, "ordeal: {}: running without cas operations: the client of {} {}\n", quotable_path(plan_file),
             target.name, why);
}

}  // namespace

std::uint64_t drawn_seed() {
  std::random_device device;
  // A seed has 53 bits, which survive every language's JSON reader and every spreadsheet.
  return ((std::uint64_t{device()} << 32) | device()) >> 11;
}

FittedPlan fitted_plan(const std::filesystem::path& file, const std::vector<std::string>& overrides,
                       std::optional<std::uint64_t> seed, const std::string& binary) {
  FittedPlan fitted{.plan = load_plan(find_plan(file, config_folder()), overrides)};
  Plan& plan = fitted.plan;
  if (seed) plan.seed = seed;
  if (!plan.seed) plan.seed = drawn_seed();
  if (const auto warning = impatience(plan)) {
    fmt::print(stderr, "ordeal: warning: {}: {}\n", quotable_path(file), *warning);
  }
  TargetFile target = load_target_file(plan.target, config_folder());
  fitted.target_yaml = std::move(target.yaml);
  const bool is_on_another = sets(overrides, "target=");
  if (plan.any_workload || is_on_another) ask_adapter(target.target);
  draw_open_choices(plan, target.target);
  if (is_on_another && !sets(overrides, "workload")) leave_out_cas(plan, target.target, file);
  require_abilities(plan.nemesis, target.target, file);
  require_client_for(plan.workload, target.target, file, plan.value_bytes);
  with_knobs(target.target, plan, file);  // rejects unknown knobs
  fitted.target = std::move(target.target);
  fitted.binary = target_binary(binary, fitted.target);
  return fitted;
}

}  // namespace ordeal::harness
