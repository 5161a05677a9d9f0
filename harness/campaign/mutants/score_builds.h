// Selects mutants and their plans, scores them, and prints the result. Main thread only.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace ordeal::harness {

struct ScoreRequest {
  std::vector<std::string> tiers, plans, only, binaries;
  std::string target;
  std::string budget = "120s";
  int first_seed = 1, seeds = 3;
  int jobs = 0;
  bool no_controls = false;
  bool json = false;
  std::string json_file;  // empty: standard output
  std::string store = "store";
};

int score_mutants(const ScoreRequest& flags);  // returns the exit code

}  // namespace ordeal::harness
