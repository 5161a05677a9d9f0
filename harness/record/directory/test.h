// A test is the only thing that ordeal runs, passes to a child process, stores and replays. Plans, scenarios and run
// directories are imported as tests. Plain values and pure functions; any thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/record/directory/simulation_file.h"
#include "harness/record/results/run_failure.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// How a script is run and checked. The initial values are those of a plan.
struct Policy {
  // The script is only a load and a schedule of faults, which `settings.nemesis` can generate again. No fault depends
  // on another, so a study may move, repeat and retarget them.
  bool is_schedule = true;
  bool checks_steps = false;           // the outcomes of the steps are an obligation
  std::uint64_t min_operations = 100;  // that must succeed under load
  bool stops_at_crash = false;         // false: the rest of the load shows what the crash did to the data
  // After healing, the write of a new client proves recovery, since the nodes of all others may have been removed.
  bool accepts_new_client = false;
  // A run that only missed a state gets a second attempt, since a directed test depends on a narrow order of events.
  bool repeats_after_miss = false;
  // Takes crash images at the file operations that it lists, and starts the nodes on them at the end (crash_images.h).
  bool takes_images = false;

  // The user chooses these:
  bool keep_going = false;                 // after a violation
  std::int64_t time_limit_ns = INT64_MAX;  // from the first step; no step starts later
  bool compact = false;                    // see compact_directory.h

  bool operator==(const Policy&) const = default;
};

struct TestClock {
  bool is_simulated = false;
  std::optional<SimulationInput> recorded{};  // of the simulated run that this test repeats exactly
};

struct Test {
  script::Script script{};        // fitted to the target, with a seed; change it only through the functions below
  TargetFile target{};            // without the script's knobs and arguments
  std::filesystem::path build{};  // the program or image under test; empty: the one that the target names
  TestClock clock{};
  Policy policy{};
  MachineGaps gaps{};                 // empty unless the script adapts to this machine
  std::vector<KnownPattern> known{};  // such failures end no run and come last in its results

  std::string listing{};      // the text whose lines the steps cite; a schedule has none
  std::string command{};      // creates this test again; empty: only its run directory does
  std::string unsupported{};  // why the target cannot run the script; empty: it can

  Capabilities capabilities() const { return {target.target, {gaps}}; }
  const Plan& settings() const { return script.settings; }
  std::uint64_t seed() const { return script.settings.seed.value_or(0); }
};

// Each of these replaces the script, and resets the policy to what follows from the script. A script without a seed
// gets that of `test`.
Test with_schedule(Test test, Plan plan, const std::optional<nemesis::Schedule>& schedule = std::nullopt);
Test with_scenario(Test test, const script::Scenario& scenario, std::string listing);
Test with_listing(const Test& test, const std::string& listing, const std::string& name);  // throws ConfigError
Test with_script(const Test& test, const script::Script& script);                          // throws ConfigError

Test with_seed(Test test, std::uint64_t seed);  // generates a schedule again
Test repeating(Test test, const SimulationInput& recorded);
Test without_hosts(Test test);
Test retargeted(Test test);  // the faults of a schedule choose their nodes again

}  // namespace ordeal::harness
