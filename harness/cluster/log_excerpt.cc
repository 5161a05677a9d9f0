#include "harness/cluster/log_excerpt.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <tuple>
#include <utility>

#include "harness/cluster/log_tail.h"
#include "harness/cluster/log_time.h"
#include "harness/cluster/node_log.h"
#include "harness/cluster/printable.h"

namespace ordeal::harness {
namespace {

using std::chrono::nanoseconds;

constexpr std::size_t lines_before = 1;  // lines of a log from before the chosen time

// The time in a line of the harness: 29 ms in "starting n1 at 0.029 s: raftd ...".
std::optional<nanoseconds> time_of_mark(std::string_view mark) {
  const std::size_t at = mark.find(" at ");
  if (at == std::string_view::npos) return std::nullopt;
  double seconds = 0;
  const char* begin = mark.data() + at + 4;
  const auto read = std::from_chars(begin, mark.data() + mark.size(), seconds);
  if (read.ec != std::errc() || !std::isfinite(seconds) || std::abs(seconds) > 1e9) return std::nullopt;
  return nanoseconds(static_cast<std::int64_t>(seconds * 1e9));
}

// Converts the times of a log to the clock of the history.
class LogClock {
 public:
  explicit LogClock(nanoseconds zero) : zero_(zero) {}

  void started(nanoseconds time) { started_ = time; }

  nanoseconds on_history(nanoseconds wall) {
    if (started_) {
      const nanoseconds begin = wall - *std::exchange(started_, std::nullopt);
      if (zero_.count() == 0) {
        begin_ = begin_ ? std::min(*begin_, begin) : begin;
      } else {
        // Time zones differ by full quarters of an hour. The rest is the time that the node took to its first line.
        constexpr nanoseconds quarter = std::chrono::minutes(15);
        const double quarters = std::round(std::chrono::duration<double>(begin - zero_) / quarter);
        begin_ = zero_ + static_cast<std::int64_t>(quarters) * quarter;
      }
    }
    return wall - begin_.value_or(zero_);
  }

 private:
  nanoseconds zero_;
  std::optional<nanoseconds> started_, begin_;
};

// Chooses among the lines of one log.
class Choice {
 public:
  explicit Choice(const LogExcerptOptions& options) : options_(options) {}

  void add(LogLine line) {
    const auto [first, last] = std::ranges::minmax(options_.moments);
    if (line.time > last + options_.after) return;
    if (line.time < first - options_.before) {
      before_.push_back(std::move(line));
      if (before_.size() > lines_before) before_.erase(before_.begin());
      return;
    }
    chosen_.push_back(std::move(line));
    if (chosen_.size() >= 64 * std::max<std::size_t>(options_.per_node, 1)) keep_nearest();
  }

  std::vector<LogLine> take() {
    keep_nearest();
    std::vector<LogLine> all = std::move(before_);
    std::ranges::move(chosen_, std::back_inserter(all));
    std::ranges::sort(all, {}, &LogLine::number);
    return all;
  }

 private:
  void keep_nearest() {
    if (chosen_.size() <= options_.per_node) return;
    const auto distance = [&](const LogLine& line) {
      nanoseconds least = nanoseconds::max();
      for (const nanoseconds moment : options_.moments) {
        least = std::min(least, std::chrono::abs(moment - line.time));
      }
      return std::pair(least, line.number);
    };
    std::ranges::sort(chosen_, {}, distance);
    chosen_.resize(options_.per_node);
  }

  const LogExcerptOptions& options_;
  std::vector<LogLine> chosen_, before_;
};

std::vector<LogLine> read_log(const std::filesystem::path& folder, const char* file, const LogExcerptOptions& options) {
  Choice choice(options);
  LogClock clock(options.zero);
  LogLine line;
  line.node = folder.filename().string();
  line.file = file;
  for_each_log_line(folder / file, [&](std::string_view text) {
    ++line.number;
    line.by_harness = text.starts_with(harness_mark);
    if (line.by_harness) {
      text.remove_prefix(harness_mark.size());
      const auto time = time_of_mark(text);
      if (!time) return;
      line.time = *time;
      if (text.starts_with(starting_mark)) {
        clock.started(*time);
        text = text.substr(0, text.find(" at "));  // the command that follows is long, and always the same
      }
    } else if (const auto dated = dated_line(text)) {
      line.time = clock.on_history(dated->time);
      text = dated->words;
    }
    line.text = printable(text);
    choice.add(line);
  });
  return choice.take();
}

}  // namespace

std::vector<LogLine> log_excerpt(const std::filesystem::path& run_folder, const LogExcerptOptions& options) {
  std::vector<LogLine> all;
  std::error_code error;
  if (options.moments.empty()) return all;
  for (const auto& node : std::filesystem::directory_iterator(run_folder / "nodes", error)) {
    std::vector<LogLine> of_node = read_log(node.path(), standard_error, options);
    // The lines of the harness are in both files.
    for (LogLine& line : read_log(node.path(), standard_output, options)) {
      if (!line.by_harness) of_node.push_back(std::move(line));
    }
    std::ranges::move(of_node, std::back_inserter(all));
  }
  std::ranges::sort(all, {},
                    [](const LogLine& line) { return std::tie(line.time, line.node, line.file, line.number); });
  return all;
}

}  // namespace ordeal::harness
