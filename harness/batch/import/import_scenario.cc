// Imports a scenario from a file, or from a generator.

#include <fmt/format.h>

#include <algorithm>

#include "harness/batch/import/test_importer.h"
#include "harness/cluster/sandbox/isolation.h"
#include "harness/run/load/run_adapter.h"
#include "harness/run/process/program.h"
#include "harness/spec/generate/run_source.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/document.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/schema/suggestion.h"

namespace ordeal::harness {
namespace {

bool names_generator(const TestRequest& request) {
  return request.format == TestFormat::scenario && source_named(request.name).generate != nullptr;
}

bool needs_volume(const script::Script& script, const Target& target) {
  return std::ranges::any_of(script.steps, [&](const script::Step& step) {
    const auto* bulk = std::get_if<script::Bulk>(&step.action);
    return bulk != nullptr && target.activities.contains(bulk->forces);
  });
}

// --concurrency and --rate set keys that a scenario has under `load`.
std::vector<std::string> scenario_overrides(const TestRequest& request, const script::Script& script) {
  std::vector<std::string> overrides = request.overrides;
  for (std::string& one : overrides) {
    if (!one.starts_with("clients=") && !one.starts_with("rate=")) continue;
    if (!script.has_load)
      throw ConfigError(fmt::format("{0}: the scenario {1} has no background load; add one with --set load.{0}", one,
                                    script.settings.name));
    one.insert(0, "load.");
  }
  return overrides;
}

}  // namespace

std::vector<std::string> shipped_scenarios(const std::vector<std::string>& without) {
  std::vector<std::string> names = yaml_files(config_directory() / "scenarios");
  for (const std::string& name : without) std::erase(names, name);
  return names;
}

std::optional<std::string> scenario_named(const std::string& name) {
  std::filesystem::path file;
  try {
    file = find_plan(name, config_directory());
  } catch (const ConfigError&) {
    if (source_named(name).generate != nullptr || name == "all") return name;
    // A misspelled name gets its error from the kind of test that it resembles.
    const std::vector<std::string> scenarios = shipped_scenarios(), plans = yaml_files(config_directory());
    std::vector<std::string_view> known(plans.begin(), plans.end());
    known.insert(known.end(), scenarios.begin(), scenarios.end());
    return std::ranges::count(scenarios, similar_word(name, known)) > 0 ? std::optional(name) : std::nullopt;
  }
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(file, ignored)) return std::nullopt;  // a pipe can be read only once
  const YamlNode root = parse_document(read_input_file(file, "plan"), file);
  if (find(root, "steps") == nullptr || find(root, "nemesis") != nullptr) return std::nullopt;
  return file.has_parent_path() || file.extension() == ".yaml" ? file.native() : "./" + file.native();
}

ScenarioFile read_scenario(const std::string& name, const std::string& target_name) {
  const std::string path = find_named_file(name, {config_directory() / "scenarios"}, "scenario");
  const std::string text = read_input_file(path, "scenario");
  return {text, script::parse_scenario(text, path, target_name)};
}

const ScenarioFile& TestImporter::scenario_file(const std::string& name, const std::string& target_name) {
  const std::pair key(name, target_name);
  if (!scenarios_.contains(key)) scenarios_.emplace(key, read_scenario(name, target_name));
  return scenarios_.at(key);
}

// Generators and the suite of shipped scenarios adapt to the machine. A scenario that the user names fails instead.
TestImporter::Subject TestImporter::scenario_subject(const TestRequest& request) {
  require_abilities(subject(target_of(request), request.binary, /*may_measure=*/false).target.target);
  Subject tested = subject(target_of(request), request.binary, request.is_in_suite || names_generator(request));
  if (const Target& target = tested.target.target;
      !target.calibration && !names_generator(request) && !target.activities.empty() &&
      needs_volume(script::compile(scenario_file(request.name, target.name).parsed, target).script, target))
    tested = subject(target_of(request), request.binary, /*may_measure=*/true);
  const bool is_on_hosts = std::ranges::any_of(request.overrides, [](auto& one) { return one.starts_with("hosts="); });
  if (request.deterministic || is_on_hosts || machine_gaps().empty()) return tested;
  if (names_generator(request) ||
      (request.is_in_suite &&
       is_shipped(find_named_file(request.name, {config_directory() / "scenarios"}, "scenario"))))
    tested.gaps = machine_gaps();
  return tested;
}

Test TestImporter::validate(const TestRequest& request) {
  if (!names_generator(request)) return load(request);
  const Subject tested = scenario_subject(request);
  return {.target = tested.target, .build = tested.build, .gaps = tested.gaps};
}

script::Script TestImporter::preview(const TestRequest& request) {
  if (!names_generator(request)) return load(request).script;
  const Subject tested = scenario_subject(request);
  script::Script script =
      source_named(request.name).generate(request.seed.value(), {tested.target.target, {tested.gaps}});
  script.settings.name = request.name;  // a generator may delegate to another
  return script;
}

std::vector<script::Scenario> load_shipped_scenarios(const Target& target) {
  std::vector<script::Scenario> all;
  for (const std::string& name : shipped_scenarios()) all.push_back(read_scenario(name, target.name).parsed);
  return all;
}

script::Names mutants_of(const TestRequest& request) {
  if (request.format == TestFormat::plan)
    throw ConfigError("--matrix: a plan names no mutants; list them with --mutants");
  return names_generator(request) ? script::Names() : read_scenario(request.name, "").parsed.mutants;
}

Test TestImporter::load_from_scenario(TestRequest request) {
  if (!request.schedule.empty())
    throw ConfigError("--schedule: a scenario generates no schedule that could be replaced; write the faults as steps");
  request.target = target_of(request);
  const Subject tested = scenario_subject(request);
  const std::string& target_name = tested.target.target.name;
  Test test{.target = tested.target, .build = tested.build, .gaps = tested.gaps};
  if (names_generator(request)) {
    if (!request.seed) request.seed = random_seed();
    test = with_script(test, preview(request));
  } else {
    const ScenarioFile& file = scenario_file(request.name, target_name);
    test = with_scenario(test, file.parsed, file.text);
  }
  if (!request.overrides.empty()) {
    const std::vector<std::string> overrides = scenario_overrides(request, test.script);
    test = with_scenario(
        test, script::parse_scenario(test.listing, test.settings().name + ".yaml", target_name, overrides), "");
    if (test.unsupported.empty()) test = with_script(test, test.script);
  }
  if (request.seed) test = with_seed(test, *request.seed);
  if (request.time_limit) test.policy.time_limit_ns = request.time_limit->count();
  test.command = repeat_command(request, tested);
  return test;
}

}  // namespace ordeal::harness
