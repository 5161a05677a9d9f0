// The loop that executes runs in parallel, each as a child process. It limits their number (throttle.h), kills a run
// that hangs, classifies each run, and stops at an interruption. No run outlives the call. The log of a run without
// results stays in DIRECTORY.log. Main thread only.

#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <vector>

#include "harness/batch/run_spec.h"
#include "harness/run/process/interruption.h"
#include "harness/run/run_outcome.h"

namespace ordeal::harness {

// `run.directory` is set, even for a run of a series.
using RunHandler = std::function<void(const RunSpec& run, const RunOutcome& outcome)>;

struct BatchOptions {
  int jobs = 0;  // runs in parallel; 0: as many as the machine sustains
  std::filesystem::path program = std::filesystem::read_symlink("/proc/self/exe");
  std::function<bool()> interrupted = harness::interrupted;
  std::chrono::nanoseconds interruption_grace = std::chrono::seconds(30);  // then the remaining runs are killed
  RunHandler observe = [](const RunSpec&, const RunOutcome&) {};  // sees each run before the client of the batch does

  // Also counts as interrupted once `budget` has passed from now, and then kills the runs at once.
  BatchOptions within(std::chrono::nanoseconds budget) const;
};

struct Batch {
  // Called whenever another run may start. nullopt: none for now; the batch is complete if none is running either.
  std::function<std::optional<RunSpec>(std::size_t running)> next;
  RunHandler finished;
  std::function<bool()> should_stop = [] { return false; };  // called after each run, and four times a second
  std::chrono::nanoseconds grace{0};  // how long runs may take to write their results after should_stop()
  // A cluster that does not start beside other runs counts as overload, and only a second attempt, alone, is reported.
  bool repeats_failed_starts = false;
};

enum class BatchEnd : std::uint8_t { complete, stopped, interrupted };

// A stop or an interruption cancels the running runs. A cancelled run is reported only if it has failed or crashed,
// because any other outcome may result from the signal. Otherwise its directory is removed, unless it is in a series.
// A run of a series becomes `latest` when it ends, unless it wrote nothing.
BatchEnd run_batch(const Batch& batch, const BatchOptions& options);

// Executes a fixed list and reports in the order of the list, with the position as `id`. Each of these runs needs an
// outcome of its own, so a run that was inconclusive on an overloaded machine, or formed no cluster, is repeated once,
// alone. Nothing is reported once should_stop() is true.
BatchEnd run_in_order(std::size_t count, const std::function<RunSpec(std::size_t)>& run_at, const RunHandler& finished,
                      const BatchOptions& options, const std::function<bool()>& should_stop = Batch().should_stop);
inline BatchEnd run_in_order(const std::vector<RunSpec>& runs, const RunHandler& finished, const BatchOptions& options,
                             const std::function<bool()>& should_stop = Batch().should_stop) {
  return run_in_order(runs.size(), [&](std::size_t index) { return runs[index]; }, finished, options, should_stop);
}

}  // namespace ordeal::harness
