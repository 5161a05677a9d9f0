// nodes/n1/starts.jsonl: the command line, environment, configuration files and version of a node, with secrets
// redacted. Errors in writing are ignored, since the verdict does not depend on this file.

#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/record/logs/log_marks.h"
#include "harness/record/results/node_start.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// Reads the configuration files as they are now: those that the target writes or mounts, and those that `command` names
// and that have a typical extension. Adds the credentials that it finds to the secrets of the process. Does not set
// the time. Any thread.
NodeStart describe_start(const Target& target, const NodeVariables& variables, const std::vector<std::string>& command);

// One thread at a time.
class StartLog {
 public:
  explicit StartLog(const std::filesystem::path& node_folder) : file_(node_folder / starts_file) {}

  // Writes the first 20 starts that differ from the previous one.
  void add(NodeStart start, std::chrono::nanoseconds time, bool upgraded);

 private:
  std::filesystem::path file_;
  NodeStart previous_;  // without its time
  int written_ = 0;
};

// Of all nodes, in the order of time. Any thread.
std::vector<NodeStart> load_starts(const std::filesystem::path& run);

}  // namespace ordeal::harness
