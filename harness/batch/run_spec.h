// Describes one run of a plan or scenario, and builds the command line that executes it. Any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::harness {

struct Plan;
struct Target;
namespace script {
struct Script;
}

inline constexpr int slowest_simulation = 5;  // times as long as in real time, under an unlimited load

struct RunLimits {
  std::chrono::nanoseconds timeout = std::chrono::minutes(5);  // a run that takes longer has hung
  bool uses_hosts = false;                                     // two runs on the same hosts would disturb each other
  bool is_long = false;   // the batch does not wait for it in order to repeat a run alone
  bool is_heavy = false;  // it may overload the machine by itself
};

RunLimits limits_of(const Plan& plan);
RunLimits limits_of(const script::Script& compiled);
// Reads the file, and throws ConfigError if it is invalid. `random` and `varied` get generous limits.
RunLimits limits_of_scenario(const std::filesystem::path& file, const Target& target);

// Empty fields keep the values of the plan or scenario.
struct RunSpec {
  std::size_t id = 0;  // for the client of the batch
  bool is_scenario = false;
  std::string file{};  // a path or a name, as on the command line
  std::string target{};
  std::filesystem::path binary{};
  std::optional<std::uint64_t> seed{};
  std::vector<std::string> overrides{};              // plans only: PATH=VALUE
  std::filesystem::path schedule{};                  // plans only
  std::vector<std::string> without{};                // scenarios that `varied` must not modify
  bool print_steps = false;                          // scenarios only
  std::optional<std::chrono::seconds> time_limit{};  // scenarios only: no step starts later
  bool compact = false;
  bool deterministic = false;
  std::filesystem::path simulation{};                // as in RunRequest
  std::string calibration{};                         // the value of --calibration
  std::map<std::string, std::string> environment{};  // added to that of this process
  RunLimits limits{};
  // Set one of these. The batch replaces `directory`, or creates a new run directory in `series`, which is STORE/NAME.
  std::filesystem::path directory{}, series{};
};

// `program` is the path of ordeal.
std::vector<std::string> command_line(const std::filesystem::path& program, const RunSpec& run);

}  // namespace ordeal::harness
