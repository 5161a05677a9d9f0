// The results of a sweep, as JSON Lines with one file per shard. A line is written when its run ends, so a sweep that
// is killed loses only the runs in progress. One thread.

#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/campaign/build_identity.h"
#include "harness/record/directory/images_file.h"
#include "harness/run/run_outcome.h"
#include "nemesis/inject/point.h"
#include "os/descriptor.h"

namespace ordeal::harness {

struct SweepResult {
  std::string key{};                                          // of the attempt
  int status = static_cast<int>(RunStatus::harness_failure);  // a line without one is no pass
  std::string reason{}, fingerprint{};
  std::string run{};                     // the directory of a failure, beside the journal; empty: it is not there
  std::vector<nemesis::Point> points{};  // of a survey
  int verdict = 0;                       // a checker::Verdict
  std::vector<RunFailure> failures{};
  std::optional<ImageResults> images{};  // of a survey that has taken some

  // Equal for runs with the same failures. It begins with their urgency, so that safety violations sort first.
  std::string failure_key() const;
  bool is(RunStatus wanted) const { return status == static_cast<int>(wanted); }
};

class SweepJournal {
 public:
  // With `resumes`, reads all journals beside the file, except for damaged lines, harness failures and unfinished crash
  // images, whose runs are repeated. It ignores a journal whose runs used files that have changed since. If it does not
  // read the file itself, it empties it. Throws std::runtime_error, also if another process is using the file.
  SweepJournal(const std::filesystem::path& file, bool resumes, BuildIdentity build);

  const SweepResult* find(const std::string& key) const;  // nullptr: it has not run
  // Each fingerprint needs a run directory as its evidence. True for one attempt of each that has none.
  bool must_repeat(const std::string& key) const { return repeats_.contains(key); }
  const std::map<std::string, SweepResult>& results() const { return results_; }  // by key
  void add(const SweepResult& result, const RunDirectory& run);

 private:
  void keep(const SweepResult& result);

  BuildIdentity build_;
  std::filesystem::path identity_file_;
  os::Descriptor file_;
  std::map<std::string, SweepResult> results_;
  std::set<std::string> repeats_;
};

}  // namespace ordeal::harness
