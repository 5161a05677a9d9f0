// Follows what a node writes to one of its output files. One thread.

#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::harness {

class LogTail {
 public:
  // Starts at the byte `begin`. The file need not exist yet.
  explicit LogTail(std::filesystem::path file, std::uint64_t begin = 0) : file_(std::move(file)), next_(begin) {}

  // How many lines that were not searched before contain one of `texts`. Ignores lines of the harness and a line that
  // is not complete yet.
  std::int64_t count(const std::vector<std::string>& texts);
  bool wrote(const std::vector<std::string>& texts) { return count(texts) > 0; }

 private:
  std::filesystem::path file_;
  std::uint64_t next_;
  std::string begun_;  // a line that is not complete yet
};

// Where the node's present life begins in the file: after the harness' line about its start.
std::uint64_t present_life(const std::filesystem::path& file);

// Visits all lines, including an incomplete last one. Cuts lines after about 1 MiB.
void for_each_log_line(const std::filesystem::path& file, const std::function<void(std::string_view)>& visit);
// Also passes the offset at which each line ends.
void for_each_log_line_with_end(const std::filesystem::path& file,
                                const std::function<void(std::string_view, std::uint64_t)>& visit);

}  // namespace ordeal::harness
