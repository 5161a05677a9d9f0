#include "nemesis/inject/disk/call_memory.h"

#include <fmt/format.h>
#include <sys/uio.h>

#include <unistd.h>
#include <algorithm>
#include <climits>

namespace ordeal::nemesis {

bool read_memory(pid_t thread, std::uint64_t address, void* into, std::size_t size) {
  const iovec here{.iov_base = into, .iov_len = size};
  const iovec there{.iov_base = reinterpret_cast<void*>(address), .iov_len = size};
  return process_vm_readv(thread, &here, 1, &there, 1, 0) == static_cast<ssize_t>(size);
}

// Reads piece by piece, never beyond the end of a page, since the next page may not be mapped.
std::optional<std::string> read_text(pid_t thread, std::uint64_t address) {
  constexpr std::uint64_t page = 4096, usual_length = 256;
  std::string text;
  while (text.size() < PATH_MAX) {
    std::string piece(std::min(page - address % page, usual_length), '\0');
    if (!read_memory(thread, address, piece.data(), piece.size())) return std::nullopt;
    const std::size_t end = piece.find('\0');
    text += piece.substr(0, end);
    if (end != std::string::npos) return text;
    address += piece.size();
  }
  return std::nullopt;
}

std::string proc_descriptor(pid_t thread, int descriptor) {
  return fmt::format("/proc/{}/fd/{}", thread, descriptor);
}

std::optional<std::string> link_target(const std::string& link) {
  char target[PATH_MAX];
  const ssize_t size = readlink(link.c_str(), target, sizeof target);
  return size < 0 ? std::nullopt : std::optional(std::string(target, target + size));
}

}  // namespace ordeal::nemesis
