#include "harness/run/directory/sparse_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <string_view>
#include <vector>

namespace ordeal::harness {
namespace {

constexpr std::size_t piece_bytes = 64 << 10;  // the shortest run of zeros that becomes a hole

bool is_zero(std::string_view bytes) {
  return std::ranges::all_of(bytes, [](char byte) { return byte == 0; });
}

}  // namespace

void make_sparse(const std::filesystem::path& file) {
  const int descriptor = open(file.c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW);
  if (descriptor < 0) return;
  std::vector<char> piece(piece_bytes);
  off_t at = 0;
  for (ssize_t length = 0; (length = pread(descriptor, piece.data(), piece.size(), at)) > 0; at += length) {
    if (!is_zero({piece.data(), static_cast<std::size_t>(length)})) continue;
    if (fallocate(descriptor, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at, length) != 0) break;
  }
  close(descriptor);
}

}  // namespace ordeal::harness
