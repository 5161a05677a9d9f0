// Copies directory trees whose files may have holes. Any thread.

#pragma once

#include <filesystem>

namespace ordeal::os {

// Keeps the holes. Skips sockets and devices. Throws std::system_error.
void copy_sparse(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace ordeal::os
