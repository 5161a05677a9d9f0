#include "harness/record/directory/sparse_file.h"

#include <cerrno>

#include "os/descriptor.h"

namespace ordeal::harness {

void make_sparse(const std::filesystem::path& file) {
  constexpr off_t piece_bytes = 64 << 10;  // the shortest run of zeros that becomes a hole
  const os::Descriptor descriptor = os::open_file(file, O_RDWR | O_NOFOLLOW);
  ::posix_fadvise(descriptor.get(), 0, 0, POSIX_FADV_RANDOM);  // readahead would turn preallocated space into data
  const auto size = static_cast<off_t>(descriptor.size());
  for (off_t at = 0, end = 0; at < size; at = end) {
    // Preallocated space is reported as a hole but occupies the disk, so the reported holes are punched too.
    const off_t data = ::lseek(descriptor.get(), at, SEEK_DATA);
    end = data >= 0 ? data - data % piece_bytes : errno == ENXIO ? size : at;
    if (end <= at) {
      const std::string piece = descriptor.read_at(static_cast<std::uint64_t>(at), piece_bytes);
      end = at + std::ssize(piece);
      if (piece.find_first_not_of('\0') != std::string::npos) continue;
    }
    if (end == at || fallocate(descriptor.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at, end - at) != 0) break;
  }
}

}  // namespace ordeal::harness
