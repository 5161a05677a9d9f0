#include "os/descriptor.h"

#include <poll.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>

namespace ordeal::os {
namespace {

// Repeats `call` with the number of bytes transferred so far, until it fails or has transferred `size` bytes.
std::size_t transfer(std::size_t size, const auto& call) {
  std::size_t done = 0;
  while (done < size) {
    const ssize_t more = TEMP_FAILURE_RETRY(call(done));
    if (more <= 0) break;
    done += static_cast<std::size_t>(more);
  }
  return done;
}

}  // namespace

ssize_t Descriptor::read_some(std::span<char> into) const {
  return TEMP_FAILURE_RETRY(::read(number_, into.data(), into.size()));
}

bool Descriptor::write_all(std::string_view bytes) const {
  const auto write = [&](std::size_t done) { return ::write(number_, &bytes[done], bytes.size() - done); };
  return transfer(bytes.size(), write) == bytes.size();
}

bool Descriptor::write_at(std::uint64_t offset, std::string_view bytes) const {
  const auto write = [&](std::size_t done) {
    return ::pwrite(number_, &bytes[done], bytes.size() - done, static_cast<off_t>(offset + done));
  };
  return transfer(bytes.size(), write) == bytes.size();
}

std::string Descriptor::read_at(std::uint64_t offset, std::uint64_t length) const {
  std::string bytes(length, '\0');
  bytes.resize(transfer(length, [&](std::size_t done) {
    return ::pread(number_, &bytes[done], length - done, static_cast<off_t>(offset + done));
  }));
  return bytes;
}

std::string Descriptor::read_rest() const {
  std::string bytes;
  std::array<char, 16384> block;
  for (ssize_t size = 0; (size = read_some(block)) > 0;) bytes.append(block.data(), static_cast<std::size_t>(size));
  return bytes;
}

std::uint64_t Descriptor::size() const {
  struct stat status{};
  return ::fstat(number_, &status) == 0 ? static_cast<std::uint64_t>(status.st_size) : 0;
}

Descriptor open_file(const std::string& path, int flags) {
  return Descriptor(::open(path.c_str(), flags | O_CLOEXEC, 0644));
}

Descriptor memory_file(std::string_view content) {
  Descriptor file(::memfd_create("ordeal", MFD_CLOEXEC));
  if (!file.is_open() || !file.write_at(0, content) || ::fcntl(file.get(), F_SETFL, O_APPEND) != 0)
    throw std::system_error(errno, std::generic_category(), "cannot create an in-memory file");
  return file;
}

Pipe::Pipe() {
  int ends[2] = {};
  if (::pipe2(ends, O_CLOEXEC) != 0) throw std::system_error(errno, std::generic_category(), "cannot create a pipe");
  read_end = Descriptor(ends[0]);
  write_end = Descriptor(ends[1]);
}

bool await_ready(int descriptor, short events, std::chrono::steady_clock::time_point deadline) {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
  pollfd polled{.fd = descriptor, .events = events, .revents = 0};
  return ::poll(&polled, 1, static_cast<int>(std::max<std::int64_t>(left.count(), 0))) > 0;
}

}  // namespace ordeal::os
