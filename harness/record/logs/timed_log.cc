#include "harness/record/logs/timed_log.h"

#include <re2/re2.h>

#include <algorithm>
#include <optional>

#include "harness/record/logs/log_marks.h"
#include "harness/record/logs/log_tail.h"
#include "harness/record/logs/log_time.h"
#include "harness/record/redaction/printable.h"

namespace ordeal::harness {
namespace {

using std::chrono::nanoseconds;

class TimedLogReader {
 public:
  TimedLogReader(const std::filesystem::path& file, const LogTiming& timing, const std::function<void(LogLine&)>& visit)
      : timing_(timing), visit_(visit), node_(file.parent_path().filename()), file_(file.filename()) {}

  void read(std::string_view text, std::uint64_t end) {
    constexpr std::size_t most_pending = 10'000;
    LogLine line{.node = node_, .file = file_, .number = ++number_};
    if (text.starts_with(harness_mark)) return read_mark(std::string(text.substr(harness_mark.size())), line);
    // The middle of the line, since replacing a hole may have added a newline.
    const auto arrival = timing_.samples.reached(log_column(node_, file_), end + dropped_ - text.size() / 2);
    const auto dated = dated_line(text);
    std::optional<nanoseconds> own = dated ? on_history(dated->time) : std::nullopt;
    line.text = printable(own ? dated->words : text);
    // A timestamp may well precede the arrival, because programs buffer their output.
    if (own && arrival) {
      constexpr std::chrono::seconds second{1};
      const bool is_coarse = (dated->time % second).count() == 0 && arrival->first < *own + second;
      const bool is_skewed = *own > arrival->second || (timing_.clock_faults && *own < arrival->first);
      if (is_coarse || is_skewed) own.reset();
    }
    if (own) return emit_at(*own, line);
    line.earliest = std::max(known_, arrival ? arrival->first : known_);
    line.time = arrival ? arrival->second : std::max(timing_.end, known_);
    pending_.push_back(std::move(line));
    if (pending_.size() == most_pending) flush();
  }

  void flush(nanoseconds latest = nanoseconds::max()) {
    for (LogLine& line : pending_) {
      line.time = std::min(line.time, latest);
      line.earliest = std::min(line.earliest, line.time);
      emit(line);
    }
    pending_.clear();
  }

 private:
  void read_mark(const std::string& text, LogLine& line) {
    static const RE2 gap(R"(^dropped (\d+) bytes)"), timed(R"(\b(?:at|from) (\d{1,9})\.(\d{3}) s)");
    if (std::uint64_t bytes = 0; RE2::PartialMatch(text, gap, &bytes))
      dropped_ += bytes - harness_mark.size() - text.size();
    int seconds = 0, milliseconds = 0;
    if (!RE2::PartialMatch(text, timed, &seconds, &milliseconds)) return;
    const nanoseconds time = std::chrono::seconds(seconds) + std::chrono::milliseconds(milliseconds);
    const bool starts = text.starts_with(starting_mark);
    line.topic = LogLine::Topic::harness;
    line.text = printable(starts ? text.substr(0, text.find(" at ")) : text);  // the command is always the same
    emit_at(time, line);
    if (!starts) return;
    started_ = time;
    first_output_.reset();
  }

  // nullopt: the date cannot be that of the line. It may be the date of the build, for example.
  std::optional<nanoseconds> on_history(nanoseconds wall) {
    if (!zero_ && timing_.zero.count() == 0) zero_ = wall - started_;
    if (!zero_) {
      using Quarters = std::chrono::duration<std::int64_t, std::ratio<900>>;  // by which time zones differ
      const Quarters zone = std::chrono::round<Quarters>(wall - started_ - timing_.zero);
      if (std::chrono::abs(zone) > std::chrono::hours(14)) return std::nullopt;
      zero_ = timing_.zero + zone;
    }
    const nanoseconds time = wall - *zero_;
    if (time < started_ - std::chrono::seconds(1) || time > timing_.end + std::chrono::minutes(1)) return std::nullopt;
    return time;
  }

  void emit_at(nanoseconds time, LogLine& line) {
    flush(time);
    known_ = line.earliest = line.time = time;
    emit(line);
  }

  void emit(LogLine& line) {
    if (line.topic != LogLine::Topic::harness) {
      if (!first_output_) first_output_ = std::min(line.time, started_ + std::chrono::seconds(2));
      if (line.time < *first_output_ + std::chrono::milliseconds(300)) line.topic = LogLine::Topic::startup;
    }
    visit_(line);
  }

  const LogTiming& timing_;
  const std::function<void(LogLine&)>& visit_;
  const std::string node_, file_;
  std::uint64_t number_ = 0, dropped_ = 0;
  nanoseconds started_{0}, known_{0};
  std::optional<nanoseconds> zero_, first_output_;
  std::vector<LogLine> pending_;  // since the last line with a timestamp
};

}  // namespace

void read_timed_log(const std::filesystem::path& file, const LogTiming& timing,
                    const std::function<void(LogLine&)>& visit) {
  TimedLogReader reader(file, timing, visit);
  for_each_log_line_with_end(file, [&](std::string_view text, std::uint64_t end) { reader.read(text, end); });
  reader.flush();
}

std::uint64_t last_line_before_cutoff(const std::filesystem::path& file, const LogTiming& timing) {
  std::uint64_t last = UINT64_MAX;
  if (!timing.cutoff) return last;
  read_timed_log(file, timing, [&](const LogLine& line) {
    if (line.time >= *timing.cutoff) last = std::min<std::uint64_t>(last, line.number - 1);
  });
  return last;
}

}  // namespace ordeal::harness
