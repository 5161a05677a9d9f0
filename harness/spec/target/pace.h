// Scales times and rates to a target's calibration. Pure; any thread.
//
// The constants in plans and generators suit a system that starts and elects within a second, and commits a thousand
// writes per second. Nothing changes for such a system, or for one without a calibration. For example:
//
//   election timeout   rate     a fault of 400 ms   a request timeout of 100 ms   unlimited load
//   300 ms             5000/s   400 ms              100 ms                        unlimited
//   5 s                20/s     2 s                 1.5 s                         20/s

#pragma once

#include <chrono>
#include <map>
#include <string>

#include "harness/spec/target/target.h"
#include "nemesis/plan/schedule.h"

namespace ordeal::harness {

inline constexpr int calibration_clients = 10;  // Calibration::rate is what this many clients achieve together

// Whether a simulated run can afford it in one step. More is several times cheaper in real time.
inline bool is_cheap(Volume volume) {
  return volume.writes <= 2000 && volume.writes * volume.value_bytes <= 4 << 20;
}

struct Pace {
  using Duration = std::chrono::nanoseconds;

  double slowdown = 1;       // of elections and restarts; at least 1
  double max_rate = 0;       // operations per second; 0: no limit
  Duration extra_outage{0};  // how much longer than a fast system it needs to restart and elect a leader
  Duration recovery{0};      // no default bound on an outage may be shorter

  Duration stretch(Duration time) const;
  nemesis::DurationRange stretch(nemesis::DurationRange range, Duration limit) const;
  Duration request_timeout(Duration usual) const;  // idempotent
  double limit_rate(double rate) const;            // 0: unlimited
  // Leaves time for as many faults as `usual` does on a fast system, and for enough operations to reach a verdict.
  Duration load_duration(Duration usual) const;
  // Spreads generated faults, so that the cluster has time to serve between them.
  void stretch_faults(nemesis::NemesisSpec& faults, Duration load) const;
};

Pace pace_of(const Target& target, const std::map<std::string, std::string>& knobs = {});

// With these choices of knobs. One second if it is neither declared nor measured.
std::chrono::nanoseconds election_timeout(const Target& target, const std::map<std::string, std::string>& knobs);

// Target::elects_within, or longer if these knobs make elections slower than usual.
std::chrono::nanoseconds elects_within(const Target& target, const std::map<std::string, std::string>& knobs);

// What causes one of the sized_activities; unknown for any other name, and without a calibration.
Volume volume_of(const Target& target, std::string_view activity);

// How long clients may have to wait after a fault.
std::chrono::nanoseconds recovery_bound(const Calibration& calibration);

}  // namespace ordeal::harness
