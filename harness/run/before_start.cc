#include "harness/run/before_start.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <tuple>
#include <variant>

#include "harness/cluster/builds/find_binary.h"
#include "harness/cluster/builds/image.h"
#include "harness/cluster/builds/version.h"
#include "harness/cluster/sandbox/isolation.h"
#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/script/fit.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/capabilities.h"
#include "harness/text/sha256.h"
#include "nemesis/plan/schedule.h"
#include "os/log.h"
#include "simulator/supervisor/simulate.h"

namespace ordeal::harness {
namespace {

using nemesis::Mechanism;

// The faults that the script injects, and those that its plan could have generated with another seed.
nemesis::NemesisSpec possible_faults(const script::Script& script) {
  nemesis::NemesisSpec all = script.settings.nemesis;
  for (const script::Step& step : script.steps) {
    if (const auto* inject = std::get_if<script::Inject>(&step.action)) {
      all.faults.push_back(script::entry_of(*inject));
    } else if (const auto* trigger = trigger_in(step)) {
      all.faults.push_back({.what = nemesis::PauseSpec(), .when = *trigger});  // a pause itself needs nothing
    }
  }
  return all;
}

template <typename Spec>
bool includes(const nemesis::NemesisSpec& all) {
  return std::ranges::any_of(all.faults, [](const auto& fault) { return std::holds_alternative<Spec>(fault.what); });
}

// The nodes that the fault strikes, as far as that is decided before the run.
std::set<std::string> nodes_named_by(const nemesis::ScheduledFault& fault) {
  if (!fault.aim) return {};
  std::set<std::string> nodes = fault.aim->nodes;
  for (const nemesis::Grudge* rows : {&fault.aim->grudge, &fault.aim->links}) {
    for (const auto& [to, from] : *rows) {
      nodes.insert(to);
      nodes.insert(from.begin(), from.end());
    }
  }
  return nodes;
}

// The name of a chosen knob whose arguments depend on the version; empty: none.
std::string knob_with_since(const Plan& plan, const Target& target) {
  for (const auto& [knob, choices] : target.knobs) {
    const auto chosen = plan.knobs.contains(knob) ? choices.find(plan.knobs.at(knob)) : choices.end();
    if (chosen != choices.end() && !chosen->second.since.empty()) return knob + "." + chosen->first;
  }
  return "";
}

}  // namespace

NodeSetup setup_for(const script::Script& script, const Target& target, const std::filesystem::path& binary) {
  for (const OwnImage& image : own_images(target)) load_image(image.path, image.spec);  // unpacks it before the run
  const nemesis::NemesisSpec faults = possible_faults(script);
  NodeSetup setup{.binaries = {binary}, .arguments = script.arguments, .join_arguments = script.join_arguments};
  setup.version = version_of(target, binary);
  const std::string knob = knob_with_since(script.settings, target);
  if (!knob.empty() && !is_version(setup.version))
    os::log_warning("the version of {} is unknown, so knobs.{} ignores `since`", binary.native(), knob);
  if (tests_listed_group(target) && !script::addresses_all_nodes(script, target))
    setup.group_size = script.settings.nodes;
  for (const Mechanism mechanism : {Mechanism::clocks, Mechanism::disks, Mechanism::packets, Mechanism::reads}) {
    if (nemesis::needs(faults, mechanism)) setup.mechanisms.insert(mechanism);
  }
  setup.uses_firewall = setup.mechanisms.contains(Mechanism::packets) || includes<nemesis::PartitionSpec>(faults);
  if (!includes<nemesis::UpgradeSpec>(faults)) return setup;
  const std::string& name = target.upgrade.value().binary;
  if (target.image) load_upgrade_image(binary, target);  // so that it is not unpacked in the middle of the run
  std::optional<std::filesystem::path> other = name.empty() ? binary.native() : name;
  if (!target.image && !name.empty()) other = name == target.binary ? binary : find_binary(name, binary.parent_path());
  if (!other) {
    throw ConfigError(fmt::format(
        "target {}: upgrade.binary: \"{}\" was not found next to {} or on PATH; install it or specify its path",
        target.name, name, binary.native()));
  }
  if (other != binary) setup.binaries.insert(setup.binaries.begin(), *other);
  const bool is_same = other == binary && !target.image && target.upgrade->command.empty();
  setup.other_version = is_same ? setup.version : require_other_version(target, *other);
  // No error, because equal launchers may start different code from their own directories.
  if (other != binary && !target.image && setup.other_version == setup.version &&
      sha256_of_file(*other) == sha256_of_file(binary))
    os::log_warning("upgrade.binary {} is identical to {}; check that it is the new version", other->native(),
                    binary.native());
  // With the arguments of the wrong version, a correct server would exit in the middle of the run.
  if (knob.empty() || !is_version(setup.version) || is_version(setup.other_version)) return setup;
  throw ConfigError(
      fmt::format("target {}: knobs.{} has `since`, but the version of `upgrade` is unknown; name its program in "
                  "upgrade.binary, use ${{binary}} in the commands, and check that version.pattern matches its output",
                  target.name, knob));
}

void require_schedule_of(const Plan& plan, const nemesis::Schedule& schedule, const std::string& file) {
  std::set<std::string> kinds;
  for (const nemesis::FaultSpec& spec : plan.nemesis.faults) {
    for (const nemesis::Fault& fault : nemesis::choices_of(spec)) kinds.insert(nemesis::kind_of(fault));
  }
  std::set<std::string> nodes{std::string(nemesis::clients_name)};
  for (const std::string& node : node_names(plan.nodes + plan.spares)) nodes.insert(node);
  for (const nemesis::ScheduledFault& fault : schedule) {
    const auto refuse = [&](const std::string& what) {
      throw ConfigError(fmt::format("{}:{}: {}; use the plan.yaml from the same run directory", file, fault.id, what));
    };
    const std::string kind = nemesis::kind_of(fault.fault);
    if (!kinds.contains(kind)) refuse(fmt::format("f: the plan has no {} fault", kind));
    for (const std::string& node : nodes_named_by(fault)) {
      if (!nodes.contains(node)) refuse(fmt::format("the fault targets {}, which is not a node in the plan", node));
    }
    for (const nemesis::Event& event : fault.when ? fault.when->events : std::vector<nemesis::Event>()) {
      if (nemesis::waits_for(plan.nemesis, event.kind)) continue;
      refuse(fmt::format("when: no fault in the plan waits for the event {}", nemesis::name_of(event.kind)));
    }
  }
}

void require_venue(script::Script script, const Target& target, std::optional<bool> is_simulated) {
  Venue venue{.is_simulated = is_simulated, .is_on_hosts = !script.settings.hosts.empty()};
  if (is_simulated != true) {
    if (!venue.is_on_hosts) venue.gaps = machine_gaps();  // each host checks its own
  } else if (const std::string why = simulator::why_unavailable(); !why.empty()) {
    venue.gaps[Facility::simulator] = "deterministic mode is unavailable: " + why;
  } else if (!why_no_namespaces().empty()) {
    venue.gaps[Facility::simulator] = "deterministic mode needs namespaces: " + why_no_namespaces();
  }
  for (const script::Obstacle& obstacle : script::fit(script, {target, venue}).obstacles) {
    if (obstacle.lack.kind == Lack::Kind::mode) throw ConfigError(obstacle.lack.reason);
    if (obstacle.lack.kind == Lack::Kind::machine) throw std::runtime_error(obstacle.lack.reason);
  }
}

void require_mechanisms(const Mechanisms& mechanisms) {
  constexpr std::tuple<Mechanism, Facility, const char*> rows[]{{Mechanism::clocks, Facility::clocks, "clock"},
                                                                {Mechanism::disks, Facility::disks, "disk"},
                                                                {Mechanism::packets, Facility::packets, "packet"}};
  for (const auto& [mechanism, facility, faults] : rows) {
    if (mechanisms.contains(mechanism) && machine_gaps().contains(facility))
      throw SandboxError(fmt::format("{} faults are unavailable", faults), machine_gaps().at(facility));
  }
}

}  // namespace ordeal::harness
