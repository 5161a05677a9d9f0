// Where readers of histories get their bytes from, and where writers put theirs.  Not thread-safe.
//
// These interfaces keep the checker pure: files, standard input and compression are implemented in harness/history.

#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::checker {

class ByteSource {
 public:
  virtual ~ByteSource() = default;

  // The next bytes, at least one and at most into.size(); 0: the end. Throws, naming the file, when reading fails.
  virtual std::size_t read(std::span<char> into) = 0;

  // Back to the first byte.
  virtual void rewind() = 0;
  // Moves forward over bytes that were read before a rewind. Returns false, and does nothing, if it would have to read
  // them.
  virtual bool skip(std::uint64_t /*bytes*/) { return false; }

  struct File {
    std::string name;
    ByteSource* bytes;
  };
  // The files that this source joins; empty: it is a single file.
  virtual std::vector<File> files() { return {}; }
};

class ByteSink {
 public:
  virtual ~ByteSink() = default;

  virtual void write(std::string_view bytes) = 0;

  // Must be called after the last byte; only then is everything written. Throws when writing fails.
  virtual void finish() {}
};

// A text in memory, which must outlive it.
class TextBytes final : public ByteSource {
 public:
  explicit TextBytes(std::string_view text) : text_(text) {}

  std::size_t read(std::span<char> into) override {
    const std::size_t size = text_.substr(at_).copy(into.data(), into.size());
    at_ += size;
    return size;
  }
  void rewind() override { at_ = 0; }

 private:
  std::string_view text_;
  std::size_t at_ = 0;
};

// Collects what is written.
class TextSink final : public ByteSink {
 public:
  void write(std::string_view bytes) override { text += bytes; }
  std::string text;
};

}  // namespace ordeal::checker
