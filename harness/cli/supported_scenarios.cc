#include "harness/cli/supported_scenarios.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "harness/batch/import/test_importer.h"
#include "harness/run/load/run_adapter.h"
#include "harness/run/process/program.h"
#include "harness/spec/script/scenario.h"

namespace ordeal::harness {
namespace {

struct Playable {
  std::string scenario;
  std::vector<std::string> obstacles;  // empty: it can be played
};

std::vector<Playable> judge_scenarios(const std::string& target_name) {
  Target target = load_target(target_name, config_directory());
  ask_adapter(target);
  std::vector<Playable> all;
  for (const std::string& name : shipped_scenarios())
    all.push_back({name, compile(read_scenario(name, target.name).parsed, target).unsupported});
  return all;
}

// A reason without the line of the scenario, so that the same one is recognised in several.
std::string without_line(std::string reason) {
  if (reason.starts_with("line ")) reason.erase(0, reason.find(": ") + 2);
  return reason.substr(0, reason.find(", which"));
}

}  // namespace

std::vector<ListRow> supported_scenarios(const std::string& target, const std::string& supported) {
  std::vector<ListRow> rows;
  for (const Playable& one : judge_scenarios(target)) {
    rows.push_back({target, one.scenario, one.obstacles.empty() ? supported : one.obstacles.front()});
  }
  return rows;
}

std::string table_of_supported_scenarios(const std::vector<std::string>& targets) {
  std::string table = "| target | support | scenarios |\n|---|---|---|\n";
  for (const std::string& target : targets) {
    const std::vector<Playable> all = judge_scenarios(target);
    std::vector<std::string> played;
    std::map<std::string, std::vector<std::string>> by_reason;
    for (const Playable& one : all) {
      auto& group = one.obstacles.empty() ? played : by_reason[without_line(one.obstacles.front())];
      group.push_back(fmt::format("`{}`", one.scenario));
    }
    const std::string names = played.size() == all.size() ? "all" : fmt::format("{}", fmt::join(played, ", "));
    table += fmt::format("| {} | supports {} of {} | {} |\n", target, played.size(), all.size(), names);
    for (const auto& [reason, scenarios] : by_reason) {
      table += fmt::format("| | {} | {} |\n", reason, fmt::join(scenarios, ", "));
    }
  }
  return table;
}

}  // namespace ordeal::harness
