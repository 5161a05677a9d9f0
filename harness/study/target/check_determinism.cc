#include "harness/study/target/check_determinism.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/batch/import/test_importer.h"
#include "harness/batch/run_batch.h"
#include "harness/record/directory/simulation_file.h"
#include "harness/spec/target/abilities.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

std::string determinism_plan(const TargetCheck& check) {
  std::vector<std::string_view> faults;
  const auto add = [&]<typename Spec>(const Spec& spec) {
    if (check.nodes > 2 && why_excluded(nemesis::FaultSpec{spec}, check.target).empty())
      faults.push_back(Spec::Fault::name);
  };
  add(nemesis::KillSpec());
  add(nemesis::PauseSpec());
  add(nemesis::PartitionSpec());
  return fmt::format(
      "name: determinism\nnodes: {}\nduration: 4s\nclients: 3\nrate: 20\nworkload: {{name: any}}\n"
      "nemesis: {{interval: 1s, duration: 200ms..1s, faults: [{}]}}\n",
      check.nodes, fmt::join(faults, ", "));
}

}  // namespace

std::string check_determinism(const TargetCheck& check) {
  constexpr std::chrono::seconds timeout(30);
  const auto is_late = [end = std::chrono::steady_clock::now() + timeout] {
    return std::chrono::steady_clock::now() > end;
  };
  write_file(check.folder / "determinism.yaml", determinism_plan(check));
  const RunDirectory first(check.folder / "deterministic-1"), second(check.folder / "deterministic-2");
  TestImporter importer;
  const TestSource source{
      {.name = check.folder / "determinism.yaml", .target = check.file, .binary = check.binary, .deterministic = true},
      std::bind_front(&TestImporter::load, &importer)};
  std::vector<RunSpec> runs(2, source.run(1));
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
