// Finds the reports of Go's race detector, TSan, ASan, MSan and UBSan in the nodes' logs. Any thread.

#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace ordeal::harness {

struct SanitizerReport {
  std::string node, place;  // "nodes/n1/stderr.log:7"
  std::string kind;         // "data race"
  std::vector<std::string>
      sites{};  // the program's innermost function in each access, sorted; for UBSan, file and line
  std::vector<std::string> lines{};  // its beginning, printable
  bool ended_node = false;

  std::string name() const;  // "data race in main.apply and main.snapshot"; equal for all reports of one bug
};

// The first report of each name, at most 100. Leak reports do not count, because servers rarely free all at exit.
std::vector<SanitizerReport> read_sanitizer_reports(const std::filesystem::path& run);

// The first line of each report contains one of these texts.
std::vector<std::string> sanitizer_headers();

// Overrides each `log_path` in the options that a node gets or inherits.
void send_sanitizer_reports_to_log(std::map<std::string, std::string>& environment);

}  // namespace ordeal::harness
