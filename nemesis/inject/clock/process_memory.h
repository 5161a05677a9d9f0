// Reads and writes the memory of another process through /proc/PID/mem. One thread at a time.

#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <span>

#include "os/descriptor.h"

namespace ordeal::nemesis {

class ProcessMemory {
 public:
  // If the process has ended, all reads and writes fail. Throws std::runtime_error if the machine refuses access.
  explicit ProcessMemory(pid_t process);

  // Transfers all of it, or returns false: it is not mapped, or the process has ended.
  bool read(std::uint64_t address, std::span<std::byte> into) const;
  bool write(std::uint64_t address, std::span<const std::byte> bytes) const;

 private:
  os::Descriptor file_;
};

}  // namespace ordeal::nemesis
