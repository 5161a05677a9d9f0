// Packs a failed run for a bug report. The archive holds a run directory with ISSUE.md, bundle.json and the target's
// files, without local paths (local_paths.h) or secrets. The run is not changed. Main thread only.

#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/record/directory/run_directory.h"
#include "harness/record/results/rate.h"

namespace ordeal::harness {

struct BundleOptions {
  std::filesystem::path archive;
  std::vector<std::filesystem::path> extra{};  // absolute paths of further files that the target needs
  std::filesystem::path shipped{};             // the directory of ordeal's own targets and adapters
  std::string harness_version{};
  std::string tested_version{};  // replaces the recorded version, unless it is empty
  Rate campaign_replays{};
  std::string commit{};  // of the build; empty: unknown
};

struct WrittenBundle {
  std::string issue;
  std::vector<std::filesystem::path> target_files;
  std::vector<std::string> notes;        // what was left out or changed
  std::vector<std::string> hints;        // how the sender can improve the issue
  std::vector<std::string> to_review{};  // the configuration files and environment variables in the bundle
  std::filesystem::path binary{};        // the tested program, if a replay finds it neither in the bundle nor by name
};

// Replaces the archive in one step. Throws ConfigError if the run did not fail or is too large.
WrittenBundle write_bundle(const RunDirectory& run, const BundleOptions& options);

}  // namespace ordeal::harness
