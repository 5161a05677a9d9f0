#include "harness/serve/archive.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "harness/history/compressed_bytes.h"

namespace ordeal::harness {
namespace {

constexpr std::size_t block = 512, piece = 256 * 1024;
constexpr std::uint64_t largest_in_a_field = (std::uint64_t{1} << 33) - 1;  // eleven octal digits

std::string padding_after(std::uint64_t size) {
  return std::string((block - size % block) % block, '\0');
}

// POSIX.1-1988, "ustar".
std::string plain_header(const std::string& name, std::uint64_t size, std::int64_t changed_s, char type) {
  std::string header(block, '\0');
  const auto put = [&](std::size_t at, const std::string& text) { text.copy(header.data() + at, text.size()); };
  put(0, name.substr(0, 100));
  put(100, type == '5' ? "0000755" : "0000644");
  put(108, "0000000");
  put(116, "0000000");
  put(124, fmt::format("{:011o}", std::min(size, largest_in_a_field)));
  put(136, fmt::format("{:011o}", std::max<std::int64_t>(0, changed_s)));
  put(148, "        ");  // the checksum counts itself as blanks
  header[156] = type;
  put(257, std::string("ustar\00000", 8));
  const unsigned sum = std::accumulate(header.begin(), header.end(), 0U,
                                       [](unsigned all, char c) { return all + static_cast<unsigned char>(c); });
  put(148, fmt::format("{:06o}", sum) + '\0');
  return header;
}

// "21 path=a/long/name\n": its length counts its own digits.
std::string extended_field(const std::string& name, const std::string& value) {
  const std::string rest = " " + name + "=" + value + "\n";
  std::size_t length = rest.size();
  while (std::to_string(length).size() + rest.size() != length) ++length;
  return std::to_string(length) + rest;
}

}  // namespace

std::string tar_header(const std::string& path, const StoreFile& file) {
  const std::string name = file.is_folder ? path + "/" : path;
  const std::uint64_t size = file.is_folder ? 0 : file.size;
  std::string extended;  // POSIX.1-2001, for what does not fit
  if (name.size() > 100) extended += extended_field("path", name);
  if (size > largest_in_a_field) extended += extended_field("size", std::to_string(size));
  std::string header;
  if (!extended.empty()) {
    header =
        plain_header("long-name", extended.size(), file.changed_s, 'x') + extended + padding_after(extended.size());
  }
  return header + plain_header(name, size, file.changed_s, file.is_folder ? '5' : '0');
}

Archive::Archive(const StoreFiles& store, std::filesystem::path folder)
    : store_(store),
      above_(folder.parent_path()),
      left_{std::move(folder)},
      packed_(new checker::TextSink),
      gzip_(gzipped(std::unique_ptr<checker::ByteSink>(packed_))) {}

std::string Archive::next() {
  while (packed_->text.size() < piece / 4 && !done_) {
    if (to_read_ > 0) {
      add_piece();
    } else if (!left_.empty()) {
      add_next_file();
    } else {
      gzip_->write(std::string(2 * block, '\0'));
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
  gzip_->write(tar_header(path.lexically_relative(above_).string(), *file));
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
  gzip_->write(bytes);
  to_read_ -= bytes.size();
  if (to_read_ == 0) gzip_->write(padding_after(open_.size));
}

}  // namespace ordeal::harness
