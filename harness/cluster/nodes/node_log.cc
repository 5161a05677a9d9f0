#include "harness/cluster/nodes/node_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "harness/cluster/nodes/cluster_error.h"
#include "harness/record/events/reason_for_end.h"
#include "harness/record/logs/raft_line.h"
#include "harness/record/redaction/printable.h"
#include "harness/record/redaction/secrets.h"
#include "simulator/guest/guest.h"

namespace ordeal::harness {

namespace {

constexpr std::array<const char*, 2> log_files = {standard_output, standard_error};

// Writes a separate line, even after one that the node left unfinished. One write, since the node may write as well.
os::Descriptor append_mark(const std::filesystem::path& path, std::string_view text) {
  os::Descriptor file = os::open_file(path, O_RDWR | O_CREAT | O_APPEND);
  if (!file.is_open()) return file;
  const std::uint64_t size = file.size();
  file.write_all(fmt::format("{}{}{}\n", size == 0 || file.read_at(size - 1, 1) == "\n" ? "" : "\n", harness_mark,
                             redacted(text)));
  return file;
}

// The stacks of a hundred goroutines fit into the default of `farthest`, which is in bytes.
std::vector<std::string> tail(const std::filesystem::path& path, std::uint64_t begin, std::size_t at_most,
                              std::uint64_t farthest = 64 << 10, bool keeps_stacks = true) {
  if (at_most == 0) return {};
  const os::Descriptor file = os::open_file(path);
  const std::uint64_t from = std::max(begin + farthest, file.size()) - farthest;
  const std::string bytes = file.read_at(from, std::max(file.size(), from) - from);
  std::vector<std::string> lines;
  std::string_view rest = bytes;
  // Leaves out the rest of a line that began before `from`.
  if (from > begin && rest.find('\n') < rest.size()) rest.remove_prefix(rest.find('\n') + 1);
  constexpr int max_frames = 60;  // in a row; a deep stack would push its own message out of the last lines
  for (int frames = 0; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    frames = line.starts_with('\t') || line.starts_with("  ") ? frames + 1 : 0;
    if ((keeps_stacks || frames <= max_frames) && !line.starts_with(harness_mark) && !is_raft_event(line))
      lines.push_back(printable(line));
  }
  if (lines.size() <= at_most) return lines;
  const std::size_t last = lines.size() - at_most;
  auto first = lines.begin() + static_cast<std::ptrdiff_t>(std::min(last, line_that_says_why(lines).value_or(last)));
  // Go prints a second panic indented, below the first.
  if (first != lines.begin() && first->find("panic: ") != std::string::npos && first[-1].starts_with("panic: "))
    --first;
  return {first, first + static_cast<std::ptrdiff_t>(at_most)};
}

}  // namespace

std::array<os::Descriptor, 2> NodeLog::open_for_start(std::string_view mark) {
  const std::lock_guard lock(mutex_);
  pipes_.reset();
  std::array<os::Descriptor, 2> files;
  for (std::size_t i = 0; i < log_files.size(); ++i) {
    const std::filesystem::path path = folder_ / log_files[i];
    files[i] = append_mark(path, mark);
    if (!files[i].is_open())
      throw ClusterError(fmt::format("{}: cannot be opened: {}", path.native(), std::strerror(errno)));
    begin_[i] = files[i].size();
  }
  if (simulator::guest::is_active) return files;  // the simulator protects them, without a thread switch for each line
  return pipes_.emplace(std::move(files)).take_write_ends();
}

void NodeLog::flush() const {
  const std::lock_guard lock(mutex_);
  if (pipes_) pipes_->flush();
}

void NodeLog::mark(std::string_view text) const {
  flush();
  for (const char* name : log_files) append_mark(folder_ / name, text);
}

NodeLog::Position NodeLog::end() const {
  flush();
  return {os::open_file(folder_ / log_files[0]).size(), os::open_file(folder_ / log_files[1]).size()};
}

std::array<std::vector<std::string>, 2> NodeLog::lines_after(const Position& position, std::size_t at_most) const {
  flush();
  const auto of = [&](std::size_t i) {
    return tail(folder_ / log_files[i], std::max(begin_[i].load(), position[i]), at_most, /*farthest=*/64 << 20,
                /*keeps_stacks=*/false);
  };
  return {of(0), of(1)};
}

std::vector<std::string> NodeLog::last_lines(std::size_t at_most) const {
  flush();
  const std::vector<std::string> error = tail(folder_ / standard_error, begin_[1], at_most);
  std::vector<std::string> lines = tail(folder_ / standard_output, begin_[0], at_most - error.size());
  lines.insert(lines.end(), error.begin(), error.end());
  return lines;
}

}  // namespace ordeal::harness
