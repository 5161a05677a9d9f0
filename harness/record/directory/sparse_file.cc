#include "harness/record/directory/sparse_file.h"

#include "os/descriptor.h"

namespace ordeal::harness {

void make_sparse(const std::filesystem::path& file) {
  constexpr std::size_t piece_bytes = 64 << 10;  // the shortest run of zeros that becomes a hole
  const os::Descriptor descriptor = os::open_file(file, O_RDWR | O_NOFOLLOW);
  std::string piece;
  for (std::uint64_t at = 0; !(piece = descriptor.read_at(at, piece_bytes)).empty(); at += piece.size()) {
    if (piece.find_first_not_of('\0') != std::string::npos) continue;
    if (fallocate(descriptor.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, static_cast<off_t>(at),
                  std::ssize(piece)) != 0)
      break;
  }
}

}  // namespace ordeal::harness
