// A node's two output files, nodes/n1/stdout.log and stderr.log.

#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <filesystem>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cluster/nodes/output_pipes.h"
#include "harness/record/logs/log_marks.h"
#include "os/descriptor.h"

namespace ordeal::harness {

// Any thread, but only one at a time may call open_for_start().
class NodeLog {
 public:
  explicit NodeLog(std::filesystem::path folder) : folder_(std::move(folder)) {}

  // Opens standard output and error for appending by a node that is about to start. Writes `mark` into both files;
  // last_lines() begins after it. Throws ClusterError.
  std::array<os::Descriptor, 2> open_for_start(std::string_view mark);

  void flush() const;  // returns when the files hold what the node has written so far

  // Writes a line of the harness into both files. Errors are ignored, since a full disk must not end the run.
  void mark(std::string_view text) const;

  // The last lines that the node wrote since its last start, in printable form: of standard error, preceded by those of
  // standard output if there are too few. If an earlier line says why the node ended, the lines from there on: below a
  // panic follow hundreds of lines of stacks.
  std::vector<std::string> last_lines(std::size_t at_most = 20) const;

  using Position = std::array<std::uint64_t, 2>;
  Position end() const;
  // Like last_lines(), but for each file, because the order between the two is unknown. Deep stacks are cut short.
  std::array<std::vector<std::string>, 2> lines_after(const Position& position, std::size_t at_most) const;

 private:
  std::filesystem::path folder_;
  std::array<std::atomic<std::uint64_t>, 2> begin_{};  // for each file: where the present life begins
  mutable std::mutex mutex_;
  mutable std::optional<OutputPipes> pipes_;  // of the present life; guarded by mutex_
};

}  // namespace ordeal::harness
