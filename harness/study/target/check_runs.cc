#include "harness/study/target/check_runs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checker/pipeline/check_kind.h"
#include "harness/batch/import/test_importer.h"
#include "harness/batch/run_batch.h"
#include "harness/record/directory/simulation_file.h"
#include "harness/run/load/run_adapter.h"
#include "harness/run/measure_target.h"
#include "harness/run/process/program.h"
#include "harness/spec/target/capabilities.h"
#include "harness/text/quantities.h"
#include "harness/verdict/run_coverage.h"

namespace ordeal::harness {
namespace {

std::string short_plan(const TargetCheck& check, bool has_faults) {
  std::vector<std::string_view> faults;
  const auto add = [&]<typename Spec>(const Spec& spec) {
    if (has_faults && check.nodes > 2 && Capabilities(check.target).can({spec})) faults.push_back(Spec::Fault::name);
  };
  add(nemesis::KillSpec());
  add(nemesis::PauseSpec());
  add(nemesis::PartitionSpec());
  return fmt::format(
      "name: short\nnodes: {}\nduration: 4s\nclients: 3\nrate: 20\nworkload: {{name: any}}\n"
      "nemesis: {{interval: 1s, duration: 200ms..1s, faults: [{}]}}\n",
      check.nodes, fmt::join(faults, ", "));
}

RunSpec short_run(const TargetCheck& check, const std::string& name, bool is_simulated) {
  write_file(check.folder / (name + ".yaml"), short_plan(check, /*has_faults=*/is_simulated));
  TestImporter importer;
  const TestSource source{{.name = check.folder / (name + ".yaml"),
                           .target = check.file,
                           .binary = check.binary,
                           .deterministic = is_simulated},
                          std::bind_front(&TestImporter::load, &importer)};
  return source.run(1);
}

struct OperationTest {
  const char* name;
  bool is_declared;
  std::vector<std::string> steps;
  std::string settings{};
  const char* success = "it worked in a short run";  // unless a check of the same name has a summary
  int min_nodes = 1;
};

std::vector<OperationTest> operation_tests(const Target& target, int nodes) {
  using std::chrono::seconds;
  const seconds step_down = std::chrono::ceil<seconds>(target.steps_down_within.value_or(seconds(0)));
  const std::string partition = fmt::format("partition: {{isolate: leader, duration: {}s}}", step_down.count() + 1);
  const std::string upgrade = fmt::format("upgrade: {{as: new, nodes: [{}], keep: true}}", nodes > 1 ? "L, F" : "L");
  return {{"backup",
           target.backup.has_value(),
           {"backup: L", "bulk: {at: L, writes: 20}", "backup: L", "bulk: {at: L, writes: 20}", "restore: latest"}},
          {"recover", target.recover.has_value(), {"recover: L"}},
          {.name = "move",
           .is_declared = target.move.has_value(),
           .steps = {"move: {member: F, to: spare1}"},
           .settings = "spares: 1",
           .min_nodes = 3},
          {"upgrade", target.upgrade.has_value(), {upgrade, "heal: new"}},
          {"step-down",
           step_down.count() > 0,
           {partition},
           "",
           "no node claimed to lead while it was cut off",
           /*min_nodes=*/2},
          {"lease",
           sends_requests(target) && Capabilities(target).can(LoadNeed{workloads::LeaseSpec()}),
           {"sleep: 12s"},
           "load: {workload: {name: lease}}"}};
}

// Only a step that has missed its state makes an inconclusive run the fault of the target file.
TargetTestResult result_of(const OperationTest& test, const RunOutcome& outcome,
                           const std::filesystem::path& directory) {
  using checker::Verdict;
  if (!outcome.results) {
    return {outcome.end <= RunEnd::rejected ? TestStatus::skipped : TestStatus::failed, test.name, outcome.reason};
  }
  TargetTestResult result{TestStatus::passed, test.name, test.success};
  for (const checker::Finding& finding : outcome.results->findings) {
    if (finding.check == test.name) result = {TestStatus::passed, test.name, finding.summary};
    if (finding.verdict == Verdict::valid || finding.verdict != outcome.results->verdict) continue;
    const bool has_failed =
        finding.verdict >= Verdict::unavailable || checker::check_kind(finding.check) == checker::CheckKind::steps;
    return {has_failed ? TestStatus::failed : TestStatus::skipped,
            test.name,
            finding.summary,
            {},
            "see " + as_typed(directory)};
  }
  return result;
}

}  // namespace

void check_declared_operations(const TargetCheck& check, const ReportTest& report) {
  Target target = check.target;
  ask_adapter(target);
  TestImporter importer;
  for (const OperationTest& test : operation_tests(target, check.nodes)) {
    if (!test.is_declared) continue;
    if (check.nodes < test.min_nodes || !sends_requests(target)) {
      report({TestStatus::skipped, test.name,
              sends_requests(target) ? fmt::format("needs at least {} nodes", test.min_nodes)
                                     : "needs a client, but the target file defines `test`"});
      continue;
    }
    const std::filesystem::path directory = check.folder / test.name, file = directory.string() + ".yaml";
    write_file(file, fmt::format("name: {0}\ndescription: Tries `{0}` once\nnodes: {1}\n{2}\nsteps:\n"
                                 "  - await: {{leader: L{4}}}\n  - bulk: {{at: L, writes: 20}}\n  - {3}\n",
                                 test.name, check.nodes, test.settings, fmt::join(test.steps, "\n  - "),
                                 check.nodes > 1 ? ", followers: [F]" : ""));
    const TestSource source{
        {.format = TestFormat::scenario, .name = file, .target = check.file, .binary = check.binary},
        std::bind_front(&TestImporter::load, &importer)};
    RunSpec run = source.run(1);
    run.directory = directory;
    run_in_order({run}, [&](const RunSpec&, const RunOutcome& outcome) { report(result_of(test, outcome, directory)); },
                 {});
  }
}

TargetTestResult check_test_commands(const TargetCheck& check) {
  RunSpec run = short_run(check, "commands", /*is_simulated=*/false);
  run.directory = check.folder / "commands";
  TargetTestResult result{TestStatus::skipped, "commands", "they did not finish within a minute; try `ordeal run`"};
  const BatchOptions batch = BatchOptions().within(std::chrono::minutes(1));
  const auto note = [&](const RunSpec&, const RunOutcome& outcome) {
    const checker::Finding* commands = outcome.results ? commands_finding(*outcome.results) : nullptr;
    if (batch.interrupted()) return;
    if (commands != nullptr && commands->verdict < checker::Verdict::unknown) {
      result = {TestStatus::passed, "commands", "none failed in a short run without faults"};
    } else {
      result = {TestStatus::failed,
                "commands",
                commands != nullptr ? commands->summary : outcome.reason,
                {},
                "see " + as_typed(run.directory)};
    }
  };
  run_in_order({run}, note, batch);
  return result;
}

void check_calibration(const TargetCheck& check, const ReportTest& report) {
  const auto& activities = check.target.activities;
  const RunDirectory run(check.folder / "calibration");
  const std::filesystem::path& directory = run.path();
  Calibration measured;
  if (check.nodes > 2 ||
      std::ranges::any_of(sized_activities, [&](const char* name) { return activities.contains(name); }))
    measured = measure_target(load_target_file(check.file, config_directory()), check.binary, {}, directory);
  std::error_code ignored;
  for (const std::filesystem::path& node : std::filesystem::directory_iterator(directory / "nodes", ignored))
    std::filesystem::remove_all(node / "data", ignored);  // it may have grown to gigabytes
  if (const Results results = exists(run.results()) ? results_in(run) : Results(); !results.failures.empty()) {
    const bool is_outage = first_failure(results).kind == FailureKind::outage;
    report({TestStatus::failed,
            is_outage ? "failover" : "calibration",
            first_failure(results).summary,
            {},
            fmt::format("see {}{}", as_typed(run.report()),
                        is_outage ? ". If a failover may take longer by design, declare `elects-within`" : "")});
  } else if (measured.failover.count() > 0) {
    report({TestStatus::passed, "failover",
            fmt::format("{} after a pause of the leader; the limit is {} (`elects-within`)",
                        duration_text(measured.failover), duration_text(check.target.elects_within))});
  } else if (check.nodes > 2) {
    report({TestStatus::skipped, "failover", "it could not be measured; see the logs in " + as_typed(directory)});
  }
  // No failure, because a correct text is missing too if the server needs more writes than a check can afford.
  for (const auto& [name, texts] : activities) {
    const std::string quoted = fmt::format("\"{}\"", fmt::join(texts, "\" or \""));
    if (count_in_logs(check.folder, texts) + count_in_logs(directory, texts) > 0) {
      report({TestStatus::passed, "activity", fmt::format("{}: a node logged {}", name, quoted)});
    } else if (std::ranges::count(sized_activities, name) > 0 || check.target.actions.contains(name)) {
      report({TestStatus::skipped, name,
              fmt::format("never seen: no node logged {}, although ordeal tried to cause it. The text is wrong for "
                          "this release, or the server needs more writes; see the logs in {}",
                          quoted, as_typed(check.folder))});
    }
  }
}

std::string check_determinism(const TargetCheck& check, std::chrono::seconds timeout) {
  const auto is_late = [end = std::chrono::steady_clock::now() + timeout] {
    return std::chrono::steady_clock::now() > end;
  };
  const RunDirectory first(check.folder / "deterministic-1"), second(check.folder / "deterministic-2");
  std::vector<RunSpec> runs(2, short_run(check, "determinism", /*is_simulated=*/true));
  runs.front().directory = first.path();
  runs.back().directory = second.path();
  std::string problem;
  const auto note = [&](const RunSpec&, const RunOutcome& outcome) {
    if (!outcome.results) {
      problem = (outcome.end == RunEnd::rejected ? "was not tested: " : "does not work: ") + outcome.reason;
    } else if (const checker::Finding* commands = commands_finding(*outcome.results)) {
      if (commands->verdict != checker::Verdict::valid) problem = "was not tested: " + commands->summary;
    } else if (all_operations(*outcome.results).ok == 0) {
      problem = "was not tested: no operation succeeded; see " + as_typed(first.report());
    }
  };
  const auto next = [&, started = std::size_t{0}](std::size_t) mutable {
    return started < runs.size() ? std::optional(runs[started++]) : std::nullopt;
  };
  if (run_batch({.next = next, .finished = note, .should_stop = is_late}, {}) != BatchEnd::complete)
    problem = fmt::format("was not tested: two short runs did not end within {} s", timeout.count());
  if (!problem.empty()) return fmt::format("Deterministic mode {}. Runs in real time are not affected.", problem);
  if (const std::string divergence = first_divergence(first, second); !divergence.empty())
    return fmt::format("Deterministic mode does not repeat this target exactly. First divergence: {}.", divergence);
  return fmt::format("Deterministic mode works: two runs had the same history, logs, and {} system calls and messages.",
                     grouped(read_simulation(first.path() / simulation_file).events));
}

}  // namespace ordeal::harness
