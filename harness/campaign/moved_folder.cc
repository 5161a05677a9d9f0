#include "harness/campaign/moved_folder.h"

#include <system_error>

#include "harness/run/directory/sparse_file.h"

namespace ordeal::harness {

namespace fs = std::filesystem;

void copy_folder(const fs::path& from, const fs::path& to) {
  fs::create_directories(to);
  for (const fs::directory_entry& entry : fs::directory_iterator(from)) {
    const fs::path copy = to / entry.path().filename();
    if (entry.is_symlink()) {
      fs::copy_symlink(entry.path(), copy);
    } else if (entry.is_directory()) {
      copy_folder(entry.path(), copy);
    } else if (entry.is_regular_file()) {
      fs::copy_file(entry.path(), copy);
      make_sparse(copy);  // as it may have been before
    }
  }
}

void move_folder(const fs::path& from, const fs::path& to) {
  std::error_code error;
  fs::rename(from, to, error);
  if (!error) return;
  if (error != std::errc::cross_device_link) throw fs::filesystem_error("cannot move", from, to, error);
  copy_folder(from, to);
  fs::remove_all(from);
}

}  // namespace ordeal::harness
