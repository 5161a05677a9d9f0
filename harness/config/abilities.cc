#include <fmt/format.h>

#include <algorithm>
#include <cassert>

#include "harness/config/config_error.h"
#include "harness/config/suggestion.h"
#include "harness/config/target.h"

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

bool uses_names(const Target& target) {
  const auto names_one = [](const std::string& text) { return text.find("{host}") != std::string::npos; };
  return names_one(target.member) || std::ranges::any_of(target.command, names_one) ||
         std::ranges::any_of(target.words_of_others, names_one) ||
         std::ranges::any_of(target.files, names_one, &NodeFile::text) ||
         std::ranges::any_of(target.environment, [&](const auto& entry) { return names_one(entry.second); });
}

constexpr std::string_view corruptible = "a matching entry in disk.corruptible";
constexpr std::string_view corruptible_cure =
    "list the files in which the target must detect corruption, or remove this kind from the plan";

const AbilityRow& row_of(Ability ability) {
  static constexpr AbilityRow table[] = {
      {Ability::leader, [](const Target& target) { return target.leader.has_value(); }, "leader", "add a leader probe"},
      {Ability::transfer, [](const Target& target) { return target.transfer.has_value(); }, "transfer",
       "add the leadership transfer request"},
      {Ability::members, [](const Target& target) { return target.members.has_value(); }, "members",
       "add the requests that list, add and remove members"},
      {Ability::promotion, [](const Target& target) { return target.members && target.members->promote; },
       "members.promote", "add the request that promotes a learner, or remove this kind from the plan"},
      {Ability::other_version, [](const Target& target) { return target.upgrade.has_value(); }, "upgrade",
       "describe the other version, such as upgrade: {extra-args: [--new]}"},
      {Ability::peer_port, [](const Target& target) { return target.peer_port.has_value(); }, "peer-port",
       "add the TCP port that the nodes use to communicate with each other"},
      {Ability::names, uses_names, "{host}",
       "make the nodes address each other by host name, such as --peers=${peers:{host}:7100} (see the target "
       "raftd-names)"},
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

void require_programs(const nemesis::FaultSpec& fault, const Target& target, const std::string& plan_file) {
  const std::vector<std::string> names = names_of_programs(target);
  const std::vector<std::string_view> known(names.begin(), names.end());
  const auto require_known = [&]<typename Spec>(const Spec& spec) {
    if constexpr (requires { spec.programs; }) {
      for (const std::string& program : spec.programs) {
        if (target.programs.contains(program)) continue;
        throw ConfigError(fmt::format("{}: nemesis.faults: {}: programs: target {} has no program \"{}\"; {}",
                                      plan_file, Spec::Fault::name, target.name, program, suggestion(program, known)));
      }
    }
  };
  std::visit(require_known, fault.what);
}

}  // namespace

std::string_view missing_for(nemesis::EventKind event, const Target& target) {
  using nemesis::EventKind;
  if (event == EventKind::behind && target.status_path.empty()) return "status";
  if ((event == EventKind::elected || event == EventKind::append) && !target.leader) return "leader";
  return event == EventKind::append && !target.peer_port ? "peer-port" : "";
}

std::vector<std::string> names_of_programs(const Target& target) {
  std::vector<std::string> names;
  for (const auto& [name, program] : target.programs) names.push_back(name);
  return names;
}

std::string what_is_missing_for(const nemesis::FaultSpec& fault, const Target& target) {
  for (const nemesis::Demand& demand : nemesis::demands_of(fault)) {
    const AbilityRow& row = row_of(demand.ability);
    if (!row.reported(target)) return std::string(row.missing);
  }
  return "";
}

bool offers(const Target& target, const nemesis::FaultSpec& fault) {
  return what_is_missing_for(fault, target).empty();
}

void require_abilities(const nemesis::NemesisSpec& faults, const Target& target, const std::string& plan_file) {
  for (const nemesis::FaultSpec& fault : faults.faults) {
    for (const nemesis::Demand& demand : nemesis::demands_of(fault)) {
      const AbilityRow& row = row_of(demand.ability);
      if (row.reported(target)) continue;
      throw ConfigError(
          fmt::format("{0}: nemesis.faults: the fault \"{1}\" needs {3}, which is missing from target {2}; {4}",
                      plan_file, demand.whose, target.name, row.missing, row.cure));
    }
    require_programs(fault, target, plan_file);
  }
}

}  // namespace ordeal::harness
