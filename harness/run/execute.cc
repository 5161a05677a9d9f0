#include "harness/run/execute.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>
#include <chrono>

#include "checker/pipeline/check_kind.h"
#include "harness/cluster/sandbox/isolation.h"
#include "harness/record/directory/test_files.h"
#include "harness/record/logs/log_limit.h"
#include "harness/record/redaction/secrets.h"
#include "harness/run/before_start.h"
#include "harness/run/load/run_adapter.h"
#include "harness/run/process/interruption.h"
#include "harness/run/process/program.h"
#include "harness/run/run_life.h"
#include "harness/run/sandboxed_run.h"
#include "harness/run/simulated_run.h"
#include "harness/spec/schema/shell_word.h"
#include "harness/spec/target/capabilities.h"
#include "harness/text/quantities.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

// A simulation is not prepared for the faults of other seeds, so that a plan runs exactly like its scenario.
script::Script without_unscheduled_faults(script::Script script) {
  script.settings.nemesis.faults.clear();
  return script;
}

RunDirectory store_test(const Test& test, const RunOptions& options) {
  if (options.holds_test) return RunDirectory(std::filesystem::absolute(options.directory));
  RunDirectory directory =
      options.directory.empty()
          ? RunDirectory::create(options.store, test.settings().name, test.seed(), std::chrono::system_clock::now())
          : RunDirectory::create_at(options.directory);
  if (options.directory.empty()) directory.mark_latest();
  write_test(test, directory);
  return directory;
}

void announce_run(const Test& test, const RunDirectory& directory) {
  const auto faults = std::ranges::count_if(
      test.script.steps, [](const script::Step& step) { return std::holds_alternative<script::Inject>(step.action); });
  os::log_info("{} on {}, {}, seed {}, {} planned", test.settings().name, test.target.target.name,
               counted(static_cast<std::uint64_t>(cluster_size(test.target.target, test.settings().nodes)), "node"),
               test.seed(), counted(static_cast<std::uint64_t>(faults), "fault"));
  os::log_info("run directory {}", as_typed(directory.path()));
}

// A harness redacts them when it stops the nodes, unless it has crashed or the simulator has ended it.
void redact_logs(const RunDirectory& folder, const Target& target) {
  std::error_code no_nodes;
  for (const std::filesystem::path& node : std::filesystem::directory_iterator(folder.path() / "nodes", no_nodes))
    compact_logs(node, AlarmMatcher(target.log_alarms, target.log_alarm_patterns));
  redact_file(folder.path() / "adapter.log");
}

EndedRun attempt_test(const Test& test, const RunOptions& options) {
  const Plan& plan = test.settings();
  const Target& target = test.target.target;
  const bool simulates = test.clock.is_simulated;
  require_venue(test.script, target, simulates);
  const NodeSetup setup =
      setup_for(simulates ? without_unscheduled_faults(test.script) : test.script, target, test.build);
  const SandboxNetwork network = !plan.hosts.empty() ? SandboxNetwork::of_machine
                                 : simulates         ? SandboxNetwork::own
                                                     : network_for(target, test.build);
  RunOrigin origin = origin_of(with_setup(target, plan, setup), test.build, test.command);
  if (plan.hosts.empty() && !simulates) origin.missing = missing_features(machine_gaps());
  add_credentials(credentials_of_document(parse_document(test.target.yaml, "target.yaml")));
  const Hosts hosts = connect_hosts(plan, test.target.yaml, setup);
  const RunDirectory folder = store_test(test, options);
  if (origin.command.empty())
    origin.command = fmt::format("{} replay {}", shell_word(program_as_typed()), shell_word(as_typed(folder.path())));
  const SimulationInput input = test.clock.recorded.value_or(SimulationInput{
      origin.command, origin.started, test.policy.keep_going, test.policy.time_limit_ns, simulated_environment()});
  origin.started = input.started;
  if (options.output >= RunOptions::Output::summary) announce_run(test, folder);
  const auto inside = [&] {
    os::log_to_file(os::LogLevel::info, fmt::format("{}: seed {}, target {}", plan.name, test.seed(), target.name));
    RunDisplay display;
    const PreparedRun prepared{test, options.output, setup, folder, hosts, origin, input.branch, display};
    const SimulatedCluster cluster = [&](const RunDirectory& working, const std::function<void()>& finish) {
      return run_prepared(prepared, working, finish);
    };
    return simulates ? run_simulated(folder, test, {input, std::string(options.ordeal_version)}, cluster)
                     : cluster(folder, [] {});
  };
  std::optional<SecretsOfChildren> secrets(std::in_place);
  const int code = run_in_sandbox_with_log(folder, inside, network);
  secrets.reset();
  if (code > static_cast<int>(ExitCode::inconclusive)) redact_logs(folder, target);
  return {folder.path(), code};
}

bool only_missed_a_state(const RunOutcome& outcome) {
  return outcome.verdict() == checker::Verdict::not_exercised &&
         std::ranges::all_of(outcome.results->findings, [](const checker::Finding& finding) {
           const checker::CheckKind kind = checker::check_kind(finding.check);
           return kind == checker::CheckKind::steps || kind == checker::CheckKind::exercised ||
                  finding.verdict != checker::Verdict::not_exercised;
         });
}

}  // namespace

RunOutcome EndedRun::outcome() const {
  return classify_run(directory, W_EXITCODE(exit_code, 0), last_failure());
}

EndedRun run_test(const Test& test, const RunOptions& options) {
  if (!test.unsupported.empty()) return {.exit_code = static_cast<int>(ExitCode::inconclusive)};
  if (const Target& target = test.target.target;
      sends_requests(target) && (test.script.has_load || target.client.operations.empty())) {
    if (const int code = try_adapter(target, test.settings().workload); code != 0) return {.exit_code = code};
  }
  EndedRun first = attempt_test(test, options);
  if (!test.policy.repeats_after_miss || test.clock.is_simulated || interrupted()) return first;
  const RunOutcome outcome = first.outcome();
  if (!only_missed_a_state(outcome)) return first;
  os::log_info("repeating {}; the first attempt was inconclusive: {}", test.settings().name, outcome.reason);
  if (!options.directory.empty()) std::filesystem::remove_all(options.directory);
  RunOptions again = options;
  again.holds_test = false;
  return attempt_test(test, again);
}

}  // namespace ordeal::harness
