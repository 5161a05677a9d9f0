#include "harness/campaign/make_build.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <stdexcept>

#include <cerrno>
#include <system_error>
#include "harness/children/last_words.h"
#include "harness/run/directory/run_folder.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

constexpr auto longest_build = std::chrono::hours(2);

class Maker {
 public:
  Maker(const CampaignBuild& build, const fs::path& store, const std::function<bool()>& interrupted)
      : build_(build), builds_(fs::absolute(store) / "builds"), interrupted_(interrupted) {}

  fs::path make() {
    const bool is_revision = !build_.revision.empty();
    const fs::path folder = is_revision ? checkout() : fs::current_path();
    const fs::path binary = build_.binary.empty() ? fs::path() : folder / build_.binary;
    if (!build_.command.empty() && !(is_revision && fs::exists(binary))) {
      run({"/bin/sh", "-c", build_.command}, folder);
    }
    if (!binary.empty() && ::access(binary.c_str(), X_OK) != 0) {
      throw std::runtime_error(fmt::format("build {}: {} is missing or not executable", build_.name, as_typed(binary)));
    }
    return binary;
  }

 private:
  // Names of branches may contain slashes.
  fs::path log() const {
    std::string name = build_.name;
    std::ranges::replace(name, '/', '-');
    return builds_ / (name + ".log");
  }

  // Each revision has its own clone, so that it need not be built again the next night.
  fs::path checkout() {
    const std::string repository = fs::absolute(build_.repository).string();
    fs::create_directories(builds_);
    fs::remove(log());
    run({"git", "-C", repository, "rev-parse", "--verify", "--end-of-options", build_.revision + "^{commit}"});
    const std::string commit = last_words(log());
    const fs::path folder = builds_ / commit;
    if (fs::exists(folder)) return folder;
    const std::string fresh = folder.string() + ".new";
    fs::remove_all(fresh);
    run({"git", "clone", "--quiet", "--no-checkout", repository, fresh});
    run({"git", "-C", fresh, "checkout", "--quiet", "--detach", commit});
    fs::rename(fresh, folder);
    return folder;
  }

  void run(const std::vector<std::string>& command, const fs::path& directory = {}) {
    fs::create_directories(builds_);
    const os::Descriptor output = os::open_file(log(), O_WRONLY | O_CREAT | O_APPEND);
    if (!output.is_open()) throw std::system_error(errno, std::generic_category(), "cannot write " + as_typed(log()));
    os::Process process({.arguments = command,
                         .directory = directory,
                         .output = output.get(),
                         .errors = output.get(),
                         .dies_with_thread = true});
    const auto deadline = std::chrono::steady_clock::now() + longest_build;
    do {
      if (interrupted_()) throw std::runtime_error(fmt::format("build {}: interrupted", build_.name));
      if (std::chrono::steady_clock::now() > deadline) process.kill();
    } while (!process.await_exit(std::chrono::milliseconds(250)));
    if (process.wait() == 0) return;
    throw std::runtime_error(fmt::format("build {}: {}: {} (full log: {})", build_.name,
                                         os::describe_status(process.wait()), last_words(log()), as_typed(log())));
  }

  const CampaignBuild& build_;
  const fs::path builds_;
  const std::function<bool()>& interrupted_;
};

}  // namespace

fs::path make_build(const CampaignBuild& build, const fs::path& store, const std::function<bool()>& interrupted) {
  return Maker(build, store, interrupted).make();
}

}  // namespace ordeal::harness
