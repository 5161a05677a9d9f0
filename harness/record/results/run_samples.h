// Counters that only grow, sampled during a run: the sizes of the logs and the packets on each link. This is the
// content of samples.csv. Pure; one thread at a time.

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::harness {

inline constexpr const char* samples_file = "samples.csv";

// The names of the columns: "n1/stderr.log", "n1>n2 sent", "n1>n2 delivered".
std::string log_column(const std::string& node, const std::string& file);
std::string sent_column(const std::string& from, const std::string& to);
std::string delivered_column(const std::string& from, const std::string& to);

class RunSamples {
 public:
  using Time = std::chrono::nanoseconds;

  RunSamples() = default;
  // Beyond `most_values`, every other sample of the older half is dropped.
  explicit RunSamples(std::vector<std::string> columns, std::size_t most_values = 1'000'000);
  static RunSamples from_csv(std::string_view text);  // up to the first damaged line
  std::string to_csv() const;

  void add(Time time, std::vector<std::uint64_t> values);  // one value per column

  // Between the first and the last sample within the interval; nullopt: there are fewer than two.
  std::optional<std::uint64_t> increase(const std::string& column, Time from, Time to) const;
  // The times of the two samples between which the counter reached `value`; nullopt: it was never seen to.
  std::optional<std::pair<Time, Time>> reached(const std::string& column, std::uint64_t value) const;

 private:
  struct Sample {
    Time time;
    std::vector<std::uint64_t> values;
  };
  std::size_t index_of(const std::string& column) const;

  std::vector<std::string> columns_;
  std::size_t most_values_ = 0;
  std::vector<Sample> samples_;
};

}  // namespace ordeal::harness
