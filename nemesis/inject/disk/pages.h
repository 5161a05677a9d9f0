// Pages of the page cache, which the kernel writes to the disk as a whole. Any thread.

#pragma once

#include <unistd.h>

#include <cstdint>
#include <map>
#include <string>

namespace ordeal::nemesis {

using Pages = std::map<std::uint64_t, std::string>;  // contents, by their offset in a file

inline std::uint64_t page_bytes() {
  return static_cast<std::uint64_t>(::getpagesize());
}
inline std::uint64_t page_begin(std::uint64_t offset) {
  return offset - offset % page_bytes();
}
inline std::uint64_t page_end(std::uint64_t end) {
  return page_begin(end + page_bytes() - 1);
}

// Removes the pages that overlap the range.
inline void erase_pages(Pages& pages, std::uint64_t from, std::uint64_t to) {
  if (from < to) pages.erase(pages.lower_bound(page_begin(from)), pages.lower_bound(to));
}

}  // namespace ordeal::nemesis
