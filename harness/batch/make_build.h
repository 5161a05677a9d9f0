// Makes the program of a campaign's build: checks out its revision, and runs its command. From the main thread only.

#pragma once

#include <filesystem>

#include <string>
#include <vector>

namespace ordeal::harness {

// One of the builds that are compared: a program, or another target. For empty fields the plan's values apply.
struct BuildRecipe {
  std::string name{};
  std::string target{};
  std::string binary{};      // a path; with `revision` relative to its checkout
  std::string command{};     // a shell command that builds the program first
  std::string repository{};  // only with `revision`: the Git repository from which it is checked out
  std::string revision{};
  std::vector<std::filesystem::path> files{};  // its programs and libraries; parse_campaign() leaves it empty
};

struct MadeBuild {
  std::filesystem::path binary{};  // empty: the target's own is used
  std::string commit{};            // the hash of the revision, if the build has one
};

// Each pair of commit and command has its own clone in `store`/builds, or in the temporary directory `clones`. A clone
// is reused only if the command has succeeded in it. Without a revision, the command always runs, in the working
// directory. Throws std::runtime_error, which reports what failed and where its output is.
MadeBuild make_build(const BuildRecipe& build, const std::filesystem::path& store,
                     const std::filesystem::path& clones = {});

}  // namespace ordeal::harness
