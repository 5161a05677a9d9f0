// How a campaign asks its runs for coverage data, and how a run passes that request on to its nodes. Any thread.

#pragma once

#include <cstdlib>
#include <filesystem>
#include <map>
#include <string>

namespace ordeal::harness {

// Set for each run of a campaign. For an instrumented build, the value is NAME=FILE: the variable that the coverage
// runtime reads, and a path within the node's coverage directory. Otherwise it is empty.
inline constexpr const char* coverage_variable = "ORDEAL_COVERAGE";
inline constexpr const char* coverage_directory = "coverage";  // in the run directory, out of reach of disk faults

inline const char* coverage_request() {  // nullptr: none
  return std::getenv(coverage_variable);
}

// `node` is RUN/nodes/NAME. Nodes share no files, since a node that is paused while it locks one would block the
// others.
inline void add_coverage_environment(const std::filesystem::path& node,
                                     std::map<std::string, std::string>& environment) {
  const std::string request = coverage_request() != nullptr ? coverage_request() : "";
  const std::size_t equals = request.find('=');
  if (equals == std::string::npos) return;
  const std::filesystem::path directory = node.parent_path().parent_path() / coverage_directory / node.filename();
  std::filesystem::create_directories(directory);
  environment.emplace(request.substr(0, equals), directory / request.substr(equals + 1));
}

}  // namespace ordeal::harness
