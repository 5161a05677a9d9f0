#include "harness/study/bundle/open_bundle.h"

#include <archive.h>
#include <archive_entry.h>
#include <fmt/format.h>

#include <algorithm>
#include <boost/json.hpp>
#include <memory>

#include "harness/record/directory/scratch_directory.h"
#include "harness/record/history/open_bytes.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/text/quantities.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

// Decompresses with open_bytes(), because libarchive's filters would need further libraries. Throws std::runtime_error.
class BundleReader {
 public:
  explicit BundleReader(const fs::path& file) : bytes_(open_bytes(file)) {
    const auto read = [](::archive* tar, void* self, const void** data) -> la_ssize_t {
      auto& reader = *static_cast<BundleReader*>(self);
      *data = reader.buffer_.data();
      try {
        return static_cast<la_ssize_t>(reader.bytes_->read(reader.buffer_));
      } catch (const std::exception& error) {  // it must not cross C code
        archive_set_error(tar, EIO, "%s", error.what());
        return -1;
      }
    };
    archive_read_support_format_tar(tar_.get());
    require(archive_read_open(tar_.get(), this, nullptr, read, nullptr) == ARCHIVE_OK);
  }

  archive_entry* next() {
    archive_entry* entry = nullptr;
    const int result = archive_read_next_header(tar_.get(), &entry);
    require(result == ARCHIVE_OK || result == ARCHIVE_WARN || result == ARCHIVE_EOF);
    if (result != ARCHIVE_EOF) return entry;
    while (bytes_->read(buffer_) > 0) {  // the checksum comes last
    }
    return nullptr;
  }

  // Writes at most the declared size, whatever a sparse member contains.
  void extract(archive_entry* entry, const fs::path& file) {
    fs::create_directories(file.parent_path());
    const mode_t mode = (archive_entry_perm(entry) & 0100) != 0 ? 0755 : 0644;
    const os::Descriptor out(::open(file.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode));
    bool is_written = out.is_open();
    std::string piece(1 << 16, '\0');
    for (auto left = static_cast<std::size_t>(archive_entry_size(entry)); left > 0 && is_written;) {
      const la_ssize_t size = archive_read_data(tar_.get(), piece.data(), std::min(left, piece.size()));
      require(size > 0);
      is_written = out.write_all({piece.data(), static_cast<std::size_t>(size)});
      left -= static_cast<std::size_t>(size);
    }
    if (!is_written) throw std::system_error(errno, std::generic_category(), "cannot write " + quotable_path(file));
  }

 private:
  void require(bool succeeded) const {
    const char* reason = archive_error_string(tar_.get());
    if (!succeeded) throw std::runtime_error(reason != nullptr ? reason : "the archive is damaged");
  }

  const std::unique_ptr<checker::ByteSource> bytes_;
  std::string buffer_ = std::string(1 << 16, '\0');
  const std::unique_ptr<::archive, int (*)(::archive*)> tar_{archive_read_new(), archive_read_free};
};

// No link is ever created, so a relative path without ".." cannot leave the directory.
void extract_members(const fs::path& archive, const fs::path& directory, std::uint64_t max_bytes) {
  BundleReader reader(archive);
  std::uint64_t bytes = 0, members = 0;
  while (archive_entry* entry = reader.next()) {
    const fs::path name = archive_entry_pathname(entry) != nullptr ? archive_entry_pathname(entry) : "";
    const bool is_file = archive_entry_filetype(entry) == AE_IFREG && archive_entry_hardlink(entry) == nullptr;
    if (name.empty() || name.is_absolute() || std::count(name.begin(), name.end(), "..") > 0)
      throw std::runtime_error(fmt::format("the member {} is outside of the bundle", quotable_path(name)));
    if (!is_file && archive_entry_filetype(entry) != AE_IFDIR)
      throw std::runtime_error(fmt::format("the member {} is a link or a special file", quotable_path(name)));
    bytes += std::min(static_cast<std::uint64_t>(archive_entry_size(entry)), max_bytes + 1);
    if (bytes > max_bytes || ++members > max_bundle_members)
      throw std::runtime_error(
          fmt::format("it exceeds {} or {} members", bytes_text(max_bytes), grouped(max_bundle_members)));
    if (is_file) reader.extract(entry, directory / name);
  }
}

}  // namespace

void unpack_bundle(const fs::path& archive, const fs::path& to, std::uint64_t max_bytes) {
  const ScratchDirectory scratch(to);
  try {
    extract_members(archive, scratch.path(), max_bytes);
    const fs::directory_iterator top(scratch.path());
    if (top == fs::directory_iterator() || !is_bundle(RunDirectory(top->path())))
      throw std::runtime_error("bundle.json is missing");
    fs::rename(top->path(), to);
  } catch (const std::runtime_error& error) {
    throw ConfigError(fmt::format(
        "{}: cannot unpack this file: {}; pass a run directory, or an archive from `ordeal report --bundle`",
        quotable_path(archive), error.what()));
  }
}

std::vector<std::string> bundle_notes(const RunDirectory& unpacked) {
  const fs::path file = unpacked.path() / bundle_manifest;
  boost::system::error_code ignored;
  const boost::json::value manifest = boost::json::parse(read_file(file), ignored);
  const boost::json::value *format = manifest.find_pointer("/format", ignored),
                           *list = manifest.find_pointer("/notes", ignored);
  if (format == nullptr || *format != bundle_format || list == nullptr || !list->is_array())
    throw ConfigError(fmt::format("{}: damaged, or written by a newer ordeal; this version reads bundle format {}",
                                  quotable_path(file), bundle_format));
  std::vector<std::string> notes;
  for (const boost::json::value& note : list->get_array()) {
    if (note.is_string()) notes.emplace_back(note.get_string());
  }
  return notes;
}

}  // namespace ordeal::harness
