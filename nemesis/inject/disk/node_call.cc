#include "nemesis/inject/disk/node_call.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/aio_abi.h>
#include <linux/falloc.h>
#include <linux/fs.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <climits>
#include <string>
#include <vector>

#include "nemesis/inject/disk/call_memory.h"

namespace ordeal::nemesis {
namespace {

constexpr std::uint64_t most_submissions = 65536;  // more than any queue has

struct FileState {
  std::uint64_t position = 0;
  unsigned flags = 0;
};

// "pos:\t0\nflags:\t0100002\n..."
std::optional<FileState> file_state(pid_t thread, int descriptor) {
  std::array<char, 256> text{};
  const ssize_t got = os::open_file(fmt::format("/proc/{}/fdinfo/{}", thread, descriptor)).read_some(text);
  const std::string_view all(text.data(), got < 0 ? 0 : static_cast<std::size_t>(got));
  const auto number = [&]<typename T>(std::string_view name, int base, T& value) {
    const std::size_t at = all.find(name);
    if (at == std::string_view::npos) return false;
    const std::size_t begin = std::min(all.find_first_of("0123456789", at + name.size()), all.size());
    return std::from_chars(all.data() + begin, all.data() + all.size(), value, base).ec == std::errc{};
  };
  FileState state;
  if (!number("pos:", 10, state.position) || !number("flags:", 8, state.flags)) return std::nullopt;
  return state;
}

constexpr std::uint64_t longest_write = 0x7ffff000;  // the kernel's limit for a single call

Extent extent_by_flags(const FileState& state, int flags_of_write) {
  const auto flags = static_cast<unsigned>(flags_of_write);
  constexpr unsigned not_at_end = 0x20;  // RWF_NOAPPEND, which older headers lack
  Extent extent{.offset = state.position};
  extent.at_end = ((state.flags & O_APPEND) != 0 && (flags & not_at_end) == 0) || (flags & RWF_APPEND) != 0;
  if ((state.flags & O_DSYNC) != 0 || (flags & RWF_DSYNC) != 0) extent.durable = UndoLog::Sync::data;
  if ((state.flags & O_SYNC) == O_SYNC || (flags & RWF_SYNC) != 0) extent.durable = UndoLog::Sync::all;
  return extent;
}

// Limited to what the file really has, since callers ask for "all" by any large number.
std::uint64_t left_of(pid_t thread, int source, std::uint64_t asked) {
  struct stat status{};
  if (stat(proc_descriptor(thread, source).c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return asked;
  return std::min(asked, static_cast<std::uint64_t>(status.st_size));
}

std::uint64_t total_length(pid_t thread, std::uint64_t address, std::uint64_t count) {
  std::vector<iovec> pieces(std::min<std::uint64_t>(count, IOV_MAX));
  if (pieces.empty() || !read_memory(thread, address, pieces.data(), pieces.size() * sizeof(iovec))) return 0;
  std::uint64_t length = 0;
  for (const iovec& piece : pieces) length += piece.iov_len;
  return length;
}

}  // namespace

const WatchedCall* rule_of(const seccomp_data& call) {
  const auto fits = [&](const Condition& condition) {
    const auto argument = static_cast<unsigned>(low_word(call.args[condition.argument]));
    return condition.bits == 0 || (condition.is_equal ? argument == condition.bits : (argument & condition.bits) != 0);
  };
  const auto* found = std::find_if(watched_calls.begin(), watched_calls.end(), [&](const WatchedCall& watched) {
    return watched.number == call.nr && fits(watched.first) && fits(watched.second);
  });
  return call.arch != native || found == watched_calls.end() ? nullptr : found;
}

CallKind kind_of(const seccomp_data& call) {
  const WatchedCall* rule = rule_of(call);
  return rule == nullptr ? CallKind::foreign : rule->kind;
}

int descriptor_of(const seccomp_data& call) {
  using enum CallKind;
  if (const CallKind kind = kind_of(call); kind == open || kind == create || kind == remove || kind == rename)
    return -1;
  switch (call.nr) {
    case __NR_truncate:
    case __NR_sync:
    case __NR_msync:
      return -1;
    case __NR_splice:
    case __NR_copy_file_range:
      return low_word(call.args[2]);
    case __NR_mmap:
      return low_word(call.args[4]);
    default:
      return low_word(call.args[0]);
  }
}

pid_t process_of(pid_t thread) {
  constexpr std::string_view field = "\nTgid:\t";
  const std::string status = os::open_file(fmt::format("/proc/{}/status", thread)).read_rest();
  pid_t process = 0;
  if (const std::size_t at = status.find(field); at != std::string::npos)
    std::from_chars(status.data() + at + field.size(), status.data() + status.size(), process);
  return process;
}

bool bypasses_cache(pid_t thread, int descriptor) {
  return (file_state(thread, descriptor).value_or(FileState{}).flags & O_DIRECT) != 0;
}

std::optional<Extent> extent_of(pid_t thread, const seccomp_data& call) {
  const std::optional<FileState> state = file_state(thread, descriptor_of(call));
  if (!state) return std::nullopt;
  Extent extent = extent_by_flags(*state, call.nr == __NR_pwritev2 ? low_word(call.args[5]) : 0);
  switch (call.nr) {
    case __NR_write:
      extent.length = call.args[2];
      break;
    case __NR_pwrite64:
      extent.length = call.args[2];
      extent.offset = call.args[3];
      break;
    case __NR_sendfile:
      extent.length = left_of(thread, low_word(call.args[1]), call.args[3]);
      break;
    case __NR_splice:
    case __NR_copy_file_range:
      extent.length = left_of(thread, low_word(call.args[0]), call.args[4]);
      if (call.args[3] != 0 && !read_memory(thread, call.args[3], &extent.offset, sizeof extent.offset))
        return std::nullopt;
      break;
    default:
      extent.length = total_length(thread, call.args[1], call.args[2]);
      if (call.nr != __NR_writev && !(call.nr == __NR_pwritev2 && call.args[3] == ~std::uint64_t{0}))
        extent.offset = call.args[3];
  }
  extent.length = std::min(extent.length, longest_write);
  return extent;
}

Resize resize_of(const seccomp_data& call, std::uint64_t size_now) {
  if (call.nr != __NR_fallocate) {
    const std::uint64_t size = call.args[1];
    return {.kind = size == size_now ? Resize::Kind::none : Resize::Kind::rest,
            .from = std::min(size, size_now),
            .size = size};
  }
  const auto mode = static_cast<unsigned>(low_word(call.args[1]));
  const std::uint64_t from = call.args[2], length = call.args[3];
  const bool keeps_size = (mode & FALLOC_FL_KEEP_SIZE) != 0;
  const std::uint64_t size = keeps_size ? size_now : std::max(size_now, from + length);
  constexpr unsigned takes_room = FALLOC_FL_KEEP_SIZE | FALLOC_FL_UNSHARE_RANGE;
  constexpr unsigned moves_bytes = FALLOC_FL_COLLAPSE_RANGE | FALLOC_FL_INSERT_RANGE;
  if ((mode & moves_bytes) != 0) return {.kind = Resize::Kind::rest, .from = from, .length = length, .size = size};
  if ((mode & ~takes_room) != 0)
    return {.kind = Resize::Kind::zeros,
            .from = from,
            .length = std::min(length, size - std::min(size, from)),
            .size = size};
  return {
      .kind = size > size_now ? Resize::Kind::rest : Resize::Kind::none, .from = size_now, .length = 0, .size = size};
}

// Linux AIO executes the submissions of one call in parallel, but starts them in order. A buffered write is over before
// a sync after it in the same call has begun, so it counts as durable.
std::vector<Submission> submissions_of(pid_t thread, const seccomp_data& call) {
  std::vector<std::uint64_t> addresses(std::min<std::uint64_t>(call.args[1], most_submissions));
  std::vector<Submission> found;
  if (addresses.empty() ||
      !read_memory(thread, call.args[2], addresses.data(), addresses.size() * sizeof(addresses.front())))
    return found;
  for (const std::uint64_t address : addresses) {
    iocb control{};
    if (!read_memory(thread, address, &control, sizeof control)) break;  // the kernel stops there as well
    const auto descriptor = static_cast<int>(control.aio_fildes);
    const unsigned operation = control.aio_lio_opcode;
    if (operation == IOCB_CMD_FSYNC || operation == IOCB_CMD_FDSYNC) {
      for (Submission& earlier : found)
        if (earlier.descriptor == descriptor && earlier.write && !earlier.write->durable)
          earlier.write->durable = UndoLog::Sync::data;
      found.push_back(
          {.descriptor = descriptor, .sync = operation == IOCB_CMD_FSYNC ? UndoLog::Sync::all : UndoLog::Sync::data});
    } else if (operation == IOCB_CMD_PWRITE || operation == IOCB_CMD_PWRITEV) {
      const std::optional<FileState> state = file_state(thread, descriptor);
      if (!state) continue;
      Extent extent = extent_by_flags(*state, static_cast<int>(control.aio_rw_flags));
      extent.offset = static_cast<std::uint64_t>(control.aio_offset);
      const std::uint64_t length =
          operation == IOCB_CMD_PWRITE ? control.aio_nbytes : total_length(thread, control.aio_buf, control.aio_nbytes);
      extent.length = std::min(length, longest_write);
      found.push_back({.descriptor = descriptor, .write = extent});
    }
  }
  return found;
}

}  // namespace ordeal::nemesis
