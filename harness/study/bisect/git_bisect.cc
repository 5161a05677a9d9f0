#include "harness/study/bisect/git_bisect.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>
#include <iterator>
#include <sstream>

#include "harness/spec/schema/config_error.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

// Throws ConfigError with `failure` and Git's message.
std::string git_output(const fs::path& repository, std::vector<std::string> arguments,
                       const std::string& failure = "git failed") {
  arguments.insert(arguments.begin(), {"git", "-C", repository.string()});
  const os::Descriptor output = os::memory_file(), errors = os::memory_file();
  const int status =
      os::Process({.arguments = arguments, .output = output.get(), .errors = errors.get(), .dies_with_thread = true})
          .wait();
  const os::Descriptor& stream = status == 0 ? output : errors;
  std::string text = stream.read_at(0, stream.size());
  if (text.ends_with('\n')) text.pop_back();
  if (status != 0) throw ConfigError(text.empty() ? failure : fmt::format("{} ({})", failure, text));
  return text;
}

bool read_git_line(const os::Descriptor& from, std::string& line) {
  line.clear();
  for (char c = 0; from.read_some({&c, 1}) == 1; line += c) {
    if (c == '\n') return true;
  }
  return false;
}

}  // namespace

GitBisect::GitBisect(const fs::path& repository, const std::string& good, const std::string& bad, fs::path clone)
    : clone_(std::move(clone)) {
  // Inside a Git hook, these would direct every command to the user's checkout.
  for (const char* name : {"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR"}) ::unsetenv(name);
  const std::string source =
      git_output(repository, {"rev-parse", "--git-common-dir"},
                 fmt::format("cannot open the Git repository {}; specify it with --repository", repository.string()));
  source_ = repository / source;
  const auto resolve = [&](const char* flag, const std::string& revision) {
    return git_output(repository, {"rev-parse", "--quiet", "--verify", "--end-of-options", revision + "^{commit}"},
                      fmt::format("{} {}: no such commit in {}", flag, revision, repository.string()));
  };
  bad_ = resolve("--bad", bad);
  good_ = {git_output(repository, {"merge-base", resolve("--good", good), bad_},
                      "--good and --bad have no common ancestor")};
  if (good_.front() == bad_)
    throw ConfigError(fmt::format(
        "--good {} already contains --bad {}; specify a good commit that is older than the bad commit", good, bad));
  git_output(repository, {"clone", "--quiet", "--bare", "--shared", source, clone_.string()});
}

std::vector<std::string> GitBisect::candidates() const {
  std::vector<std::string> arguments{"rev-list", bad_, "--not"};
  arguments.insert(arguments.end(), good_.begin(), good_.end());
  std::istringstream list(git_output(clone_, arguments));
  return {std::istream_iterator<std::string>(list), std::istream_iterator<std::string>()};
}

std::string GitBisect::describe(const std::string& commit) const {
  return git_output(clone_, {"log", "-1", "--no-show-signature", "--abbrev=12", "--format=%h %s", commit});
}

void GitBisect::run(const std::function<CommitVerdict(const std::string& commit)>& test) {
  if (candidates().size() == 1) return;
  git_output(clone_, {"bisect", "start", "--no-checkout", bad_, good()});
  os::Pipe requests, verdicts;
  os::Process git({.arguments = {"git", "bisect", "run", "sh", "-c",
                                 "echo; echo verdict-wanted; read code || exit 255; exit $code"},
                   .directory = clone_,
                   .input = verdicts.read_end.get(),
                   .output = requests.write_end.get(),
                   .errors = requests.write_end.get(),
                   .dies_with_thread = true});
  requests.write_end.close();
  bool has_skipped = false;
  std::string last_message;
  for (std::string line; read_git_line(requests.read_end, line);) {
    last_message = line;
    if (line != "verdict-wanted") continue;
    const std::string commit = git_output(clone_, {"rev-parse", "BISECT_HEAD"});
    const CommitVerdict verdict = test(commit);
    if (verdict == CommitVerdict::abort) return;
    if (verdict == CommitVerdict::good) good_.push_back(commit);
    if (verdict == CommitVerdict::bad) bad_ = commit;
    has_skipped |= verdict == CommitVerdict::skip;
    verdicts.write_end.write_all(fmt::format("{}\n", static_cast<int>(verdict)));
  }
  if (git.wait() != 0 && !has_skipped) throw std::runtime_error("git bisect run failed: " + last_message);
}

}  // namespace ordeal::harness
