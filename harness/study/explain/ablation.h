// Finds what a failure needs by taking away one factor at a time. Pure except for the runs that it requests; one
// thread.
//
//   script                                 failed
//   partition, clock, power failure        9 of 10
//   partition, clock, kill                 2 of 2     unsynced writes are not needed; continue with this script
//   partition, kill                        2 of 3     neither is the clock; continue
//   partition, pause                       0 of 10    the restart is needed
//
// Continuing with the smaller script matters if either of two faults would do: neither is needed beside the other.

#pragma once

#include <functional>

#include "harness/spec/script/script.h"
#include "harness/spec/target/target.h"
#include "harness/verdict/diagnosis/experiments.h"

namespace ordeal::harness {

struct AblationOptions {
  // Runs the script at most `runs` times, or until it has failed `failures` times. Counts only conclusive runs.
  std::function<Rate(const script::Script& script, int runs, int failures)> run;
  std::function<bool()> time_is_up = [] { return false; };
  std::function<void(const Experiment&)> report = [](const Experiment&) {};
  int runs = 10;           // on each side of a comparison; twice as many if that decides nothing
  bool is_outage = false;  // clients that avoid followers would notice fewer outages
};

// `rate` is what has been measured of `failing`.
std::vector<Experiment> ablate(script::Script failing, Rate rate, const Target& target, const AblationOptions& options);

}  // namespace ordeal::harness
