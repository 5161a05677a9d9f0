// Both sides of a run in a child process. The parent stores the test in the run directory and starts `ordeal execute
// DIRECTORY`. The child leaves results.json there, or prints a Failure as JSON. Its standard error is only for people.
// Main thread only.
#pragma once

#include <filesystem>

#include "harness/batch/run_spec.h"
#include "harness/run/execute.h"
#include "os/process.h"

namespace ordeal::harness {

class ChildRun {
 public:
  // `program` is the path of ordeal. `errors` becomes its standard error.
  ChildRun(const std::filesystem::path& program, const RunSpec& run, int errors);

  os::Process& process() { return process_; }
  std::optional<RunOutcome> outcome();  // nullopt: it is still running

 private:
  std::filesystem::path directory_;
  os::Descriptor failure_ = os::memory_file();
  os::Process process_;
};

// Runs the test in `options.directory`, and returns the exit code.
int run_as_child(RunOptions options);

}  // namespace ordeal::harness
