#include "harness/batch/import/calibrator.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include "harness/cluster/builds/version.h"
#include "harness/record/directory/run_directory.h"
#include "harness/run/measure_target.h"
#include "harness/run/process/interruption.h"
#include "harness/spec/target/limits_section.h"
#include "harness/text/quantities.h"
#include "harness/text/sha256.h"
#include "os/log.h"

namespace ordeal::harness {

namespace fs = std::filesystem;

std::string Calibrator::apply(TargetFile& file, const fs::path& binary, bool may_measure,
                              const std::vector<std::string>& hosts) {
  const Calibration calibration = options_.given.empty() ? find_or_measure(file, binary, may_measure, hosts)
                                                         : parse_calibration(options_.given, "--calibration");
  if (file.target.calibration || calibration == Calibration()) return options_.given;
  file = with_calibration(std::move(file), calibration);
  return to_yaml(calibration);
}

Calibration Calibrator::find_or_measure(const TargetFile& file, const fs::path& binary, bool may_measure,
                                        const std::vector<std::string>& hosts) {
  const fs::path cache = options_.store / ".calibration";
  if (file.target.calibration || options_.store.empty() || (!may_measure && !fs::exists(cache))) return {};
  const std::string setting = fmt::format("{}\n{}\n{}", file.yaml, binary.string(), fmt::join(hosts, " "));
  if (known_.contains(setting)) return known_.at(setting);
  const std::string key = sha256_of_text(setting + build_of(file.target, binary).sha256).substr(0, 16);
  const fs::path stored = cache / (key + ".yaml");
  const std::string failover_limit = duration_text(file.target.elects_within);
  if (!fs::exists(stored)) {
    if (!may_measure || interrupted()) return {};
    os::log_info(
        "calibrating {}: measuring how fast it starts, writes and recovers; a failover may take {} (`elects-within`)",
        file.target.name, failover_limit);
    const fs::path directory = fs::absolute(options_.scratch.empty() ? cache : options_.scratch) /
                               fmt::format("{}-{}-{}", key, time_stamp(), ::getpid());
    const Calibration measured = measure_target(file, binary, hosts, directory);
    if (const RunDirectory run(directory); fs::exists(run.results()) && !results_in(run).fingerprint.empty()) {
      failures_.push_back(results_in(run));
      return known_[setting] = measured;  // storing it would hide the failure from the next command
    }
    if (measured == Calibration() || interrupted()) return known_[setting];
    std::error_code ignored;  // leftover files do no harm
    if (measured.failover.count() > 0) fs::remove_all(directory, ignored);
    fs::create_directories(cache);
    write_file(stored, to_yaml(measured) + "\n");
  }
  const Calibration calibration = parse_calibration(read_file(stored), stored.string());
  os::log_info("calibration: {}; delete {} to measure again", to_yaml(calibration), as_typed(stored));
  os::log_info("bounds: {} for a plain failover, and {} for any outage in a generated test; `elects-within` sets both",
               failover_limit, duration_text(with_calibration(file, calibration).target.elects_within));
  return known_[setting] = calibration;
}

}  // namespace ordeal::harness
