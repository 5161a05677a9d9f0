// Reads a file through one buffer: bytes that are not consumed yet move to its front, and the next ones are read behind
// them.  Not thread-safe.
//
// The last byte is always followed by `padding` zeros. So a scanner may load whole words, and stops at the end by
// itself, since no text contains a zero byte. The buffer grows only if a line or block does not fit into it.

#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "checker/formats/byte_source.h"

namespace ordeal::checker {

class PieceReader {
 public:
  static constexpr std::size_t padding = 256;
  static constexpr std::size_t default_size = std::size_t{256} << 10;

  // `bytes` must outlive the reader.
  explicit PieceReader(ByteSource& bytes, std::size_t size = default_size)
      : bytes_(bytes), buffer_(size + padding, '\0') {}

  // The bytes that were read but not consumed. Valid until more() or rewind().
  std::string_view available() const { return {buffer_.data() + begin_, end_ - begin_}; }
  void consume(std::size_t bytes) { begin_ += bytes; }

  // Reads more bytes behind the available ones; false: the end.
  bool more();

  // Where the first available byte stands in the file.
  std::uint64_t offset() const { return before_ + begin_; }
  void rewind();
  // Consumes everything before `position`, which an earlier pass must have reached.
  void skip_to(std::uint64_t position);

 private:
  void restart_at(std::uint64_t position);

  ByteSource& bytes_;
  std::vector<char> buffer_;
  std::size_t begin_ = 0, end_ = 0;
  std::uint64_t before_ = 0;  // bytes of the file before the buffer
};

}  // namespace ordeal::checker
