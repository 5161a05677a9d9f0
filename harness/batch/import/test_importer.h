// Turns plans and scenarios into tests. Whatever makes a test impossible is found here, before a run starts. Files,
// targets and calibrations are read once, so that all tests of a campaign agree. Use it while the process has a single
// thread, since it starts adapters and calibration runs.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/batch/import/calibrator.h"
#include "harness/batch/import/test_request.h"
#include "harness/record/directory/test.h"

namespace ordeal::harness {

struct ScenarioFile {
  std::string text;
  script::Scenario parsed;
};
ScenarioFile read_scenario(const std::string& name, const std::string& target_name);  // by name or path

// All members throw ConfigError.
class TestImporter {
 public:
  explicit TestImporter(Calibrator::Options calibration = {}) : calibrator_(std::move(calibration)) {}

  Test load(const TestRequest& request);
  Test validate(const TestRequest& request);  // like load(), but calls no generator, whose script then stays empty
  script::Script preview(const TestRequest& request);  // its script; quicker, because nothing is printed as a listing
  std::vector<Results> take_failed_calibrations() { return calibrator_.take_failures(); }

 private:
  struct Subject {
    TargetFile target;
    std::filesystem::path build;
    std::string calibration{};  // the value of --calibration that repeats a run
    bool was_measured = false;
    MachineGaps gaps{};  // as in Test
  };

  Test load_from_plan(TestRequest request);
  Test load_from_scenario(TestRequest request);
  static std::string repeat_command(const TestRequest& request, const Subject& tested);
  const ScenarioFile& scenario_file(const std::string& name, const std::string& target_name);
  Subject scenario_subject(const TestRequest& request);
  Subject& subject(const std::string& target, const std::string& binary, bool may_measure,
                   const std::vector<std::string>& hosts = {});

  Calibrator calibrator_;
  std::map<std::tuple<std::string, std::string, std::vector<std::string>>, Subject> subjects_;
  std::map<std::pair<std::string, std::string>, ScenarioFile> scenarios_;
  std::map<std::string, std::pair<std::string, std::string>> plans_;  // the path and the text, by name
  std::set<std::string> printed_;                                     // notes and warnings
};

// The path or name of the scenario that `name` refers to; nullopt if it is a plan, or unknown. If a plan and a scenario
// have the same name, it refers to the plan.
std::optional<std::string> scenario_named(const std::string& name);

std::vector<std::string> shipped_scenarios(const std::vector<std::string>& without = {});
std::vector<script::Scenario> load_shipped_scenarios(const Target& target);
script::Names mutants_of(const TestRequest& request);  // the builds that the test should detect
std::string target_of(const TestRequest& request);     // a name or a path

std::uint64_t random_seed();

}  // namespace ordeal::harness
