#include "harness/spec/target/pace.h"

#include <algorithm>

namespace ordeal::harness {

using namespace std::chrono_literals;

Pace::Duration Pace::stretch(Duration time) const {
  return time + std::chrono::round<std::chrono::milliseconds>(time * (slowdown - 1));
}

nemesis::DurationRange Pace::stretch(nemesis::DurationRange range, Duration limit) const {
  const auto limited = [&](Duration time) { return std::max(time, std::min(stretch(time), limit)); };
  return {limited(range.least), limited(range.most)};
}

// By Little's law, the mean latency during the calibration was the number of clients divided by the rate.
Pace::Duration Pace::request_timeout(Duration usual) const {
  if (max_rate <= 0) return usual;
  return std::max<Duration>(usual, std::chrono::round<std::chrono::milliseconds>(3s * calibration_clients / max_rate));
}

double Pace::limit_rate(double rate) const {
  return max_rate > 0 && (rate <= 0 || rate > max_rate) ? max_rate : rate;
}

Pace::Duration Pace::load_duration(Duration usual) const {
  constexpr int operations = 800;  // a verdict needs 100 that succeed, and most may fail
  const Duration for_operations =
      max_rate > 0 ? std::chrono::ceil<std::chrono::seconds>(operations * 1s / max_rate) : 0s;
  return std::max({stretch(usual), usual + 5 * extra_outage, for_operations});
}

void Pace::stretch_faults(nemesis::NemesisSpec& faults, Duration load) const {
  faults.lasting = stretch(faults.lasting, load / 3);
  for (nemesis::FaultSpec& fault : faults.faults) {
    if (fault.lasting) fault.lasting = stretch(*fault.lasting, load / 3);
    if (fault.when) fault.when->within = stretch({fault.when->within, fault.when->within}, load / 3).most;
  }
  // A fast system often elects a leader within the usual gaps. A slow one needs that time on top.
  if (!faults.episodes) {
    faults.interval = stretch(faults.interval) + extra_outage;
    return;
  }
  faults.episodes->apart = stretch(faults.episodes->apart, load);
  const nemesis::DurationRange calm = stretch(faults.episodes->calm, load);
  faults.episodes->calm = {calm.least + extra_outage, calm.most + extra_outage};
}

Pace pace_of(const Target& target, const std::map<std::string, std::string>& knobs) {
  constexpr double fast_rate = 1000, low_rate = 300;
  const Calibration measured = target.calibration.value_or(Calibration());
  if (measured == Calibration()) return {};
  // The first start usually includes an election and the setup, which a restart does not repeat.
  const std::chrono::duration<double> slowest = std::max(election_timeout(target, knobs), measured.startup / 2);
  const auto outage =
      std::chrono::round<std::chrono::milliseconds>(measured.startup + election_timeout(target, knobs) * 4 / 3);
  // The usual gaps between faults leave only moments to serve, which are enough only at a high rate.
  const auto tolerated = measured.rate > 0 && measured.rate < low_rate ? 0ms : 1500ms;
  return {.slowdown = std::max(1.0, slowest.count()),
          .max_rate = measured.rate < fast_rate ? measured.rate : 0,
          .extra_outage = std::max(0ms, outage - tolerated),
          .recovery = std::min(target.elects_within, recovery_bound(measured))};
}

// Without a choice for the timing knob, that of a choice that adds no arguments applies.
std::chrono::nanoseconds election_timeout(const Target& target, const std::map<std::string, std::string>& knobs) {
  const std::string knob(timing_knob);
  const auto chosen = knobs.find(knob);
  for (const auto& [choice, timeout] : target.election_timeouts) {
    if (choice.empty()) return timeout;
    if (chosen == knobs.end() ? target.knobs.at(knob).at(choice) == KnobChoice() : chosen->second == choice)
      return timeout;
  }
  return 1s;
}

// Without pre-vote, a node with an outdated log disrupts each election with a chance of one half, so a correct cluster
// may need many. Fifteen timeouts allow about eleven.
std::chrono::nanoseconds elects_within(const Target& target, const std::map<std::string, std::string>& knobs) {
  const std::chrono::nanoseconds timeout = election_timeout(target, knobs);
  const double slowdown = std::chrono::duration<double>(timeout) / election_timeout(target, {});
  const std::chrono::nanoseconds stretched =
      std::chrono::floor<std::chrono::milliseconds>(target.elects_within * slowdown);
  return std::max(target.elects_within, std::min(stretched, 15 * timeout));
}

Volume volume_of(const Target& target, std::string_view activity) {
  const auto at = static_cast<std::size_t>(std::ranges::find(sized_activities, activity) - sized_activities.begin());
  return target.calibration && at < sized_activities.size() ? target.calibration->volumes.at(at) : Volume();
}

// The availability check expects a usual recovery, here a restart and two elections, within a third of its bound.
std::chrono::nanoseconds recovery_bound(const Calibration& calibration) {
  return 3 * (calibration.startup + 2 * calibration.failover);
}

}  // namespace ordeal::harness
