// Provides the calibration of a build: from the target file, from --calibration, from the store, or by measuring it, in
// this order. A failed measurement is no error, so that the runs report what is wrong with the build. Use it while the
// process has a single thread.

#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/record/results/results.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

class Calibrator {
 public:
  struct Options {
    std::string given{};              // the value of --calibration
    std::filesystem::path store{};    // empty: nothing is measured or looked up
    std::filesystem::path scratch{};  // where the nodes keep their data; empty: in the store
  };
  explicit Calibrator(Options options) : options_(std::move(options)) {}

  // Adds the calibration to `file`. Returns the value of --calibration with which another process does the same;
  // empty: it needs none.
  std::string apply(TargetFile& file, const std::filesystem::path& binary, bool may_measure,
                    const std::vector<std::string>& hosts = {});

  std::vector<Results> take_failures() { return std::exchange(failures_, {}); }  // of the target, while it was measured

 private:
  Calibration find_or_measure(const TargetFile& file, const std::filesystem::path& binary, bool may_measure,
                              const std::vector<std::string>& hosts);

  Options options_;
  std::vector<Results> failures_;
  std::map<std::string, Calibration> known_;  // including failures, which the store does not keep
};

}  // namespace ordeal::harness
