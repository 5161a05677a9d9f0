#include "harness/campaign/make_build.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include <cerrno>
#include <system_error>
#include "harness/batch/run_outcome.h"
#include "harness/run/directory/run_folder.h"
#include "harness/run/process/interruption.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

// Runs a command of the build, with its output in the build's log. Returns the last line of that output.
std::string run_build_step(const CampaignBuild& build, const fs::path& builds, os::Command command) {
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

// Each revision has its own clone, so that the next campaign need not build it again.
// Also returns whether the clone is new.
std::pair<fs::path, bool> checkout(const CampaignBuild& build, const fs::path& builds, const fs::path& clones) {
  const auto git = [&](const auto&... arguments) {
    return run_build_step(build, builds, {{"env", "git", arguments...}});
  };
  const std::string repository = fs::absolute(build.repository);
  const std::string commit =
      git("-C", repository, "rev-parse", "--verify", "--end-of-options", build.revision + "^{commit}");
  const std::string clone = clones / commit, incomplete = clone + ".new";
  if (fs::exists(clone)) return {clone, false};
  fs::remove_all(incomplete);
  git("clone", "--quiet", "--no-checkout", repository, incomplete);
  git("-C", incomplete, "checkout", "--quiet", "--detach", commit);
  fs::rename(incomplete, clone);
  return {clone, true};
}

}  // namespace

MadeBuild make_build(const CampaignBuild& build, const fs::path& store, const fs::path& clones) {
  if (build.binary.empty()) return {};
  const fs::path builds = fs::absolute(store) / "builds";
  const auto [directory, is_new] = build.revision.empty() ? std::pair(fs::current_path(), true)
                                                          : checkout(build, builds, clones.empty() ? builds : clones);
  const fs::path binary = directory / build.binary;
  // In a new clone, an existing binary is a script that starts what the command builds.
  if (!build.command.empty() && (is_new || !fs::exists(binary))) {
    run_build_step(build, builds, {.arguments = {"/bin/sh", "-c", build.command}, .directory = directory});
  }
  // An image is not executable.
  if (fs::exists(binary)) return {binary, build.revision.empty() ? "" : directory.filename().string()};
  throw std::runtime_error(fmt::format("build {}: {} is missing", build.name, as_typed(binary)));
}

}  // namespace ordeal::harness
