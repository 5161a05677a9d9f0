#include "harness/record/directory/archive.h"

#include <archive.h>
#include <archive_entry.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "harness/record/history/compressed_bytes.h"

namespace ordeal::harness {
namespace {

constexpr std::size_t piece = 256 * 1024;

}  // namespace

Archive::Archive(const StoreFiles& store, std::filesystem::path folder)
    : store_(store),
      above_(folder.parent_path()),
      left_{std::move(folder)},
      packed_(new checker::TextSink),
      gzip_(gzipped(std::unique_ptr<checker::ByteSink>(packed_))),
      tar_(archive_write_new(), archive_write_free) {
  const auto write = [](::archive*, void* self, const void* bytes, std::size_t size) {
    const Archive& owner = *static_cast<Archive*>(self);
    if (!owner.done_) owner.gzip_->write({static_cast<const char*>(bytes), size});
    return static_cast<la_ssize_t>(size);
  };
  require(archive_write_set_format_gnutar(tar_.get()) ==
          ARCHIVE_OK);  // unlike pax, it takes names as bytes in any locale
  require(archive_write_open(tar_.get(), this, nullptr, write, nullptr) == ARCHIVE_OK);
}

void Archive::require(bool succeeded) const {
  if (succeeded) return;
  const char* reason = archive_error_string(tar_.get());
  throw std::runtime_error(std::string("cannot write the archive: ") + (reason != nullptr ? reason : "unknown error"));
}

std::string Archive::next() {
  while (packed_->text.size() < piece / 4 && !done_) {
    if (to_read_ > 0) {
      add_piece();
    } else if (!left_.empty()) {
      add_next_file();
    } else {
      require(archive_write_close(tar_.get()) == ARCHIVE_OK);
      gzip_->finish();
      done_ = true;
    }
  }
  return std::exchange(packed_->text, {});
}

void Archive::add_next_file() {
  const std::filesystem::path path = std::move(left_.back());
  left_.pop_back();
  std::optional<StoreFile> file = store_.open(path);
  if (!file) return;  // it is gone by now
  const std::unique_ptr<archive_entry, void (*)(archive_entry*)> header(archive_entry_new(), archive_entry_free);
  archive_entry_set_pathname(header.get(), path.lexically_relative(above_).c_str());
  struct stat status{};
  const bool is_program = ::fstat(file->descriptor.get(), &status) == 0 && (status.st_mode & S_IXUSR) != 0;
  archive_entry_set_mode(header.get(), file->is_folder ? AE_IFDIR | 0755 : AE_IFREG | (is_program ? 0755U : 0644U));
  archive_entry_set_size(header.get(), static_cast<la_int64_t>(file->size));
  archive_entry_set_mtime(header.get(), file->changed_s, 0);
  require(archive_write_header(tar_.get(), header.get()) >= ARCHIVE_WARN);
  if (file->is_folder) {
    const std::vector<StoreEntry> entries = store_.list(path);
    for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) left_.push_back(path / entry->name);
    return;
  }
  to_read_ = file->size;
  open_ = std::move(*file);
}

// Adds exactly the size that the header promised: what a file has grown since is left out, what it has shrunk is filled
// up with zeros.
void Archive::add_piece() {
  std::string bytes(std::min<std::uint64_t>(piece, to_read_), '\0');
  const ssize_t got = ::read(open_.descriptor.get(), bytes.data(), bytes.size());
  if (got > 0) bytes.resize(static_cast<std::size_t>(got));
  require(archive_write_data(tar_.get(), bytes.data(), bytes.size()) >= 0);
  to_read_ -= bytes.size();
}

}  // namespace ordeal::harness
