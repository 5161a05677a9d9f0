#include "nemesis/inject/clock/process_memory.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <stdexcept>

namespace ordeal::nemesis {

ProcessMemory::ProcessMemory(pid_t process)
    : file_(open(fmt::format("/proc/{}/mem", process).c_str(), O_RDWR | O_CLOEXEC)) {
  if (file_.get() >= 0 || errno == ENOENT || errno == ESRCH) return;
  throw std::runtime_error(fmt::format(
      "cannot open /proc/{}/mem: {}; allow tracing of child processes: sudo sysctl -w kernel.yama.ptrace_scope=1",
      process, std::strerror(errno)));
}

bool ProcessMemory::read(std::uint64_t address, std::span<std::byte> into) const {
  return file_.get() >= 0 &&
         pread(file_.get(), into.data(), into.size(), static_cast<off_t>(address)) == static_cast<ssize_t>(into.size());
}

bool ProcessMemory::write(std::uint64_t address, std::span<const std::byte> bytes) const {
  return file_.get() >= 0 && pwrite(file_.get(), bytes.data(), bytes.size(), static_cast<off_t>(address)) ==
                                 static_cast<ssize_t>(bytes.size());
}

}  // namespace ordeal::nemesis
