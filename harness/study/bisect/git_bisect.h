// Runs `git bisect run` in a bare clone, so that the user's repository is only read. The command that Git runs merely
// asks this process for the verdict. Main thread only.

#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace ordeal::harness {

// The numbers are the exit codes that `git bisect run` expects.
enum class CommitVerdict : std::uint8_t { good = 0, bad = 1, skip = 125, abort = 255 };

class GitBisect {
 public:
  // Creates `clone`. Throws ConfigError for a wrong repository or revision, or if `good` contains `bad`.
  GitBisect(const std::filesystem::path& repository, const std::string& good, const std::string& bad,
            std::filesystem::path clone);

  const std::filesystem::path& source() const { return source_; }  // the Git directory of `repository`
  const std::string& good() const { return good_.front(); }        // the merge base of the two revisions
  const std::string& bad() const { return bad_; }                  // the oldest commit that is known to be bad
  std::vector<std::string> candidates() const;                     // for the first bad commit, the newest first
  std::string describe(const std::string& commit) const;           // its short hash and subject

  // Narrows the candidates until one is left, all others were skipped, or `test` aborts.
  void run(const std::function<CommitVerdict(const std::string& commit)>& test);

 private:
  const std::filesystem::path clone_;
  std::filesystem::path source_;
  std::vector<std::string> good_;
  std::string bad_;
};

}  // namespace ordeal::harness
