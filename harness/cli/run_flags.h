// Flags that commands which run clusters share.

#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/spec/schema/flag_duration.h"

namespace CLI {
class App;
class Validator;
}  // namespace CLI

namespace ordeal::harness {

// --store DIR, else $ORDEAL_STORE, else ./store. `keeps` says in the help what is kept there.
void add_store(CLI::App& app, std::string& store, const std::string& keeps);

// --calibration VALUES, for Calibrator.
void add_calibration(CLI::App& app, std::string& calibration);

// --pcap, for this process and every run that it starts.
void add_pcap(CLI::App& app);
void add_trust(CLI::App& app);  // for require_consent()

void add_deterministic(CLI::App& app, bool& deterministic);

// --time-limit DURATION. A number without a unit means seconds, as in Jepsen.
void add_time_limit(CLI::App& app, std::optional<std::chrono::nanoseconds>& limit, const std::string& help);

// --jobs N, for BatchOptions. `by_default` describes the initial value of `jobs`.
void add_jobs(CLI::App& app, int& jobs, const std::string& by_default = "as many as the machine sustains");

// Checks a flag that takes seeds: whole numbers from 0. CLI11 alone reads -1 as 18446744073709551615, and 010 as 8.
CLI::Validator seed_number();

// --set PATH=VALUE, as often as it is given.
void add_set(CLI::App& app, std::vector<std::string>& overrides,
             const std::string& help = "Override a key of the plan, such as nodes=3 (repeatable)");

// --target TARGET: plays the plan on another system than it names. Appended to `overrides` like a `--set`, so the app
// must have that flag already.
void add_target(CLI::App& app, std::vector<std::string>& overrides);

// --maelstrom FILE [--workload NAME]: calls `select` with the shipped target for that workload, and with FILE. The app
// must already have the options that this replaces.
void add_maelstrom(CLI::App& app,
                   const std::function<void(const std::string& target, const std::string& binary)>& select);

// Flags that users of Jepsen know: --concurrency 2n --nodes n1,n2,n3 --rate 100. Each is appended to
// `overrides` like a `--set`, so the app must have that flag already.
void add_jepsen_flags(CLI::App& app, std::vector<std::string>& overrides);

}  // namespace ordeal::harness
