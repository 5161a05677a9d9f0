// Acts on the files that the nodes open, with either clock: it lists those that they read or execute in `inputs.txt`,
// and gives each process its own file for the Antithesis SDK. One thread at a time, while the opening thread waits.

#pragma once

#include <filesystem>
#include <string>
#include <unordered_set>

#include "nemesis/inject/disk/call_paths.h"

namespace ordeal::harness {

class OpenedFiles {
 public:
  explicit OpenedFiles(std::filesystem::path run) : run_(std::move(run)) {}  // as the nodes see it

  void before_open(const nemesis::OpenedFile& file);

 private:
  const std::filesystem::path run_;
  std::unordered_set<std::string> listed_;
};

}  // namespace ordeal::harness
