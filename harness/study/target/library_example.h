// The example servers for Raft libraries, which `ordeal init --library` copies. Any thread.

#pragma once

#include <filesystem>
#include <string>

namespace ordeal::harness {

// Throws ConfigError, before it writes anything, if `libraries` has no such example or if `to` is in use.
void copy_library_example(const std::filesystem::path& libraries, const std::string& name,
                          const std::filesystem::path& to);

}  // namespace ordeal::harness
