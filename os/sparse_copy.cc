#include "os/sparse_copy.h"

#include <sys/stat.h>

#include "os/descriptor.h"

namespace ordeal::os {

void copy_sparse(const std::filesystem::path& from, const std::filesystem::path& to, Copies& copies) {
  struct stat original{};
  if (::lstat(from.c_str(), &original) != 0) return;  // it has just been removed
  const std::filesystem::file_status status = symlink_status(from);
  const auto [first, is_new] = copies.try_emplace({original.st_dev, original.st_ino}, to);
  if (!is_new && is_regular_file(status)) return create_hard_link(first->second, to);
  if (is_symlink(status)) copy_symlink(from, to);
  if (is_directory(status)) {
    create_directory(to, from);
    for (const std::filesystem::path& entry : std::filesystem::directory_iterator(from))
      copy_sparse(entry, to / entry.filename(), copies);
  }
  if (!is_regular_file(status)) return;
  const auto require = [&](bool succeeded) {
    if (!succeeded) throw std::system_error(errno, std::generic_category(), "cannot write " + to.string());
  };
  const Descriptor source = open_file(from);
  const Descriptor copy(
      ::open(to.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, static_cast<mode_t>(status.permissions()) & 0777));
  require(source.is_open() && copy.is_open() && ::ftruncate(copy.get(), static_cast<off_t>(source.size())) == 0);
  for (off_t at = 0; (at = ::lseek(source.get(), at, SEEK_DATA)) >= 0;) {
    const std::string piece = source.read_at(static_cast<std::uint64_t>(at), 64 << 10);
    require(!piece.empty() && copy.write_at(static_cast<std::uint64_t>(at), piece));
    at += std::ssize(piece);
  }
}

}  // namespace ordeal::os
