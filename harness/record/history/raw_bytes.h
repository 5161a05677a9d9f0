// The raw bytes of a file or a pipe. One thread.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "checker/formats/byte_source.h"
#include "os/descriptor.h"

namespace ordeal::harness {

// A file that can be read again from its beginning.
class FileBytes final : public checker::ByteSource {
 public:
  FileBytes(os::Descriptor file, std::string name) : file_(std::move(file)), name_(std::move(name)) {}
  std::size_t read(std::span<char> into) override;
  void rewind() override { at_ = 0; }
  bool skip(std::uint64_t bytes) override;

 private:
  os::Descriptor file_;
  std::string name_;
  std::uint64_t at_ = 0;
};

// Several sources, one after the other.
class JoinedBytes final : public checker::ByteSource {
 public:
  void add(std::string name, std::unique_ptr<checker::ByteSource> bytes) {
    files_.push_back({std::move(name), bytes.get()});
    parts_.push_back(std::move(bytes));
  }
  std::vector<File> files() override { return files_; }
  std::size_t read(std::span<char> into) override;
  void rewind() override;
  bool skip(std::uint64_t bytes) override { return parts_.size() == 1 && parts_.front()->skip(bytes); }

 private:
  std::vector<std::unique_ptr<checker::ByteSource>> parts_;
  std::vector<File> files_;
  std::size_t part_ = 0;
};

// A pipe or terminal: its bytes are kept, so that they can be read again.
class SpooledBytes final : public checker::ByteSource {
 public:
  static constexpr std::size_t usual_memory = std::size_t{1} << 20;

  SpooledBytes(os::Descriptor pipe, std::string name, std::size_t memory = usual_memory)
      : pipe_(std::move(pipe)), name_(std::move(name)), memory_(memory) {}
  std::size_t read(std::span<char> into) override;
  void rewind() override { at_ = 0; }

 private:
  void keep(std::string_view bytes);
  std::size_t read_kept(std::span<char> into);

  os::Descriptor pipe_;
  std::string name_;
  std::size_t memory_;
  std::string kept_;      // the bytes, until there are more than memory_
  os::Descriptor spool_;  // then holds all of them
  std::uint64_t size_ = 0, at_ = 0;
};

}  // namespace ordeal::harness
