#include "harness/spec/plan/open_choices.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <utility>
#include <variant>

#include "harness/spec/plan/consistency_section.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/suggestion.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/spec/target/pace.h"
#include "nemesis/plan/draw.h"
#include "nemesis/plan/swarm.h"

namespace ordeal::harness {
namespace {

// Separate streams of random numbers, so that schedule and workload do not change when a swarm draws one number more.
constexpr std::uint64_t faults_stream = 0x5a4a2f01, knobs_stream = 0x5a4a2f02, workload_stream = 0x5a4a2f03,
                        nodes_stream = 0x5a4a2f04;

// Operations a second; 0: as fast as answers come. With few writes, logs differ by single entries, and nodes often
// stand at the same index, where their states can be compared. Low rates also allow several clusters on one machine.
constexpr std::array<double, 4> rates{0, 30, 100, 300};

template <typename Map>
std::vector<std::string_view> keys_of(const Map& map) {
  std::vector<std::string_view> keys;
  for (const auto& [key, value] : map) keys.push_back(key);
  return keys;
}

bool is_able(const workloads::WorkloadSpec& workload, const std::string& read_mode, const Target& target) {
  if (!why_excluded(workload, target).empty()) return false;
  return std::ranges::all_of(workloads::requests_of(workload), [&](const std::string& request) {
    return why_not_able(target.client, request, read_mode).empty() || runs_natively(workload, target.client);
  });
}

// Beside the usual ones, each workload that the clients can do takes part in three mixes of four.
struct DrawnMix {
  workloads::MixedSpec& mixed;
  const Target& target;
  nemesis::Draw& draw;

  void read_mode(auto) {}
  void number(const workloads::About&, auto) {}
  void mix(const workloads::Shares<workloads::MixedSpec>& shares) {
    if (!is_able(mixed, "linearizable", target)) mixed.counter_share = 0;
    for (const auto& one : shares) {
      int& share = mixed.*one.share;
      if (share > 0 || draw.below(4) == 0) continue;
      share = 1;
      if (!is_able(mixed, "linearizable", target)) share = 0;
    }
  }
};

// All possible workloads. The one that combines several comes most often, since it shows in one run what each of them
// would. A register without compare-and-set is for clients that lack it, and the only choice for an adapter that was
// not asked what it can do.
std::vector<workloads::WorkloadSpec> possible_workloads(const Plan& plan, const Target& target, nemesis::Draw& draw) {
  const int readers = plan.clients >= 2 * plan.nodes ? plan.nodes : plan.clients / 5;  // one reader at every node
  std::vector<workloads::WorkloadSpec> possible{workloads::RegisterSpec{.cas_share = 0, .readers = readers}};
  if (target.client.kind == ClientKind::adapter && target.client.operations.empty()) return possible;
  workloads::Workloads::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    Spec spec;
    if constexpr (requires { spec.readers; }) spec.readers = readers;
    constexpr bool is_never_mixed =
        std::is_same_v<Spec, workloads::WatchSpec> || std::is_same_v<Spec, workloads::LogSpec>;
    std::size_t times = is_never_mixed ? 8 : 1;
    if constexpr (std::is_same_v<Spec, workloads::LeaseSpec>) times = 0;  // most runs end before a lease expires
    if constexpr (std::is_same_v<Spec, workloads::MixedSpec>) {
      DrawnMix drawn{spec, target, draw};
      Spec::describe(drawn);
      times = 20;
    }
    possible.insert(possible.end(), times, spec);
  });
  std::erase_if(possible, [&](const auto& workload) { return !is_able(workload, "linearizable", target); });
  if (allows_stale_reads(target, "linearizable")) {  // only the check of registers can allow for that
    std::erase_if(possible,
                  [](const auto& workload) { return !std::holds_alternative<workloads::RegisterSpec>(workload); });
  }
  return possible;
}

bool reads_by_leases(const workloads::WorkloadSpec& workload, const Target& target) {
  const std::vector<std::string> modes = read_modes_of(workload, target.client);
  return std::ranges::find(modes, "lease") != modes.end();
}

// In most runs the clients of a node use different read modes, all of them linearizable. In the others no mode depends
// on a lease, so that every clock may be changed. If the target has no leases, a single mode is drawn, since a plan
// with `any` has to spare the clocks.
void draw_read_mode(const Target& target, nemesis::Draw& draw, workloads::WorkloadSpec& workload) {
  const auto read = [&](const std::string& mode) { std::visit([&](auto& spec) { spec.read = mode; }, workload); };
  read("any");
  const std::vector<std::string> modes = read_modes_of(workload, target.client);
  const auto is_weaker = [&](const std::string& mode) { return allows_stale_reads(target, mode); };
  if (std::ranges::any_of(modes, is_weaker)) return read("linearizable");  // a history has one consistency model
  if (!reads_by_leases(workload, target)) return read(modes[draw.below(modes.size())]);
  if (draw.below(4) == 0) read("linearizable");
}

void draw_workload(Plan& plan, const Target& target) {
  nemesis::Draw draw(*plan.seed ^ workload_stream);
  // In `checks`, the check of the default workload stands for those of the workload that is drawn.
  const std::string placeholder = workloads::own_checks_of(plan.workload).front();
  const std::vector<workloads::WorkloadSpec> possible = possible_workloads(plan, target, draw);
  if (!possible.empty()) plan.workload = possible[draw.below(possible.size())];
  draw_read_mode(target, draw, plan.workload);
  if (plan.rate <= 0) plan.rate = pace_of(target).limit_rate(rates[draw.below(rates.size())]);
  // Each behavior also hides some bugs: a retry hides a write that is applied although it failed, for example.
  const auto sometimes = [&](bool is_possible) { return is_possible && draw.below(3) == 0; };
  const bool pipelining = target.client.pipelining;
  const bool can_abandon = pipelining && target.client.kind != ClientKind::adapter;
  if (!plan.behaviors) plan.behaviors = {sometimes(true), sometimes(pipelining), sometimes(can_abandon)};
  if (std::erase(plan.checks, placeholder) > 0) {
    const std::vector<std::string> own = workloads::own_checks_of(plan.workload);
    plan.checks.insert(plan.checks.begin(), own.begin(), own.end());
  }
  std::erase_if(plan.promises, [&](const std::string& promise) { return !why_meaningless(promise, plan).empty(); });
  plan.any_workload = false;
}

std::vector<nemesis::Trigger> possible_stages(const Capabilities& capabilities) {
  std::vector<nemesis::Trigger> stages = nemesis::all_stages();
  std::erase_if(stages, [&](const nemesis::Trigger& stage) { return !capabilities.can(stage); });
  return stages;
}

// Writes the names of the target's programs where a fault strikes `any` of them.
void name_programs(nemesis::NemesisSpec& spec, const Target& target) {
  const auto name_all = [&](auto& fault) {
    if constexpr (requires { fault.programs; }) {
      const bool any = std::ranges::find(fault.programs, nemesis::any_program) != fault.programs.end();
      if (any && !target.programs.empty()) fault.programs = names_of_programs(target);
    }
  };
  for (nemesis::FaultSpec& fault : spec.faults) std::visit(name_all, fault.what);
}

// Where the target tells the election timeout of the timing that the plan has chosen.
void scale_delays(Plan& plan, const Target& target) {
  const auto timing = plan.knobs.find(std::string(timing_knob));
  const auto timeout = target.election_timeouts.find(timing == plan.knobs.end() ? "" : timing->second);
  if (timeout == target.election_timeouts.end()) return;
  for (nemesis::FaultSpec& fault : plan.nemesis.faults) {
    auto* packets = std::get_if<nemesis::PacketsSpec>(&fault.what);
    if (packets != nullptr)
      packets->scale(timeout->second, std::max<std::chrono::nanoseconds>(plan.duration / 3, std::chrono::seconds(1)));
  }
}

void draw_swarm(Plan& plan, const Capabilities& capabilities) {
  const Target& target = capabilities.target;
  std::vector<nemesis::FaultSpec> possible =
      nemesis::all_faults({plan.duration, plan.nodes, plan.spares, names_of_programs(target)});
  fit_membership_to_group(possible, target);
  std::erase_if(possible, [&](const nemesis::FaultSpec& fault) { return !capabilities.can(fault); });
  const bool leases = !target.reads_by_lease_only_on_request || !capabilities.can(Capability::send_requests) ||
                      reads_by_leases(plan.workload, target);  // test commands may use any mode
  for (nemesis::FaultSpec& fault : possible) {
    auto* clock = std::get_if<nemesis::ClockSpec>(&fault.what);
    // Changing the others would break leases, and the target would not be to blame.
    if (clock != nullptr && leases) clock->clocks = {nemesis::AffectedClock::wall};
  }
  plan.knobs = chosen_knobs(plan, target);
  plan.nemesis = nemesis::draw_swarm({std::move(possible), possible_stages(capabilities)}, plan.duration, plan.nodes,
                                     *plan.seed ^ faults_stream);
  scale_delays(plan, target);
  pace_of(target, plan.knobs).stretch_faults(plan.nemesis, plan.duration);
}

}  // namespace

std::map<std::string, std::string> chosen_knobs(const Plan& plan, const Target& target) {
  assert(plan.seed);
  std::map<std::string, std::string> knobs = plan.knobs;
  nemesis::Draw draw(*plan.seed ^ knobs_stream);
  if (plan.nemesis.swarm) knobs.merge(draw_knobs(target.knobs, draw));  // keeps the choices that the plan makes itself
  return knobs;
}

std::map<std::string, std::string> draw_knobs(const Knobs& knobs, nemesis::Draw& draw) {
  std::map<std::string, std::string> drawn;
  for (const auto& [knob, choices] : knobs) {
    const bool fast = choices.contains("fast") && draw.heads();
    const auto any = std::next(choices.begin(), static_cast<std::ptrdiff_t>(draw.below(choices.size())));
    drawn[knob] = fast ? "fast" : any->first;
  }
  return drawn;
}

void fit_membership_to_group(std::vector<nemesis::FaultSpec>& faults, const Target& target) {
  if (target.roles.empty()) return;
  const int size = target.nodes.least;
  for (nemesis::FaultSpec& fault : faults) {
    auto* membership = std::get_if<nemesis::MembershipSpec>(&fault.what);
    if (membership == nullptr) continue;
    membership->least_voters = std::clamp(size - 1, 1, membership->least_voters);
    if (size - 2 < membership->least_voters && membership->kinds.size() > 1)
      std::erase(membership->kinds, nemesis::MembershipKind::remove_two);
  }
}

void draw_open_choices(Plan& plan, const Capabilities& capabilities) {
  const Target& target = capabilities.target;
  assert(plan.seed);
  if (plan.most_nodes) {
    nemesis::Draw draw(*plan.seed ^ nodes_stream);
    plan.nodes += static_cast<int>(draw.below(static_cast<std::uint64_t>(*plan.most_nodes - plan.nodes) + 1));
    if (!target.sizes.empty()) plan.nodes = nearest_size(target, plan.nodes);
    plan.most_nodes.reset();
  }
  if (plan.any_workload) draw_workload(plan, target);
  if (plan.nemesis.swarm) draw_swarm(plan, capabilities);
  if (std::exchange(plan.any_availability, false)) plan.availability_within = elects_within(target, plan.knobs);
  name_programs(plan.nemesis, target);
}

Target with_knobs(Target target, const Plan& plan, const std::string& plan_file) {
  for (const auto& [knob, choice] : plan.knobs) {
    const auto known = target.knobs.find(knob);
    if (known == target.knobs.end()) {
      const std::string cure = target.knobs.empty() ? "the target file defines no knobs, so remove this key"
                                                    : suggestion(knob, keys_of(target.knobs));
      throw ConfigError(fmt::format("{}: knobs: target {} has no knob \"{}\"; {}", plan_file, target.name, knob, cure));
    }
    const auto words = known->second.find(choice);
    if (words == known->second.end()) {
      throw ConfigError(fmt::format("{}: knobs.{}: target {} has no choice \"{}\" for this knob; {}", plan_file, knob,
                                    target.name, choice, suggestion(choice, keys_of(known->second))));
    }
    for (const auto& [name, value] : words->second.environment) target.environment[name] = value;
    target.command.insert(target.command.end(), words->second.arguments.begin(), words->second.arguments.end());
  }
  return target;
}

}  // namespace ordeal::harness
