#include "harness/record/results/run_samples.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cassert>
#include <charconv>

namespace ordeal::harness {
namespace {

std::string_view take_csv_part(std::string_view& text, char separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

bool take_csv_number(std::string_view& line, auto& number) {
  const std::string_view field = take_csv_part(line, ',');
  return std::from_chars(field.data(), field.data() + field.size(), number).ec == std::errc();
}

}  // namespace

std::string log_column(const std::string& node, const std::string& file) {
  return node + "/" + file;
}
std::string sent_column(const std::string& from, const std::string& to) {
  return from + ">" + to + " sent";
}
std::string delivered_column(const std::string& from, const std::string& to) {
  return from + ">" + to + " delivered";
}

RunSamples::RunSamples(std::vector<std::string> columns, std::size_t most_values)
    : columns_(std::move(columns)), most_values_(most_values) {}

RunSamples RunSamples::from_csv(std::string_view text) {
  RunSamples all{std::vector<std::string>()};
  std::string_view header = take_csv_part(text, '\n');
  for (take_csv_part(header, ','); !header.empty();) all.columns_.emplace_back(take_csv_part(header, ','));
  for (std::int64_t time = 0, previous = 0; !text.empty(); previous = time) {
    std::string_view line = take_csv_part(text, '\n');
    std::vector<std::uint64_t> values(all.columns_.size());
    if (!take_csv_number(line, time) || time < previous) break;
    if (!std::ranges::all_of(values, [&](std::uint64_t& value) { return take_csv_number(line, value); })) break;
    all.add(Time(time), std::move(values));
  }
  return all;
}

std::string RunSamples::to_csv() const {
  std::string text = fmt::format("time_ns,{}\n", fmt::join(columns_, ","));
  for (const Sample& sample : samples_)
    text += fmt::format("{},{}\n", sample.time.count(), fmt::join(sample.values, ","));
  return text;
}

void RunSamples::add(Time time, std::vector<std::uint64_t> values) {
  assert(values.size() == columns_.size());
  for (std::size_t at = 0; !samples_.empty() && at < values.size(); ++at)
    values[at] = std::max(values[at], samples_.back().values[at]);
  samples_.push_back({time, std::move(values)});
  if (samples_.size() * columns_.size() <= most_values_) return;
  for (std::size_t at = 1; at < samples_.size() / 2; at += 2) samples_[at].values.clear();
  std::erase_if(samples_, [](const Sample& sample) { return sample.values.empty(); });
}

std::size_t RunSamples::index_of(const std::string& column) const {
  return static_cast<std::size_t>(std::ranges::find(columns_, column) - columns_.begin());
}

std::optional<std::uint64_t> RunSamples::increase(const std::string& column, Time from, Time to) const {
  const std::size_t at = index_of(column);
  const auto first = std::ranges::lower_bound(samples_, from, {}, &Sample::time);
  const auto end = std::ranges::upper_bound(samples_, to, {}, &Sample::time);
  if (at == columns_.size() || end - first < 2) return std::nullopt;
  return (end - 1)->values[at] - first->values[at];
}

std::optional<std::pair<RunSamples::Time, RunSamples::Time>> RunSamples::reached(const std::string& column,
                                                                                 std::uint64_t value) const {
  const std::size_t at = index_of(column);
  if (at == columns_.size()) return std::nullopt;
  const auto found = std::ranges::partition_point(samples_, [&](const Sample& one) { return one.values[at] < value; });
  if (found == samples_.end()) return std::nullopt;
  return std::pair(found == samples_.begin() ? Time(0) : (found - 1)->time, found->time);
}

}  // namespace ordeal::harness
