// Collects what the runs of a campaign have reached. The counters of each run are merged at once into one set per
// build, so disk use does not grow with the runs, and --resume finds them. A failing tool never fails the campaign: the
// reports name the error. One thread.

#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "harness/batch/run_spec.h"
#include "harness/campaign/campaign.h"
#include "harness/campaign/coverage/toolchain.h"
#include "harness/campaign/index/campaign_index.h"

namespace ordeal::harness {

class CoverageCollector {
 public:
  CoverageCollector(const Campaign& campaign, CampaignRow row, const std::filesystem::path& store,
                    std::function<void(const std::string&)> print);

  void prepare(std::size_t build, RunSpec& run);
  // Removes the coverage data from the directory of a run that has ended.
  Behaviors collect(std::size_t build, const std::filesystem::path& run);
  // Saves the code coverage (coverage_report.h), and then deletes the counters.
  void finish(CampaignIndex& index);

 private:
  struct Instrumented {
    BuildCoverage report;
    std::unique_ptr<CoverageToolchain> toolchain;  // nullptr: the report has an error
  };

  std::filesystem::path counters_of(const Instrumented& build) const;
  void merge(const Instrumented& build, const std::filesystem::path& run) const;
  void warn(Instrumented& build, const std::string& error) const;  // keeps and prints only the first error

  CampaignRow row_;
  std::filesystem::path store_;
  std::function<void(const std::string&)> print_;
  std::map<std::size_t, Instrumented> builds_;
};

}  // namespace ordeal::harness
