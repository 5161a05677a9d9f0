#include "nemesis/inject/disk/file_bytes.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

namespace ordeal::nemesis {

std::uint64_t size_of_descriptor(int descriptor) {
  struct stat status {};
  return fstat(descriptor, &status) == 0 ? static_cast<std::uint64_t>(status.st_size) : 0;
}

std::string read_bytes(int descriptor, std::uint64_t offset, std::uint64_t length) {
  std::string bytes(length, '\0');
  std::size_t done = 0;
  while (done < bytes.size()) {
    const ssize_t got = pread(descriptor, bytes.data() + done, bytes.size() - done, static_cast<off_t>(offset + done));
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) break;
    done += static_cast<std::size_t>(got);
  }
  bytes.resize(done);
  return bytes;
}

bool write_bytes(int descriptor, std::string_view bytes, std::uint64_t offset) {
  while (!bytes.empty()) {
    const ssize_t put = pwrite(descriptor, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (put < 0 && errno == EINTR) continue;
    if (put <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(put));
    offset += static_cast<std::uint64_t>(put);
  }
  return true;
}

bool write_zeros(int descriptor, std::uint64_t from, std::uint64_t to) {
  static const std::string zeros(std::size_t{1} << 16, '\0');
  while (from < to) {
    const std::string_view piece = std::string_view(zeros).substr(0, to - from);
    if (!write_bytes(descriptor, piece, from)) return false;
    from += piece.size();
  }
  return true;
}

}  // namespace ordeal::nemesis
