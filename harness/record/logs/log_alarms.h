// Searches the output of every node for what a healthy node never writes: the target's `log_alarms`.

#pragma once

#include <cstddef>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace re2 {
class RE2;
}  // namespace re2

namespace ordeal::harness {

inline constexpr std::size_t max_alarms_per_node = 20;

struct LogAlarm {
  std::string node;      // "n1"
  std::string file;      // within the run folder: "nodes/n1/stderr.log"
  std::size_t line = 0;  // from 1
  std::string text;      // unprintable bytes are shown as \x1b, and a long line is cut around the alarm
  // Why the node was allowed to end by itself when it wrote this, provided that it did not crash:
  // "its disk failed a call". Empty: it was not allowed to, so the alarm counts.
  std::string permitted_because{};
  std::string signature{};  // of the line, or of the panic or exception that it begins (crash_signature.h)
  bool operator==(const LogAlarm& other) const {
    return std::tie(node, file, line, text, permitted_because) ==
           std::tie(other.node, other.file, other.line, other.text, other.permitted_because);
  }
};

// Decides whether a line contains an alarm, by the rules of scan_logs(). Any thread.
class AlarmMatcher {
 public:
  AlarmMatcher(const std::vector<std::string>& alarms, const std::vector<std::string>& patterns);

  AlarmMatcher with_texts(const std::vector<std::string>& more) const;

  bool empty() const { return alarms_.empty() && patterns_.empty(); }
  std::size_t overlap() const;  // by how many bytes the pieces of a long line must overlap
  // Where the first alarm begins; npos: there is none. A pattern's ^ does not match if `piece` continues a line.
  std::size_t find(std::string_view piece, bool continues_line) const;
  // A quick test of many lines; false: find() would find nothing in any of them.
  bool may_be_in(std::string_view lines) const;

 private:
  std::vector<std::string> alarms_;
  std::vector<std::shared_ptr<const re2::RE2>> patterns_;
};

// Finds every line of nodes/*/{stdout,stderr}.log that contains one of `alarms` as a plain substring, or matches one of
// `patterns`, regular expressions of RE2. Sorted by node, file and line; for each node only the first `per_node`, not
// counting permitted ones, and then the first of each further signature (crash_signature.h). An alarm within a path
// does not count, since a folder may have any name, unless the alarm itself contains a slash; patterns match anywhere.
// Needs only the run folder, no cluster. Reads in pieces, so a log of many gigabytes, a single huge line or binary junk
// takes time but no memory. In a line of more than 64 KiB, a match of more than 4 KiB may be missed. Throws if a log
// cannot be read.
std::vector<LogAlarm> scan_logs(const std::filesystem::path& run_folder, const std::vector<std::string>& alarms,
                                std::size_t per_node = max_alarms_per_node,
                                const std::vector<std::string>& patterns = {});

// Redacts the log of a node that has stopped. A mask can hide an alarm or look like one. In that case the original
// alarms are stored beside the log, with redacted text, and scan_logs() returns them. Any thread.
void redact_log(const std::filesystem::path& log, const AlarmMatcher& alarms);

}  // namespace ordeal::harness
