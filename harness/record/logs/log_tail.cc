#include "harness/record/logs/log_tail.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <system_error>

#include "harness/record/logs/log_marks.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

// Calls `visit` with each complete line from the byte `next` on, and with the offset of the line that follows. Updates
// `next` and `begun`, the incomplete last line. Skips the holes of log_limit.h, and cuts lines after about 1 MiB.
void read_new_lines(const std::filesystem::path& file, std::uint64_t& next, std::string& begun, const auto& visit) {
  constexpr std::uint64_t block_bytes = 64 << 10, longest_bytes = 1 << 20;
  std::error_code error;
  const std::uint64_t size = std::filesystem::file_size(file, error);
  if (error || size <= next) return;
  const os::Descriptor input(::open(file.c_str(), O_RDONLY | O_CLOEXEC));
  std::string block(std::min(size - next, block_bytes), '\0');
  while (next < size) {
    const off_t data = ::lseek(input.get(), static_cast<off_t>(next), SEEK_DATA);
    if (data > 0) next = static_cast<std::uint64_t>(data);
    const ssize_t got = ::pread(input.get(), block.data(), block.size(), static_cast<off_t>(next));
    if (got <= 0) return;
    for (std::string_view rest(block.data(), static_cast<std::size_t>(got)); !rest.empty();) {
      const std::size_t newline = rest.find('\n');
      if (begun.size() < longest_bytes) begun += rest.substr(0, newline);
      const std::size_t used = newline == std::string_view::npos ? rest.size() : newline + 1;
      rest.remove_prefix(used);
      next += used;
      if (newline == std::string_view::npos) break;
      visit(std::string_view(begun), next);
      begun.clear();
    }
  }
}

}  // namespace

std::int64_t LogTail::count(const std::vector<std::string>& texts) {
  std::int64_t found = 0;
  read_new_lines(file_, next_, begun_, [&](std::string_view line, std::uint64_t) {
    const auto is_in_line = [&](const std::string& text) { return line.find(text) != std::string_view::npos; };
    if (!line.starts_with(harness_mark) && std::ranges::any_of(texts, is_in_line)) ++found;
  });
  return found;
}

std::uint64_t present_life(const std::filesystem::path& file) {
  const std::string mark = std::string(harness_mark) + std::string(starting_mark);
  std::uint64_t next = 0, begin = 0;
  std::string begun;
  read_new_lines(file, next, begun, [&](std::string_view line, std::uint64_t end) {
    if (line.starts_with(mark)) begin = end;
  });
  return begin;
}

void for_each_log_line(const std::filesystem::path& file, const std::function<void(std::string_view)>& visit) {
  for_each_log_line_with_end(file, [&](std::string_view line, std::uint64_t) { visit(line); });
}

void for_each_log_line_with_end(const std::filesystem::path& file,
                                const std::function<void(std::string_view, std::uint64_t)>& visit) {
  std::uint64_t next = 0;
  std::string begun;
  read_new_lines(file, next, begun, visit);
  if (!begun.empty()) visit(begun, next);
}

}  // namespace ordeal::harness
