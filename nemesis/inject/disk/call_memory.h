// Reads what the arguments of a system call point to, in a process that waits in that call. Any thread.

#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace ordeal::nemesis {

// For an argument that is an int.
inline int low_word(std::uint64_t argument) {
  return static_cast<int>(static_cast<std::uint32_t>(argument));
}

// False: not all of it could be read.
bool read_memory(pid_t thread, std::uint64_t address, void* into, std::size_t size);
std::optional<std::string> read_text(pid_t thread, std::uint64_t address);  // up to the terminating zero

// "/proc/123/fd/4"
std::string proc_descriptor(pid_t thread, int descriptor);
std::optional<std::string> link_target(const std::string& link);  // nullopt: it is not a symbolic link

}  // namespace ordeal::nemesis
