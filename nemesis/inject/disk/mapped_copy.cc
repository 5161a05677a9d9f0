#include "nemesis/inject/disk/mapped_copy.h"

#include <unistd.h>

#include <algorithm>
#include <string_view>
#include <utility>

namespace ordeal::nemesis {
namespace {

using ByteRange = UnsyncedWrites::Ranges::interval_type;

// Calls visit(offset, bytes) for each page in the range that is not a hole, until that returns false.
void visit_data_pages(const os::Descriptor& file, std::uint64_t from, std::uint64_t to, const auto& visit) {
  while (from < to) {
    const off_t data = ::lseek(file.get(), static_cast<off_t>(from), SEEK_DATA);
    if (data < 0) return;
    from = page_begin(static_cast<std::uint64_t>(data));
    const auto hole = static_cast<std::uint64_t>(::lseek(file.get(), data, SEEK_HOLE));
    for (const std::uint64_t end = page_end(std::min(hole, to)); from < end;) {
      const std::string chunk = file.read_at(from, std::min(end - from, 16 * page_bytes()));
      if (chunk.empty()) return;
      for (std::size_t at = 0; at < chunk.size(); at += page_bytes(), from += page_bytes())
        if (!visit(from, std::string_view(chunk).substr(at, page_bytes()))) return;
    }
  }
}

}  // namespace

bool MappedCopy::synced(const os::Descriptor& file, std::uint64_t from, std::uint64_t to) {
  for (const ByteRange& range : written_& ByteRange(from, to))  // these pages may have become holes
    erase_pages(pages_, range.lower(), range.upper());
  written_ -= ByteRange(from, to);
  static const std::string zeros(page_bytes(), '\0');
  std::uint64_t visited = 0;
  const auto fits = [&] { return bytes() <= max_bytes && visited <= max_bytes_with_zeros; };
  visit_data_pages(file, from, std::min(to, file.size()), [&](std::uint64_t offset, std::string_view page) {
    visited += page.size();
    if (page == zeros) {
      pages_.erase(offset);
    } else {
      pages_[offset] = page;
    }
    return fits();
  });
  return fits();
}

std::optional<std::size_t> digest_of_mapped(const os::Descriptor& file) {
  std::size_t digest = 0;
  std::uint64_t visited = 0;
  visit_data_pages(file, 0, file.size(), [&](std::uint64_t offset, std::string_view page) {
    digest += std::hash<std::string_view>()(page) * (2 * offset + 1);
    return (visited += page.size()) <= MappedCopy::max_bytes_with_zeros;
  });
  return visited <= MappedCopy::max_bytes_with_zeros ? std::optional(digest) : std::nullopt;
}

void MappedCopy::exclude(std::uint64_t from, std::uint64_t to, bool is_durable) {
  if (from >= to) return;
  written_ += ByteRange(from, to);
  if (is_durable) durable_ += ByteRange(page_begin(from), page_end(to));
}

Pages MappedCopy::synced_pages(const os::Descriptor& file) const {
  const UnsyncedWrites::Ranges excluded = written_ + durable_;
  Pages changed;
  visit_data_pages(file, 0, file.size(), [&](std::uint64_t offset, std::string_view page) {
    std::string old = pages_.contains(offset) ? pages_.at(offset) : std::string();
    old.resize(page.size());
    for (const ByteRange& range : excluded& ByteRange(offset, offset + page.size()))
      page.copy(&old[range.lower() - offset], range.upper() - range.lower(), range.lower() - offset);
    if (old != page) changed[offset] = std::move(old);
    return true;
  });
  return changed;
}

}  // namespace ordeal::nemesis
