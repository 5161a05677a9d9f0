// The size limits that every reader of histories enforces; see docs/reference/history-formats.md. Pure; any thread.

#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <stdexcept>
#include <string_view>

namespace ordeal::checker {

inline constexpr std::size_t mebibyte = std::size_t{1} << 20;

// For a line of a line-based format, a block of the binary format, and the text of one value.
inline constexpr std::size_t largest_item = 64 * mebibyte;
// Each level takes stack space.
inline constexpr int deepest_nesting = 100;
// Compressed input may expand freely up to `free_expansion` bytes, and beyond that by at most `largest_ratio`.
inline constexpr std::uint64_t free_expansion = 512 * mebibyte, largest_ratio = 1000;

// The memory that reading may use. A check can be limited to less than `largest_item`, but reading cannot.
class ReadMemory {
 public:
  ReadMemory() = default;  // no limit
  explicit ReadMemory(std::size_t bytes) : bytes_(std::max(bytes, largest_item)) {}

  std::size_t bytes() const { return bytes_; }
  // How many elements one value may have. A list briefly needs three times its size while it grows.
  std::size_t elements() const { return bytes_ / (3 * bytes_of_an_element); }

 private:
  static constexpr std::size_t bytes_of_an_element = 40;
  std::size_t bytes_ = std::numeric_limits<std::size_t>::max();
};

// Not a FormatError, because readers respond to those by trying another format.
class InputTooLarge : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// These throw InputTooLarge. `place` is "file" or "file:line"; `item` is "line", "block" or "value".
[[noreturn]] void reject_large_item(std::string_view place, std::string_view item);
[[noreturn]] void reject_for_memory(std::string_view place, std::string_view item, ReadMemory memory);
// Throws only if `compressed` bytes may not expand to `expanded` bytes.
void check_expansion(std::string_view file_name, std::uint64_t compressed, std::uint64_t expanded);

}  // namespace ordeal::checker
