#include "harness/campaign/coverage/coverage_collector.h"

#include <fmt/format.h>

#include <cstdlib>
#include <stdexcept>
#include <utility>

#include "harness/campaign/coverage/coverage_report.h"
#include "harness/record/directory/coverage_environment.h"

namespace ordeal::harness {

namespace fs = std::filesystem;

CoverageCollector::CoverageCollector(const Campaign& campaign, CampaignRow row, const fs::path& store,
                                     std::function<void(const std::string&)> print)
    : row_(std::move(row)), store_(fs::absolute(store)), print_(std::move(print)) {
  for (std::size_t position = 0; position < campaign.builds.size(); ++position) {
    Instrumented build{.report = {.position = position, .name = campaign.builds[position].name}, .toolchain = {}};
    try {
      build.toolchain = detect_coverage(campaign.builds[position].files);
      if (!build.toolchain) continue;
      build.report.limitation = build.toolchain->limitation();
      print_("collecting the code coverage of build " + build.report.name);
    } catch (const std::runtime_error& error) {
      warn(build, error.what());
    }
    builds_.emplace(position, std::move(build));
  }
}

void CoverageCollector::prepare(std::size_t build, RunSpec& run) {
  run.environment[coverage_variable] = "";
  if (!builds_.contains(build) || !builds_.at(build).toolchain) return;
  Instrumented& instrumented = builds_.at(build);
  if (run.limits.uses_hosts) return warn(instrumented, "Runs on remote hosts are not counted");
  const std::string request = instrumented.toolchain->request(), variable = request.substr(0, request.find('='));
  if (std::getenv(variable.c_str()) != nullptr)
    return warn(instrumented, variable + " is set, so the nodes write their counters there; unset it");
  run.environment[coverage_variable] = request;
}

Behaviors CoverageCollector::collect(std::size_t build, const fs::path& run) {
  try {
    if (builds_.contains(build) && builds_.at(build).toolchain) merge(builds_.at(build), run);
  } catch (const std::runtime_error& error) {
    warn(builds_.at(build), fmt::format("At least one run is not counted: {}", error.what()));
  }
  Behaviors behaviors = load_behaviors(run);
  std::error_code ignored;  // the nodes of a run that hung may still be writing
  fs::remove_all(run / coverage_directory, ignored);
  return behaviors;
}

void CoverageCollector::merge(const Instrumented& build, const fs::path& run) const {
  const fs::path merged = counters_of(build), next = merged.string() + ".new";
  CoverageToolchain::Paths inputs;
  std::error_code no_data;
  for (const fs::directory_entry& node : fs::directory_iterator(run / coverage_directory, no_data)) {
    if (node.is_directory() && !fs::is_empty(node)) inputs.push_back(node);
  }
  if (inputs.empty()) return;
  if (fs::exists(merged)) inputs.push_back(merged);
  fs::remove_all(next);
  fs::create_directories(next);
  build.toolchain->merge(inputs, next);
  fs::remove_all(merged);
  fs::rename(next, merged);
}

void CoverageCollector::finish(CampaignIndex& index) {
  for (auto& [position, build] : builds_) {
    const fs::path counters = counters_of(build);
    CodeCoverage coverage;
    try {
      if (build.toolchain && fs::exists(counters)) coverage = build.toolchain->read(counters);
    } catch (const std::exception& error) {
      warn(build, error.what());
    }
    save_code_coverage(build.report, coverage, store_, row_, index);
    if (!coverage.empty()) fs::remove_all(counters);  // otherwise the user can still try another tool on them
    fs::remove_all(counters.string() + ".new");
  }
}

fs::path CoverageCollector::counters_of(const Instrumented& build) const {
  return store_ / row_.folder / coverage_file(build.report, "counters");
}

void CoverageCollector::warn(Instrumented& build, const std::string& error) const {
  if (!build.report.error.empty()) return;
  build.report.error = error;
  print_(fmt::format("warning: code coverage of build {}: {}", build.report.name, error));
}

}  // namespace ordeal::harness
