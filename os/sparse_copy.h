// Reads files, and copies directory trees, without spending time on holes and preallocated space. Any thread.

#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "os/descriptor.h"

namespace ordeal::os {

inline constexpr std::uint64_t data_block_bytes = 16 << 10;

// Visits each aligned block that is not all zeros, beginning with that of `from`. The last one may be shorter.
void for_each_data_block(const Descriptor& file, std::uint64_t from,
                         const std::function<void(std::uint64_t offset, std::string bytes)>& visit);

using Inode = std::pair<dev_t, ino_t>;
using Copies = std::map<Inode, std::filesystem::path>;  // by the inode of the original

// Keeps the holes. Skips sockets and devices. A file that is in `copies` already becomes a hard link to its copy, and
// everything else is added there. Throws std::system_error.
void copy_sparse(const std::filesystem::path& from, const std::filesystem::path& to, Copies& copies);

}  // namespace ordeal::os
