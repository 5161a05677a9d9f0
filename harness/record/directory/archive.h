// A folder of the store as a .tar.gz, packed while it is sent, so that only one piece of a file is in memory at a time.
// Links and pipes are left out, since the server follows none. One thread.

#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "checker/formats/byte_source.h"
#include "harness/record/directory/store_files.h"

struct archive;

namespace ordeal::harness {

class Archive {
 public:
  // `folder` is relative to the store. In the archive it has only its last name.
  Archive(const StoreFiles& store, std::filesystem::path folder);
  ~Archive() { done_ = true; }

  std::string next();  // the next bytes; empty: the archive is complete

 private:
  void add_next_file();
  void add_piece();
  void require(bool succeeded) const;

  const StoreFiles& store_;
  const std::filesystem::path above_;        // names in the archive are relative to it
  std::vector<std::filesystem::path> left_;  // still to be added; the next one is last
  StoreFile open_{};                         // the file that is being read
  std::uint64_t to_read_ = 0;                // bytes of open_ that its header promised and that are still to come
  bool done_ = false;          // discards further output: libarchive pads an unfinished file when it is freed
  checker::TextSink* packed_;  // what gzip_ wrote, and next() takes
  const std::unique_ptr<checker::ByteSink> gzip_;
  const std::unique_ptr<::archive, int (*)(::archive*)> tar_;  // writes to gzip_
};

}  // namespace ordeal::harness
