#include "harness/run/images/image_store.h"

#include <system_error>

#include "os/sparse_copy.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

void require_io(bool has_succeeded, const fs::path& path) {
  if (!has_succeeded) throw std::system_error(errno, std::generic_category(), "crash image of " + path.string());
}

}  // namespace

const DirectoryImage& ImageStore::add(const fs::path& directory) {
  DirectoryImage image;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(directory)) {
    if (entry.is_symlink() || !entry.is_other()) image[entry.path().lexically_relative(directory)] = read_entry(entry);
  }
  return *images_.insert(std::move(image)).first;
}

ImageEntry ImageStore::read_entry(const fs::path& path) {
  const fs::file_status status = symlink_status(path);
  ImageEntry entry{.type = status.type(), .permissions = status.permissions()};
  if (is_symlink(status)) entry.link = read_symlink(path);
  if (is_symlink(status) || is_directory(status)) return entry;
  const os::Descriptor file = os::open_file(path);
  require_io(file.is_open(), path);
  entry.size = file.size();
  os::for_each_data_block(file, 0, [&](std::uint64_t offset, std::string block) {
    const auto [stored, is_new] = blocks_.insert(std::move(block));
    if (is_new) bytes_ += stored->size();
    entry.blocks[offset] = &*stored;
  });
  return entry;
}

std::uint64_t data_bytes(const DirectoryImage& image) {
  std::uint64_t blocks = 0;
  for (const auto& [name, entry] : image) blocks += entry.blocks.size();
  return blocks * os::data_block_bytes;
}

void restore_image(const DirectoryImage& image, const fs::path& directory) {
  remove_all(directory);
  create_directories(directory);
  for (const auto& [name, entry] : image) {  // a directory sorts before its contents
    const fs::path path = directory / name;
    if (entry.type == fs::file_type::symlink) {
      create_symlink(entry.link, path);
    } else if (entry.type == fs::file_type::directory) {
      create_directory(path);
      permissions(path, entry.permissions | fs::perms::owner_all);
    } else {
      const os::Descriptor file(
          ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, static_cast<mode_t>(entry.permissions)));
      require_io(file.is_open() && ::ftruncate(file.get(), static_cast<off_t>(entry.size)) == 0, path);
      for (const auto& [offset, block] : entry.blocks) require_io(file.write_at(offset, *block), path);
    }
  }
}

}  // namespace ordeal::harness
