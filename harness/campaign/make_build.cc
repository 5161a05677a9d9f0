#include "harness/campaign/make_build.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <stdexcept>

#include "harness/children/crew.h"
#include "harness/children/last_words.h"
#include "harness/cluster/child_status.h"
#include "harness/run/directory/run_folder.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

constexpr auto longest_build = std::chrono::hours(2);

// Runs the words unchanged in that folder; the shell only changes into it.
std::vector<std::string> in_folder(const fs::path& folder, const std::vector<std::string>& words) {
  std::vector<std::string> all{"/bin/sh", "-c", "cd \"$0\" && exec \"$@\"", folder.string()};
  all.insert(all.end(), words.begin(), words.end());
  return all;
}

class Maker {
 public:
  Maker(const CampaignBuild& build, const fs::path& store, const std::function<bool()>& interrupted)
      : build_(build), builds_(fs::absolute(store) / "builds"), interrupted_(interrupted) {}

  fs::path make() {
    const bool is_revision = !build_.revision.empty();
    const fs::path folder = is_revision ? checkout() : fs::current_path();
    const fs::path binary = build_.binary.empty() ? fs::path() : folder / build_.binary;
    if (!build_.command.empty() && !(is_revision && fs::exists(binary))) {
      run(in_folder(folder, {"/bin/sh", "-c", build_.command}));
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
    run({"/usr/bin/env", "git", "-C", repository, "rev-parse", "--verify", "--end-of-options",
         build_.revision + "^{commit}"});
    const std::string commit = last_words(log());
    const fs::path folder = builds_ / commit;
    if (fs::exists(folder)) return folder;
    const std::string fresh = folder.string() + ".new";
    fs::remove_all(fresh);
    run({"/usr/bin/env", "git", "clone", "--quiet", "--no-checkout", repository, fresh});
    run({"/usr/bin/env", "git", "-C", fresh, "checkout", "--quiet", "--detach", commit});
    fs::rename(fresh, folder);
    return folder;
  }

  void run(const std::vector<std::string>& words) {
    fs::create_directories(builds_);
    ChildCrew crew;
    crew.start({.id = 0, .words = words, .output = log(), .patience = longest_build});
    while (crew.size() > 0) {
      if (interrupted_()) throw std::runtime_error(fmt::format("build {}: interrupted", build_.name));
      for (const ChildCrew::Ended& ended : crew.wait()) {
        if (ended.wait_status == 0) continue;
        throw std::runtime_error(fmt::format("build {}: {}: {} (full log: {})", build_.name,
                                             describe_status(ended.wait_status), last_words(log()), as_typed(log())));
      }
    }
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
