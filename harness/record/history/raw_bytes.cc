#include "harness/record/history/raw_bytes.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>

namespace ordeal::harness {
namespace {

[[noreturn]] void refuse_input(const std::string& name, const std::string& what) {
  const int error = errno;
  throw std::system_error(error, std::generic_category(), fmt::format("{}: {}", name, what));
}

std::size_t read_at(int file, std::span<char> into, std::uint64_t at, const std::string& name) {
  while (true) {
    const ssize_t size = ::pread(file, into.data(), into.size(), static_cast<off_t>(at));
    if (size >= 0) return static_cast<std::size_t>(size);
    if (errno != EINTR) refuse_input(name, "cannot be read");
  }
}

// A file without a name, which disappears when it is closed.
os::Descriptor unnamed_file() {
  std::string path = (std::filesystem::temp_directory_path() / "ordeal-input-XXXXXX").string();
  const int file = ::mkostemp(path.data(), O_CLOEXEC);
  if (file < 0) refuse_input(path, "cannot create a temporary file; set TMPDIR to a writable directory");
  ::unlink(path.c_str());
  return os::Descriptor(file);
}

}  // namespace

std::size_t FileBytes::read(std::span<char> into) {
  const std::size_t size = read_at(file_.get(), into, at_, name_);
  at_ += size;
  return size;
}

bool FileBytes::skip(std::uint64_t bytes) {
  at_ += bytes;
  return true;
}

std::size_t JoinedBytes::read(std::span<char> into) {
  for (; part_ < parts_.size(); ++part_) {
    if (const std::size_t size = parts_[part_]->read(into); size > 0) return size;
  }
  return 0;
}

void JoinedBytes::rewind() {
  for (const auto& part : parts_) part->rewind();
  part_ = 0;
}

void SpooledBytes::keep(std::string_view bytes) {
  if (!spool_.is_open() && kept_.size() + bytes.size() <= memory_) {
    kept_ += bytes;
  } else {
    std::string_view rest = bytes;
    if (!spool_.is_open()) {
      spool_ = unnamed_file();
      kept_ += bytes;
      rest = kept_;
    }
    if (!spool_.write_all(rest)) {
      refuse_input(name_, "cannot be buffered in a temporary file; set TMPDIR to a directory with enough free space");
    }
    kept_ = std::string();
  }
  size_ += bytes.size();
}

std::size_t SpooledBytes::read_kept(std::span<char> into) {
  if (spool_.is_open()) return read_at(spool_.get(), into, at_, name_);
  return kept_.copy(into.data(), into.size(), static_cast<std::size_t>(at_));
}

std::size_t SpooledBytes::read(std::span<char> into) {
  if (at_ < size_) {
    const std::size_t size = read_kept(into);
    at_ += size;
    return size;
  }
  const ssize_t got = pipe_.read_some(into);
  if (got < 0) refuse_input(name_, "cannot be read");
  const auto size = static_cast<std::size_t>(got);
  keep({into.data(), size});
  at_ += size;
  return size;
}

}  // namespace ordeal::harness
