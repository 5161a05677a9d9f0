#include "harness/study/replay/debug_replay.h"

#include <fmt/format.h>

#include <csignal>

#include "harness/batch/child_run.h"
#include "harness/cluster/builds/find_binary.h"
#include "harness/record/directory/scratch_directory.h"
#include "harness/run/process/program.h"
#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/schema/config_error.h"
#include "harness/study/replay/exact_replay.h"
#include "harness/text/quantities.h"
#include "harness/verdict/diagnosis/find_suspects.h"
#include "os/log.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

int debugged_node_number(const RecordedRun& run, const DebugOptions& options) {
  const std::vector<std::string> nodes = node_names(cluster_size(run.test.target.target, run.test.settings().nodes) +
                                                    added_spares(run.test.target.target, run.test.settings().spares));
  const auto found = std::ranges::find(nodes, options.node);
  if (found == nodes.end())
    throw ConfigError(
        fmt::format("--debug {}: no such node; the last node of the run is {}", options.node, nodes.back()));
  if (run.results && options.until > run.results->ended) {
    throw ConfigError(
        fmt::format("--until {}: the run ended at {}", duration_text(options.until), moment_text(run.results->ended)));
  }
  return static_cast<int>(found - nodes.begin()) + 1;
}

// The files are local. The simulator allows no changes to the process.
os::Command gdb_command(const std::string& gdb, const std::string& socket, const std::vector<std::string>& more) {
  os::Command command{.arguments = {gdb, "-q"}, .input = 0, .output = 1, .errors = 2, .own_session = false};
  for (const std::string setting : {"sysroot /", "displaced-stepping off", "may-call-functions off", "confirm off"})
    command.arguments.insert(command.arguments.end(), {"-ex", "set " + setting});
  command.arguments.insert(command.arguments.end(), {"-ex", "target remote " + socket});
  for (const std::string& line : more) command.arguments.insert(command.arguments.end(), {"-ex", line});
  return command;
}

}  // namespace

int debug_replay(const RunDirectory& folder, RecordedRun run, const DebugOptions& options) {
  const int node = debugged_node_number(run, options);
  const auto gdb = find_binary("gdb", program_file().parent_path());
  if (!gdb) throw ConfigError("--debug: gdb was not found on PATH; install it (Debian: apt install gdb)");
  const ScratchDirectory scratch("/tmp/ordeal-debug-");  // the path of a socket must be short
  const std::string socket = scratch.path() / "gdb";
  run.test.clock.recorded->debug = {options.until.count(), node, socket};
  if (const Causality known = causality_in(folder); known.identical_replays == 0 || !known.divergence.empty())
    os::log_info("note: only `ordeal replay` without --debug verifies that the run repeats exactly");
  os::log_info("replaying until {}, or until {} runs again", moment_text(options.until), options.node);
  remember_interruptions();
  ChildRun replay(program_file(), {.test = run.test, .directory = scratch.path() / "run"}, /*errors=*/-1);
  while (!std::filesystem::exists(socket)) {
    if (interrupted()) return static_cast<int>(ExitCode::inconclusive);
    if (!replay.process().await_exit(std::chrono::milliseconds(20))) continue;
    if (const RunOutcome outcome = replay.outcome().value(); !outcome.results) throw std::runtime_error(outcome.reason);
    throw ConfigError(fmt::format("--debug {0}: {0} does not run at or after {1}; choose an earlier --until",
                                  options.node, duration_text(options.until)));
  }
  os::log_info("the cluster and its time stand still whenever gdb has control of {}; `monitor time` prints the time",
               options.node);
  std::signal(SIGINT, SIG_IGN);  // Ctrl-C is for gdb
  const int status = os::Process(gdb_command(*gdb, socket, options.gdb_commands)).wait();
  return static_cast<int>(status == 0 ? ExitCode::valid : ExitCode::inconclusive);
}

}  // namespace ordeal::harness
