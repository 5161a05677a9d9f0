#include "os/sparse_copy.h"

#include <sys/stat.h>

namespace ordeal::os {

// Preallocated space counts as data once it is in the page cache, and reading it there makes the kernel read further.
void for_each_data_block(const Descriptor& file, std::uint64_t from,
                         const std::function<void(std::uint64_t, std::string)>& visit) {
  static const std::string zeros(data_block_bytes, '\0');
  ::posix_fadvise(file.get(), 0, 0, POSIX_FADV_RANDOM);
  bool has_met_zeros = false;
  for (auto data = static_cast<off_t>(from); (data = ::lseek(file.get(), data, SEEK_DATA)) >= 0;) {
    const std::uint64_t offset = static_cast<std::uint64_t>(data) / data_block_bytes * data_block_bytes;
    data = static_cast<off_t>(offset + data_block_bytes);
    std::string block = file.read_at(offset, data_block_bytes);
    if (!zeros.starts_with(block)) {
      visit(offset, std::move(block));
    } else if (!std::exchange(has_met_zeros, true)) {
      ::posix_fadvise(file.get(), data, 0, POSIX_FADV_DONTNEED);
    }
  }
}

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
  for_each_data_block(source, 0,
                      [&](std::uint64_t offset, const std::string& block) { require(copy.write_at(offset, block)); });
}

}  // namespace ordeal::os
