// The folder of a run, `store/<plan>/<UTC time>-<seed>/`, and the links `store/<plan>/latest` and `store/latest`. One
// thread at a time.

#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

namespace ordeal::harness {

struct Results;

class RunDirectory {
 public:
  // Creates STORE/PLAN/TIME-SEED. If the name is taken, appends `-2`, `-3`... Throws std::runtime_error,
  // naming the path and the cure, if the store cannot be written.
  static RunDirectory create(const std::filesystem::path& store, const std::string& plan, std::uint64_t seed,
                             std::chrono::system_clock::time_point now);
  // For a directory from create(): points STORE/latest and STORE/PLAN/latest at it.
  void mark_latest() const;
  // Makes exactly this folder, and no links to it. Throws if it exists and is not empty.
  static RunDirectory create_at(const std::filesystem::path& path);
  // Opens an existing folder, to judge it again. Does not check its contents.
  explicit RunDirectory(std::filesystem::path path) : path_(std::move(path)) {}

  const std::filesystem::path& path() const { return path_; }
  std::filesystem::path plan() const { return path_ / "plan.yaml"; }
  std::filesystem::path target() const { return path_ / "target.yaml"; }
  std::filesystem::path schedule() const { return path_ / "schedule.jsonl"; }
  std::filesystem::path scenario() const { return path_ / "scenario.yaml"; }
  std::filesystem::path test() const { return path_ / "test.json"; }
  std::filesystem::path inputs() const { return path() / "inputs.txt"; }  // the files that the nodes read
  std::filesystem::path history() const;                                  // or history.jsonl.zst, if only that exists
  // The history that test commands wrote, on the clock of the run. The check creates it.
  std::filesystem::path operations() const { return path_ / "operations.jsonl"; }
  std::filesystem::path shrunk_plan() const { return path_ / "shrunk.yaml"; }
  std::filesystem::path shrunk_scenario() const { return path_ / "shrunk-scenario.yaml"; }
  std::filesystem::path regression() const { return path_ / "regression.yaml"; }
  std::filesystem::path not_shrunk() const { return path_ / "not-shrunk.txt"; }  // why `ordeal shrink` gave up
  // How the user named the target. Bundles omit it, because it is a local path.
  std::filesystem::path target_origin() const { return path_ / "target-origin.txt"; }
  std::filesystem::path experiments() const { return path_ / "experiments.json"; }
  std::filesystem::path causality() const { return path_ / "causality.json"; }
  std::filesystem::path results() const { return path_ / "results.json"; }
  std::filesystem::path junit() const { return path_ / "junit.xml"; }
  std::filesystem::path report() const { return path_ / "report.html"; }
  std::filesystem::path log() const { return path_ / "ordeal.log"; }

 private:
  std::filesystem::path path_;
};

// Replaces the whole file in one step, so that a reader sees the old or the new content, never a part. Throws
// std::system_error, naming the file and the cure.
void write_file(const std::filesystem::path& file, std::string_view content);

// Throws std::system_error "No space left on device", naming the folder and the cure, if less than 64 KiB are free
// there, or no new file is possible. A node that fails to write then is not to blame.
void require_space(const std::filesystem::path& folder);

// What the run's results.json says. Throws what read_file() and results_from_json() throw.
Results results_in(const RunDirectory& folder);

// For the names of folders: "20261226T075656Z".
std::string time_stamp(std::chrono::system_clock::time_point time = std::chrono::system_clock::now());

// The path as a person would type it: relative if it is below the working directory, otherwise absolute.
std::string as_typed(const std::filesystem::path& path);

// Reads a whole file. Throws std::system_error naming the file.
std::string read_file(const std::filesystem::path& file);

}  // namespace ordeal::harness
