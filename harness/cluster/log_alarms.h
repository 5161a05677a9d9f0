// Searches the output of every node for what a healthy node never writes: the target's `log_alarms`.

#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

namespace ordeal::harness {

struct LogAlarm {
  std::string node;      // "n1"
  std::string file;      // within the run folder: "nodes/n1/stderr.log"
  std::size_t line = 0;  // from 1
  std::string text;      // unprintable bytes are shown as \x1b, and a long line is cut around the alarm
  // Why the node was allowed to end by itself when it wrote this, provided that it did not crash:
  // "its disk failed a call". Empty: it was not allowed to, so the alarm counts.
  std::string permitted_because{};
  bool operator==(const LogAlarm&) const = default;
};

// Finds every line of nodes/*/{stdout,stderr}.log that contains one of `alarms` as a plain substring, or matches one of
// `patterns`, regular expressions of RE2. Sorted by node, file and line; for each node only the first `per_node`, not
// counting permitted ones. An alarm within a path does not count, since a folder may have any name, unless the
// alarm itself contains a slash; patterns match anywhere. Needs only the run folder, no cluster. Reads in pieces, so a
// log of many gigabytes, a single huge line or binary junk takes time but no memory. In a line of more than 64 KiB, a
// match of more than 4 KiB may be missed. Throws if a log cannot be read.
std::vector<LogAlarm> scan_logs(const std::filesystem::path& run_folder, const std::vector<std::string>& alarms,
                                std::size_t per_node = 20, const std::vector<std::string>& patterns = {});

}  // namespace ordeal::harness
