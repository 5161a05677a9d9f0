// One run of a batch: a test, its place and its limits. Any thread.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <map>
#include <string>

#include "harness/batch/import/test_request.h"
#include "harness/record/directory/test.h"

namespace ordeal::harness {

inline constexpr int slowest_simulation = 5;  // times as long as in real time, under an unlimited load

struct RunLimits {
  std::chrono::nanoseconds timeout = std::chrono::minutes(5);  // a run that takes longer has hung
  bool uses_hosts = false;                                     // two runs on the same hosts would disturb each other
  bool is_long = false;   // the batch does not wait for it in order to repeat a run alone
  bool is_heavy = false;  // it may overload the machine by itself
};

RunLimits limits_of(const Test& test);

struct RunSpec {
  std::size_t id = 0;  // for the client of the batch
  Test test{};
  std::string rejection{};  // why there is no test; the batch reports that as the outcome
  bool print_steps = false;
  std::map<std::string, std::string> environment{};  // added to that of this process
  RunLimits limits = limits_of(test);
  // Set one of these. The batch replaces `directory`, or creates a new run directory in `series`, which is STORE/NAME.
  std::filesystem::path directory{}, series{};
};

// The tests of one file or generator on one build.
struct TestSource {
  TestRequest request{};
  std::function<Test(const TestRequest&)> load{};

  // A seed that gives no valid test becomes a rejected run, so that the other seeds still run.
  RunSpec run(std::uint64_t seed, std::optional<std::chrono::nanoseconds> time_limit = std::nullopt) const;
};

}  // namespace ordeal::harness
