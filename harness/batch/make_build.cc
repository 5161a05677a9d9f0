#include "harness/batch/make_build.h"

#include <fmt/format.h>
#include <sys/file.h>

#include <algorithm>
#include <cerrno>
#include <stdexcept>
#include <system_error>
#include <thread>

#include "harness/batch/last_error.h"
#include "harness/record/directory/run_directory.h"
#include "harness/run/process/interruption.h"
#include "harness/run/run_outcome.h"
#include "harness/text/sha256.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

// Runs a command of the build, with its output in the build's log. Returns the last line of that output.
std::string run_build_step(const BuildRecipe& build, const fs::path& builds, os::Command command) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::hours(2);
  std::string name = build.name;
  std::ranges::replace(name, '/', '-');  // names of branches may contain slashes
  const fs::path log = builds / (name + ".log");
  fs::create_directories(builds);
  write_file(log, "");
  const os::Descriptor output = os::open_file(log, O_WRONLY | O_APPEND);
  command.output = command.errors = output.get();
  command.dies_with_thread = true;
  os::Process process(command);
  while (!process.await_exit(std::chrono::milliseconds(250))) {
    if (interrupted()) throw std::runtime_error(fmt::format("build {}: interrupted", build.name));
    if (std::chrono::steady_clock::now() > deadline) process.kill();
  }
  std::string last_line = last_error(read_file(log));
  if (process.wait() == 0) return last_line;
  throw std::runtime_error(fmt::format("build {}: {}: {} (full log: {})", build.name,
                                       os::describe_status(process.wait()), last_line, as_typed(log)));
}

// Runs a shell script without the variables that, inside a Git hook, would direct Git to the user's checkout.
std::string run_git_script(const BuildRecipe& build, const fs::path& builds, const std::string& script,
                           std::vector<std::string> arguments = {}, const fs::path& directory = {}) {
  arguments.insert(arguments.begin(),
                   {"/bin/sh", "-c", "unset GIT_DIR GIT_WORK_TREE GIT_INDEX_FILE GIT_COMMON_DIR; " + script, "sh"});
  return run_build_step(build, builds, {.arguments = arguments, .directory = directory});
}

// Git resolves a submodule's URL such as ../lib against the clone's origin, which is only a local copy of the project.
// The clone therefore gets the URLs that the repository has resolved, or would resolve.
constexpr const char* checkout_script = R"sh(set -e
repository=${1%/.git} clone=$2 commit=$3
shift 3
git clone --quiet --no-checkout "$@" "$repository" "$clone"
cd "$clone"
git checkout --quiet --detach "$commit"
test -f .gitmodules || exit 0
git -C "$repository" config --name-only --get-regexp '^submodule\..*\.url$' | while read -r key; do
  git config "$key" "$(git -C "$repository" config "$key")"
done
if origin=$(git -C "$repository" config remote.origin.url); then git config remote.origin.url "$origin"; fi
)sh";

// Campaigns with different names share the clones of a store.
os::Descriptor lock_clone(const BuildRecipe& build, const fs::path& clone) {
  os::Descriptor lock = os::open_file(clone.string() + ".lock", O_RDWR | O_CREAT);
  while (!lock.is_open() || ::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) {
    if (const int error = errno; error != EWOULDBLOCK)
      throw std::system_error(error, std::generic_category(),
                              fmt::format("build {}: cannot lock {}", build.name, as_typed(clone)));
    if (interrupted()) throw std::runtime_error(fmt::format("build {}: interrupted", build.name));
    std::this_thread::sleep_for(std::chrono::milliseconds(250));
  }
  return lock;
}

fs::path built_binary(const BuildRecipe& build, const fs::path& directory) {
  fs::path binary = directory / build.binary;
  if (fs::exists(binary)) return binary;  // an image is not executable
  throw std::runtime_error(fmt::format("build {}: {} is missing", build.name, as_typed(binary)));
}

}  // namespace

MadeBuild make_build(const BuildRecipe& build, const fs::path& store, const fs::path& clones) {
  if (build.binary.empty()) return {};
  const fs::path builds = fs::absolute(store) / "builds";
  if (build.revision.empty()) {
    if (!build.command.empty()) run_build_step(build, builds, {.arguments = {"/bin/sh", "-c", build.command}});
    return {built_binary(build, fs::current_path())};
  }
  const std::string repository = fs::weakly_canonical(fs::absolute(build.repository));
  const std::string commit = run_git_script(
      build, builds, R"(git -C "$1" rev-parse --verify --end-of-options "$2^{commit}")", {repository, build.revision});
  const bool is_temporary = !clones.empty();
  const fs::path clone =
      (is_temporary ? fs::absolute(clones) : builds) / (commit + "-" + sha256_of_text(build.command).substr(0, 12));
  const os::Descriptor lock = is_temporary ? os::Descriptor() : lock_clone(build, clone);
  // The binary is no proof of success: it may be a script in the repository, or the result of half a build.
  const fs::path success = clone / ".git/ordeal-built";
  if (fs::exists(success) && fs::exists(clone / build.binary)) return {clone / build.binary, commit};
  // A successful clone that lacks this binary stays, because another build may be using it.
  if (!fs::remove(success)) {
    fs::remove_all(clone);
    run_git_script(build, builds, checkout_script,
                   {repository, clone, commit, is_temporary ? "--shared" : "--no-shared"});
  }
  run_git_script(build, builds, build.command, {}, clone);
  write_file(success, "");
  return {built_binary(build, clone), commit};
}

}  // namespace ordeal::harness
