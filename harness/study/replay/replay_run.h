// Repeats a run or a bundle, exactly or in real time, and prints how often it fails. Main thread only.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace ordeal::harness {

struct ReplayRequest {
  std::string run;
  std::optional<int> times;
  int jobs = 0;
  std::string binary;  // empty: the program of the recorded run
  bool retarget = false, recorded = false, real_time = false, dry_run = false;
  std::string until = "0s", debug;
  std::vector<std::string> gdb_commands;
  std::string store = "store";
  std::string ordeal_version;
};

int replay_run(const ReplayRequest& flags);  // returns the exit code

}  // namespace ordeal::harness
