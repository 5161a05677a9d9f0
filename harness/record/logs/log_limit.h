// Limits the disk space that the output files of nodes take.
//
// Nodes append to these files directly, and several readers follow them by offset. So output is dropped by punching
// holes, which moves nothing and cannot lose a concurrent write. When the nodes have stopped, each hole is replaced by
// a line that states its size. On a file system without holes nothing is dropped.

#pragma once

#include <condition_variable>
#include <cstdint>
#include <filesystem>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "harness/record/logs/log_alarms.h"

namespace ordeal::harness {

// How many bytes are kept at each end of a file.
inline constexpr std::uint64_t log_end_bytes = std::uint64_t{32} << 20;

// Drops the middle of one growing file. It keeps the lines of the harness, the first 20 alarms after each of these
// lines, and the 64 KiB before each of the first 20 unexpected exits. One thread.
class LogTrimmer {
 public:
  // `alarms` must outlive the trimmer.
  LogTrimmer(std::filesystem::path file, const AlarmMatcher& alarms, std::uint64_t end_bytes = log_end_bytes);

  // Drops at most 1 MiB. Returns false if there was nothing to do, or if the file cannot be changed.
  bool trim_some();

 private:
  bool must_keep(std::string_view line, bool continues_line);
  bool drop_until(int file, std::uint64_t end);

  std::filesystem::path file_;
  const AlarmMatcher& alarms_;
  std::uint64_t end_bytes_;
  std::uint64_t next_;        // the first byte that was not examined
  std::uint64_t kept_until_;  // bytes from here up to next_ may be dropped
  bool within_line_ = true;   // next_ is not known to be the start of a line
  int alarms_left_, exits_left_;
};

// Copies a trimmed file, with a line of the harness in place of each hole. `to` may be the file itself. Returns false,
// and leaves `to` unchanged, if the file is too small to have been trimmed or if the copy fails. Any thread.
bool copy_trimmed_log(const std::filesystem::path& file, const std::filesystem::path& to,
                      std::uint64_t end_bytes = log_end_bytes);

// Replaces the holes in the output files of a node that has stopped, and redacts secrets. Any thread.
void compact_logs(const std::filesystem::path& node_folder, const AlarmMatcher& alarms);

// Trims the output files of nodes on a thread of its own, five times a second. It keeps the first line of a
// sanitizer's report like an alarm.
class LogLimiter {
 public:
  LogLimiter(std::vector<std::filesystem::path> node_folders, AlarmMatcher alarms);
  ~LogLimiter() { finish(); }

  // Call it when the nodes have stopped. Trims the rest, and compacts the files. Any thread; later calls do nothing.
  void finish();

 private:
  void run();

  const std::vector<std::filesystem::path> folders_;
  const AlarmMatcher alarms_;
  std::mutex mutex_;
  std::condition_variable wake_;
  bool finishing_ = false;  // guarded by mutex_
  std::thread thread_;
};

}  // namespace ordeal::harness
