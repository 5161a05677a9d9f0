// The results of a sweep, as JSON Lines with one file per shard. A line is written when its run ends, so a sweep that
// is killed loses only the runs in progress. One thread.

#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/run/run_outcome.h"
#include "nemesis/inject/point.h"
#include "os/descriptor.h"

namespace ordeal::harness {

struct SweepResult {
  std::string key{};  // of the attempt
  int status = 0;     // a RunStatus
  std::string reason{}, fingerprint{};
  std::string run{};                     // the directory of a failure, beside the journal; empty: it is not there
  std::vector<nemesis::Point> points{};  // of a survey

  bool is(RunStatus wanted) const { return status == static_cast<int>(wanted); }
};

class SweepJournal {
 public:
  // With `resumes`, reads all journals beside the file, except for damaged lines and harness failures, whose runs are
  // repeated. Otherwise it empties the file. Throws std::runtime_error, also if another process is using the file.
  SweepJournal(const std::filesystem::path& file, bool resumes);

  const SweepResult* find(const std::string& key) const;  // nullptr: it has not run
  // Each fingerprint needs a run directory as its evidence. True for one attempt of each that has none.
  bool must_repeat(const std::string& key) const { return repeats_.contains(key); }
  void add(const SweepResult& result);

 private:
  os::Descriptor file_;
  std::map<std::string, SweepResult> results_;
  std::set<std::string> repeats_;
};

}  // namespace ordeal::harness
