#include "harness/spec/target/capabilities.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cassert>
#include <tuple>

#include "harness/spec/plan/event_section.h"
#include "harness/spec/plan/fault_values.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/suggestion.h"
#include "harness/spec/target/client_abilities.h"

namespace ordeal::harness {
namespace {

using nemesis::Ability;

struct AbilityRow {
  Ability ability;
  bool (*reported)(const Target&);
  std::string_view missing;  // "the fault needs ..."
  std::string_view cure;
};

template <nemesis::CorruptKind kind>
bool notices(const Target& target) {
  return std::ranges::any_of(target.corruptible, [](const nemesis::CorruptibleFiles& files) {
    return std::ranges::find(files.kinds, kind) != files.kinds.end();
  });
}

// Whether the text occurs in what the nodes are started with.
bool configures(const Target& target, std::string_view wanted) {
  const auto names_one = [&](const std::string& text) { return text.find(wanted) != std::string::npos; };
  const auto in_role = [&](const Role& role) {
    return std::ranges::any_of(role.command, names_one) || std::ranges::any_of(role.files, names_one, &NodeFile::text);
  };
  return names_one(target.member) || std::ranges::any_of(target.roles, in_role) ||
         std::ranges::any_of(target.command, names_one) || std::ranges::any_of(target.words_of_others, names_one) ||
         std::ranges::any_of(target.files, names_one, &NodeFile::text) ||
         std::ranges::any_of(target.environment, [&](const auto& entry) { return names_one(entry.second); });
}

bool uses_names(const Target& target) {
  return configures(target, "{host}");
}

bool knows_peer_ports(const Target& target) {
  const auto has_port = [&](const Role& role) {
    return std::ranges::all_of(role.nodes,
                               [&](const std::string& node) { return peer_port_of(target, node).has_value(); });
  };
  return target.roles.empty() ? target.peer_port.has_value() : std::ranges::all_of(target.roles, has_port);
}

bool affects_clients(const nemesis::FaultSpec& fault) {
  const auto* partition = std::get_if<nemesis::PartitionSpec>(&fault.what);
  const auto* packets = std::get_if<nemesis::PacketsSpec>(&fault.what);
  using enum nemesis::Scope;
  // With the default scope of packet faults, the links between the nodes suffice.
  return partition != nullptr ? partition->scope == clients || partition->scope == all
                              : packets != nullptr && packets->scope == clients;
}

constexpr std::string_view corruptible = "a matching entry in disk.corruptible";
constexpr std::string_view corruptible_cure =
    "list the files in which the target must detect corruption, or remove this kind from the plan";

const AbilityRow& row_of(Ability ability) {
  static constexpr AbilityRow table[] = {
      {Ability::transfer, [](const Target& target) { return target.transfer.has_value(); }, "transfer",
       "add the leadership transfer request"},
      {Ability::members, [](const Target& target) { return target.members.has_value(); }, "members",
       "add the requests that list, add and remove members"},
      {Ability::promotion, [](const Target& target) { return target.members && target.members->promote; },
       "members.promote", "add the request that promotes a learner, or remove this kind from the plan"},
      {Ability::other_version, [](const Target& target) { return target.upgrade.has_value(); }, "upgrade",
       "describe the other version, such as upgrade: {extra-args: [--new]}"},
      {Ability::peer_port, knows_peer_ports, "peer-port",
       "add the TCP port that the nodes use to communicate with each other"},
      {Ability::names, uses_names, "{host}",
       "make the nodes address each other by host name, such as --peers=${peers:{host}:7100} (see the target "
       "raftd-names)"},
      {Ability::actions, [](const Target& target) { return !target.actions.empty(); }, "actions",
       "declare an operation of the system, such as a compaction"},
      {Ability::programs, [](const Target& target) { return !target.programs.empty(); }, "programs",
       "add a pattern for each program, such as sentinel: {matches: ^redis-sentinel}, or remove programs from the "
       "fault to affect the whole node"},
      {Ability::noticed_bit_flip, notices<nemesis::CorruptKind::bit_flip>, corruptible, corruptible_cure},
      {Ability::noticed_truncation, notices<nemesis::CorruptKind::truncate>, corruptible, corruptible_cure},
  };
  const AbilityRow* row = std::ranges::find(table, ability, &AbilityRow::ability);
  assert(row != std::end(table) && "every ability has its row");
  return *row;
}

std::string unknown_program(const nemesis::FaultSpec& fault, const Target& target) {
  const std::vector<std::string> known = names_of_programs(target);
  const auto check = [&]<typename Spec>(const Spec& spec) -> std::string {
    if constexpr (requires { spec.programs; }) {
      for (const std::string& program : spec.programs) {
        if (target.programs.contains(program)) continue;
        return fmt::format("{}: programs: target {} has no program \"{}\"; {}", Spec::Fault::name, target.name, program,
                           suggestion(program, {known.begin(), known.end()}));
      }
    }
    return "";
  };
  return std::visit(check, fault.what);
}

// The names of listed groups are known only during the run.
std::string unknown_role_or_action(const nemesis::FaultSpec& fault, const Target& target) {
  std::vector<std::string_view> roles, actions;
  for (const Role& role : target.roles) roles.emplace_back(role.name);
  for (const auto& [name, action] : target.actions) actions.emplace_back(name);
  std::string why;
  const auto require = [&](std::string_view kind, const std::string& name, const std::vector<std::string_view>& known) {
    if (name.empty() || std::ranges::count(known, name) > 0) return;
    why = fmt::format("target {} has no {} \"{}\"; {}", target.name, kind, quotable(name),
                      known.empty() ? "declare it in the target file" : suggestion(name, known));
  };
  const auto require_roles = [&](const std::vector<nemesis::Selector>& selectors) {
    for (const nemesis::Selector& selector : selectors) {
      require("role", target.groups ? "" : selector.group, roles);
      const Role* role = find_role(target, selector.group);
      const bool needs_leader =
          selector.target == nemesis::NodeChoice::leader || selector.target == nemesis::NodeChoice::followers;
      if (role != nullptr && needs_leader && !role->leader)
        why = fmt::format("{0}: the role has no leader probe; use one@{1} or all@{1}", to_string(selector), role->name);
    }
  };
  std::visit(
      [&](const auto& spec) {
        if constexpr (requires { spec.targets.front().group; }) require_roles(spec.targets);
      },
      fault.what);
  if (const auto* partition = std::get_if<nemesis::PartitionSpec>(&fault.what)) {
    require_roles(partition->isolate);
    require_roles(partition->against);
  }
  if (const auto* action = std::get_if<nemesis::NamedActionSpec>(&fault.what)) {
    for (const std::string& name : action->names) require("action", name, actions);
    for (const auto& [name, declared] : target.actions) {
      if (declared.role.empty() || (!action->names.empty() && std::ranges::count(action->names, name) == 0)) continue;
      for (const nemesis::Selector& selector : action->targets) {
        if (find_role(target, selector.group) != nullptr && selector.group != declared.role)
          why = fmt::format("{}: the action {} belongs to the role {}; remove the role from the target",
                            to_string(selector), name, declared.role);
      }
    }
  }
  return why;
}

// The declaration that rules the fault out; empty: none. A node that restarts without its vote and its log may break
// Raft's guarantees through no fault of the implementation.
std::string_view excluded_by(const nemesis::FaultSpec& fault, const Target& target) {
  if (const auto* kill = std::get_if<nemesis::KillSpec>(&fault.what); kill != nullptr && !kill->restart)
    return !target.roles.empty() ? "roles" : !kill->programs.empty() ? "programs" : "";
  const auto check = [&]<typename Spec>(const Spec&) -> std::string_view {
    using namespace nemesis;
    constexpr bool needs_storage = mechanism_of<typename Spec::Fault>() == Mechanism::disks ||
                                   std::is_same_v<Spec, KillSpec> || std::is_same_v<Spec, StopSpec> ||
                                   std::is_same_v<Spec, CrashLoopSpec> || std::is_same_v<Spec, UpgradeSpec>;
    if (needs_storage && target.is_volatile) return "storage: memory";
    return std::ranges::count(target.unsupported_faults, Spec::Fault::name) > 0 ? "unsupported.faults" : "";
  };
  return std::visit(check, fault.what);
}

std::optional<Lack> lack_unless_empty(std::string reason, Lack::Kind kind = Lack::Kind::unsupported) {
  return reason.empty() ? std::nullopt : std::optional(Lack{kind, std::move(reason)});
}

std::optional<Lack> key_unless(bool is_defined, const std::string& key) {
  return is_defined ? std::nullopt : std::optional(Lack{.reason = "the target file defines no " + key, .key = key});
}

// The key without which such an event can never be seen; empty: the target file has all.
std::string_view missing_for(nemesis::EventKind event, const Target& target) {
  using nemesis::EventKind;
  if ((event == EventKind::fsync || event == EventKind::synced || event == EventKind::file_operation) &&
      target.is_volatile)
    return "storage: disk";
  if (event == EventKind::behind && target.status_path.empty()) return "status";
  return event == EventKind::append && !knows_peer_ports(target) ? "peer-port" : "";
}

std::string_view key_that_needs_sandbox(const Target& target) {
  if (target.image) return "image";
  if (!target.roles.empty()) return "roles";
  if (!target.loopback.ports.empty()) return "loopback";
  if (target.test) return "test";
  const auto may_exit = [](const auto& action) { return !action.second.exits.empty(); };
  return std::ranges::any_of(target.actions, may_exit) ? "exits" : "";
}

std::optional<Lack> lack_of_start(const Target& target, const Venue& venue) {
  using enum Lack::Kind;
  if (venue.is_on_hosts && venue.is_simulated == true)
    return Lack{mode, "--deterministic simulates all nodes on this machine; remove `hosts`"};
  if (const std::string_view key = key_that_needs_sandbox(target); venue.is_on_hosts && !key.empty())
    return Lack{mode, fmt::format("target {}: `{}` works only in the sandbox on this machine; remove `hosts`",
                                  target.name, key)};
  return lack_unless_empty(venue.gaps.contains(Facility::simulator) ? venue.gaps.at(Facility::simulator) : "", machine);
}

// ordeal handles the nodes' files itself, and checks the result with its own clients.
std::optional<Lack> lack_of_operation(const Target& target, const Venue& venue, const std::string& key, bool is_defined,
                                      const std::set<std::string>& programs = {}) {
  if (!is_defined) return key_unless(false, key);
  if (target.is_volatile || !target.roles.empty()) {
    return Lack{Lack::Kind::excluded, fmt::format("`{}` is not supported together with `{}`", key,
                                                  target.is_volatile ? "storage: memory" : "roles")};
  }
  if (venue.is_on_hosts)
    return Lack{Lack::Kind::mode, fmt::format("`{}` works only on this machine; remove `hosts`", key)};
  for (const std::string& program : programs) {
    if (target.missing_programs.contains(program))
      return Lack{Lack::Kind::machine, fmt::format("`{}` needs the program {}, which was not found", key, program)};
  }
  return Capabilities(target).lack_of(Capability::send_requests);
}

void add_programs(const std::vector<SetupStep>& steps, std::set<std::string>& programs) {
  for (const SetupStep& step : steps) {
    if (step.question.way == ProbeSpec::Way::command) programs.insert(step.question.command.front());
  }
}

}  // namespace

std::set<std::string> programs_run_by(const RebuildSpec& rebuild) {
  std::set<std::string> programs;
  add_programs(rebuild.before_start, programs);
  add_programs(rebuild.after_start, programs);
  return programs;
}

std::set<std::string> programs_run_by(const BackupSpec& backup) {
  std::set<std::string> programs = programs_run_by(backup.restore);
  add_programs(backup.save, programs);
  return programs;
}

std::optional<std::chrono::nanoseconds> step_down_limit(const Target& target,
                                                        const std::map<std::string, std::string>& knobs) {
  for (const auto& [knob, choice] : knobs) {
    if (!target.knobs.at(knob).at(choice).keeps_step_down) return std::nullopt;
  }
  return target.steps_down_within;
}

// A server behind a template may read the padding as octal, or fail to parse so long a number. RESP is binary-safe.
std::uint64_t max_value_bytes(const Target& target) {
  const ClientSpec& client = target.client;
  if (client.kind == ClientKind::templated && client.templates.protocol != Protocol::resp && !client.declares_padding)
    return 0;
  return std::min(target.limits.value_bytes, padding_capacity(client));
}

// Many systems limit a whole request to little more than one value, and a load may create thousands of keys.
std::uint64_t max_load_value_bytes(const Target& target) {
  if (max_value_bytes(target) == 0) return 0;
  const Limits& limits = target.limits;
  return std::min({limits.value_bytes / 32, limits.state_bytes / 8192, cas_padding_capacity(target.client)});
}

bool can_delete(const Target& target) {
  if (target.client.kind == ClientKind::adapter && target.client.operations.empty()) return false;
  return why_not_able(target.client, "delete", "").empty();
}

std::optional<Lack> Capabilities::lack_in_venue(const nemesis::FaultSpec& fault) const {
  const MachineGaps& gaps = venue_.gaps;
  if (gaps.empty() && !venue_.is_on_hosts && venue_.is_simulated != false) return std::nullopt;
  for (const auto& kind : words(nemesis::EventKind{})) {
    if (!is_point(kind.value) || !nemesis::waits_for({.faults = {fault}}, kind.value)) continue;
    if (venue_.is_on_hosts)
      return Lack{Lack::Kind::mode,
                  fmt::format("the event `{}` works only on this machine; remove `hosts`", kind.name)};
    if (kind.value == nemesis::EventKind::thread && venue_.is_simulated == false)
      return Lack{Lack::Kind::mode,
                  "the event `thread` cannot be seen in real time; run this test with --deterministic"};
  }
  const auto needs = [&](nemesis::Mechanism mechanism) { return nemesis::needs({.faults = {fault}}, mechanism); };
  const std::tuple<Facility, const char*, bool> rows[]{
      {Facility::partitions, "partitions", std::holds_alternative<nemesis::PartitionSpec>(fault.what)},
      {Facility::packets, "packet faults", needs(nemesis::Mechanism::packets)},
      {Facility::clocks, "clock faults", needs(nemesis::Mechanism::clocks)},
      {Facility::disks, "disk faults", needs(nemesis::Mechanism::disks)},
      {Facility::namespaces, "DNS faults", std::holds_alternative<nemesis::DnsFailureSpec>(fault.what)},
      {Facility::namespaces, "faults between clients and nodes", affects_clients(fault)}};
  for (const auto& [facility, faults, is_needed] : rows) {
    if (is_needed && gaps.contains(facility))
      return Lack{Lack::Kind::machine, fmt::format("{} are unavailable; {}", faults, gaps.at(facility))};
  }
  return std::nullopt;
}

std::vector<std::string> missing_features(const MachineGaps& gaps) {
  constexpr std::pair<Facility, const char*> rows[]{
      {Facility::namespaces, "network isolation"}, {Facility::namespaces, "exact replay"},
      {Facility::namespaces, "DNS faults"},        {Facility::namespaces, "faults of UDP and of client connections"},
      {Facility::partitions, "partitions"},        {Facility::packets, "packet faults"},
      {Facility::clocks, "clock faults"},          {Facility::disks, "disk faults"}};
  std::vector<std::string> missing;
  for (const auto& [facility, name] : rows) {
    if (gaps.contains(facility)) missing.emplace_back(name);
  }
  return missing;
}

std::string_view need_for_namespaces(const Target& target) {
  if (target.image || !own_images(target).empty()) return "`image`";
  if (!target.loopback.ports.empty()) return "`loopback`";
  if (target.private_home) return "`private-home`";
  if (uses_names(target)) return "the host names of ${host}";
  // Without a namespace, such an address would belong to another machine.
  const bool has_fixed_address = configures(target, "10.77.0.") || target.endpoint.starts_with("10.77.0.");
  return has_fixed_address ? "its addresses in 10.77.0.0/24, which ${ip} can replace" : "";
}

std::chrono::nanoseconds command_time_limit(const Target& target) {
  return target.test ? target.test->within : std::chrono::seconds(0);
}

std::vector<std::string> names_of_programs(const Target& target) {
  std::vector<std::string> names;
  for (const auto& [name, program] : target.programs) names.push_back(name);
  return names;
}

bool reports(const Target& target, const std::string& field) {
  if (target.status_path.empty()) return false;
  if (!target.status_reading) return true;
  return target.status_reading->fields.contains(field) || (field == "role" && target.status_reading->leader);
}

std::optional<Lack> Capabilities::lack_of(Capability capability) const {
  switch (capability) {
    case Capability::start_nodes:
      return lack_of_start(target, venue_);
    case Capability::send_requests:
      return lack_unless_empty(target.test ? "this step needs ordeal's own clients, but the target file defines `test`"
                                           : "");
    case Capability::probe_leader:
      return lack_unless_empty(target.leader ? "" : "`pin: leader` needs `leader` in the target file");
    case Capability::detect_corruption:
      return key_unless(!target.corruptible.empty(), "disk.corruptible");
    case Capability::read_log_index:
      return key_unless(reports(target, "last_log_index"), "status.last_log_index");
    case Capability::cut_off_clients:
      return lack_unless_empty(venue_.gaps.contains(Facility::namespaces) ? venue_.gaps.at(Facility::namespaces) : "",
                               Lack::Kind::machine);
    case Capability::restore_backup:
      return lack_of_operation(target, venue_, "backup", target.backup.has_value(),
                               programs_run_by(target.backup.value_or(BackupSpec())));
    case Capability::recover_quorum:
      return lack_of_operation(target, venue_, "recover", target.recover.has_value(),
                               programs_run_by(target.recover.value_or(RebuildSpec())));
    case Capability::move_member:
      if (target.move && !target.members) return key_unless(false, "members");
      return lack_of_operation(target, venue_, "move", target.move.has_value());
    case Capability::measure_resources:
      if (venue_.is_simulated != true) break;
      return Lack{
          Lack::Kind::mode,
          "--deterministic: this test measures the use of resources, which differs between runs; run it in real time"};
  }
  return std::nullopt;
}

std::optional<Lack> Capabilities::lack_of(Ability ability) const {
  return key_unless(row_of(ability).reported(target), std::string(row_of(ability).missing));
}

std::optional<Lack> Capabilities::lack_of(const nemesis::FaultSpec& fault) const {
  if (const std::string_view declaration = excluded_by(fault, target); !declaration.empty()) {
    const auto* kill = std::get_if<nemesis::KillSpec>(&fault.what);
    return Lack{Lack::Kind::excluded, fmt::format("target {} excludes the fault \"{}\" with `{}`{}", target.name,
                                                  nemesis::kinds_of_faults().at(fault.what.index()), declaration,
                                                  kill == nullptr ? ""
                                                  : kill->restart ? ", unless it has `restart: false`"
                                                                  : ", if it has `restart: false`")};
  }
  if (auto lack = lack_in_venue(fault)) return lack;
  for (const nemesis::Demand& demand : nemesis::demands_of(fault)) {
    std::optional<Lack> lack = lack_of(demand.ability);
    if (!lack) continue;
    lack->reason = fmt::format("the fault \"{}\" needs {}, which is missing from target {}; {}", demand.whose,
                               lack->key, target.name, row_of(demand.ability).cure);
    return lack;
  }
  if (auto lack = lack_unless_empty(unknown_role_or_action(fault, target))) return lack;
  if (auto lack = lack_unless_empty(unknown_program(fault, target))) return lack;
  return fault.when ? lack_of(*fault.when) : std::nullopt;
}

std::optional<Lack> Capabilities::lack_of(const nemesis::Trigger& trigger) const {
  for (const nemesis::Event& event : trigger.events) {
    const std::string key = lack_of(mentioned_in(event)).value_or(Lack()).key.append(missing_for(event.kind, target));
    if (key.empty()) continue;
    return Lack{.reason = fmt::format(
                    "target {}: the event {} cannot be detected without {}; add it to the target file", target.name,
                    event.kind == nemesis::EventKind::condition ? event.text : nemesis::name_of(event.kind), key)};
  }
  return lack_in_venue({.what = nemesis::PauseSpec(), .when = trigger});  // a pause itself needs nothing
}

std::optional<Lack> Capabilities::lack_of(const Mentioned& fields) const {
  for (const std::string& field : fields.fields) {
    const bool is_derived = (field == "state_hash" && reports(target, "applied_index")) || field == "role";
    if (!is_derived && !reports(target, field))
      return key_unless(false, target.status_path.empty() ? "status" : "status." + field);
  }
  return key_unless(!fields.metrics || !target.metrics_path.empty(), "metrics");
}

std::optional<Lack> Capabilities::lack_of(const RequestNeed& request) const {
  std::string why = why_not_able(target.client, request.f, request.read_mode);
  if (why.empty() && request.is_padded) why = why_cannot_pad(target.client);
  return lack_unless_empty(why.empty() ? "" : fmt::format("the {} client {}", target.name, why));
}

std::optional<Lack> Capabilities::lack_of(const LoadNeed& load) const {
  if (target.test && load.runs) return std::nullopt;  // its commands replace the workload
  if (auto lack = lack_unless_empty(why_excluded(load.workload, target), Lack::Kind::excluded)) return lack;
  return lack_unless_empty(load.runs ? why_unsupported(load.workload, target, load.value_bytes) : "");
}

std::optional<Lack> Capabilities::lack_of(const SizeNeed& size) const {
  const auto [nodes, spares] = size;
  if (nodes == nearest_size(target, nodes) && spares <= max_spares(target, nodes)) return std::nullopt;
  const std::string later = spares > 0 ? fmt::format(", and {} to add later", spares) : "";
  if (!target.roles.empty())
    return Lack{.reason =
                    fmt::format("target {} has {} nodes and tests a group of {}, but the run needs a group of {}{}",
                                target.name, cluster_size(target, 0), plan_text(target.nodes), nodes, later)};
  return Lack{.reason = fmt::format(
                  "target {} declares `nodes: {}`, but the run needs {}{}", target.name,
                  target.sizes.empty() ? plan_text(target.nodes) : fmt::format("[{}]", fmt::join(target.sizes, ", ")),
                  nodes, later)};
}

std::optional<Lack> Capabilities::lack_of(const ClientBehaviors& behaviors) const {
  if (behaviors.abandon && target.client.kind == ClientKind::adapter)
    return Lack{.reason = fmt::format("client-behaviors: target {} uses an adapter, which does not support abandon",
                                      target.name)};
  if (!(behaviors.pipeline || behaviors.abandon) || target.client.pipelining) return std::nullopt;
  return Lack{
      .reason = fmt::format(
          "client-behaviors: target {} does not support {}, which needs `pipelining: true` in the target file and a "
          "client that keeps HTTP, RESP or line connections open, or an adapter",
          target.name, behaviors.pipeline ? "pipeline" : "abandon")};
}

}  // namespace ordeal::harness
