// Writes a history as EDN, with a file for each key. Knossos needs that, because it judges a single object and has no
// notion of keys. One thread.
//
//   FOLDER/7.edn   {:index 12, :time 1250, :process 3, :type :invoke, :f :write, :value 41}
//
// get, put and delete are written as a read, a write, and a write of nil, because Knossos' registers know no others.
// Events of the nemesis are left out.

#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <unordered_map>

#include "checker/event.h"

namespace ordeal::harness {

class KeyFiles {
 public:
  // Creates the folder. Existing files are overwritten. If that or a later write fails, throws std::system_error that
  // names the file.
  explicit KeyFiles(std::filesystem::path folder);

  void write(checker::Event event);  // an event without a key is left out
  void finish();
  std::size_t keys() const { return files_.size(); }

 private:
  struct File {
    std::string name, text;
    bool begun = false;
  };
  void flush(File& file);

  std::filesystem::path folder_;
  std::unordered_map<std::string, File> files_;
  std::size_t held_ = 0;  // total size of the texts, in bytes
};

}  // namespace ordeal::harness
