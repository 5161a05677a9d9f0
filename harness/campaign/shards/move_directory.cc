#include "harness/campaign/shards/move_directory.h"

#include <system_error>

#include "harness/record/directory/sparse_file.h"

namespace ordeal::harness {

namespace fs = std::filesystem;

void copy_directory(const fs::path& from, const fs::path& to) {
  if (fs::is_symlink(from)) {
    fs::copy_symlink(from, to);
  } else if (fs::is_directory(from)) {
    fs::create_directories(to);
    for (const fs::directory_entry& entry : fs::directory_iterator(from))
      copy_directory(entry, to / entry.path().filename());
  } else if (fs::is_regular_file(from)) {
    fs::copy_file(from, to);
    make_sparse(to);  // as it may have been before
  }
}

void move_directory(const fs::path& from, const fs::path& to) {
  std::error_code error;
  fs::rename(from, to, error);
  if (!error) return;
  if (error != std::errc::cross_device_link) throw fs::filesystem_error("cannot move", from, to, error);
  copy_directory(from, to);
  fs::remove_all(from);
}

}  // namespace ordeal::harness
