// What a user specifies to get a test: on the command line, or in a campaign. Plain values; any thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::harness {

enum class TestFormat : std::uint8_t { plan, scenario };

// Empty fields keep the values of the file.
struct TestRequest {
  TestFormat format = TestFormat::plan;
  std::string name{};  // a path, or the name of a shipped file or a generator
  std::string target{};
  std::string binary{};
  std::optional<std::uint64_t> seed{};
  std::vector<std::string> overrides{};  // PATH=VALUE
  std::string schedule{};                // a schedule.jsonl that replaces the generated faults
  std::vector<std::string> without{};    // shipped scenarios that `all` leaves out
  std::optional<std::chrono::nanoseconds> time_limit{};
  std::string simulation{};  // a simulation.json whose run is repeated
  bool deterministic = false, keep_going = false, compact = false;
  bool is_in_suite = false;     // many directed tests run, which makes a calibration worth its time
  std::string store = "store";  // only for the repeat command
};

}  // namespace ordeal::harness
