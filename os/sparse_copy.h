// Copies directory trees whose files may have holes. Any thread.

#pragma once

#include <sys/types.h>

#include <filesystem>
#include <map>
#include <utility>

namespace ordeal::os {

using Inode = std::pair<dev_t, ino_t>;
using Copies = std::map<Inode, std::filesystem::path>;  // by the inode of the original

// Keeps the holes. Skips sockets and devices. A file that is in `copies` already becomes a hard link to its copy, and
// everything else is added there. Throws std::system_error.
void copy_sparse(const std::filesystem::path& from, const std::filesystem::path& to, Copies& copies);

}  // namespace ordeal::os
