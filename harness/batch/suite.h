// Runs a list of tests, each on a cluster of its own, and prints a row for each and the totals. Main thread only.
#pragma once

#include <string>
#include <vector>

#include "harness/run/execute.h"

namespace ordeal::harness {

struct Suite {
  struct Row {
    std::string title;
    Test test;
  };
  std::vector<Row> rows{};
  bool is_matrix = false;  // the builds are mutants, so the runs are expected to fail
  bool may_skip = false;   // a test that the target does not support leaves the exit code unchanged
  bool json = false;       // prints the results, as an array unless there is one test; the table goes to standard error
  int jobs = 0;            // as in BatchOptions
};

int run_suite(const Suite& suite, const RunOptions& options);  // returns the exit code

}  // namespace ordeal::harness
