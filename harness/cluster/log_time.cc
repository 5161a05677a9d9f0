#include "harness/cluster/log_time.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

namespace ordeal::harness {
namespace {

using std::chrono::nanoseconds;

constexpr std::size_t searched = 160;  // a time that comes later in a line is part of its message

// Reads expected parts from the beginning of a text, and remembers whether all of them were there.
class TimeReader {
 public:
  explicit TimeReader(std::string_view text) : text_(text) {}

  int number(std::size_t digits) {
    int value = 0;
    for (std::size_t i = 0; i < digits; ++i) value = value * 10 + digit();
    return value;
  }
  void one_of(std::string_view characters) { good_ = good_ && characters.find(take()) != std::string_view::npos; }

  unsigned month_by_name() {
    constexpr std::array<std::string_view, 12> names = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                                        "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
    const auto found = std::ranges::find(names, text_.substr(0, 3));
    good_ = good_ && found != names.end();
    text_.remove_prefix(std::min<std::size_t>(text_.size(), 3));
    return static_cast<unsigned>(found - names.begin()) + 1;
  }

  nanoseconds time_of_day() {
    const int hours = number(2);
    one_of(":");
    const int minutes = number(2);
    one_of(":");
    const int seconds = number(2);
    good_ = good_ && hours < 24 && minutes < 60 && seconds <= 60;
    std::int64_t fraction = 0;
    if (text_.starts_with('.') || text_.starts_with(',')) {
      text_.remove_prefix(1);
      for (std::int64_t unit = 100'000'000; unit > 0 && is_digit(); unit /= 10) fraction += unit * digit();
    }
    return std::chrono::hours(hours) + std::chrono::minutes(minutes) + std::chrono::seconds(seconds) +
           nanoseconds(fraction);
  }

  bool good() const { return good_; }
  std::string_view rest() const { return text_; }

 private:
  bool is_digit() const { return !text_.empty() && text_[0] >= '0' && text_[0] <= '9'; }
  int digit() {
    good_ = good_ && is_digit();
    return good_ ? take() - '0' : 0;
  }
  char take() {
    if (text_.empty()) good_ = false;
    const char first = text_.empty() ? '\0' : text_[0];
    text_.remove_prefix(text_.empty() ? 0 : 1);
    return first;
  }

  std::string_view text_;
  bool good_ = true;
};

// The result, if `reader` found all that it expected; `begin` is where it started in the line.
std::optional<DatedLine> dated(const TimeReader& reader, std::string_view line, std::size_t begin,
                               std::chrono::year_month_day date, nanoseconds time) {
  if (!reader.good() || !date.ok()) return std::nullopt;
  DatedLine found{.time = std::chrono::sys_days(date).time_since_epoch() + time, .words = line};
  if (begin > 0) return found;
  found.words = line.substr(static_cast<std::size_t>(reader.rest().data() - line.data()));
  if (found.words.starts_with('Z')) found.words.remove_prefix(1);
  found.words.remove_prefix(std::min(found.words.find_first_not_of(' '), found.words.size()));
  return found;
}

std::optional<DatedLine> year_first(std::string_view line, std::size_t begin) {
  TimeReader reader(line.substr(begin));
  const std::chrono::year year(reader.number(4));
  reader.one_of("-/");
  const std::chrono::month month(static_cast<unsigned>(reader.number(2)));
  reader.one_of("-/");
  const std::chrono::day day(static_cast<unsigned>(reader.number(2)));
  reader.one_of("T ");
  const nanoseconds time = reader.time_of_day();
  return dated(reader, line, begin, year / month / day, time);
}

std::optional<DatedLine> day_first(std::string_view line, std::size_t begin) {
  TimeReader reader(line.substr(begin));
  const std::chrono::day day(static_cast<unsigned>(reader.number(2)));
  reader.one_of(" ");
  const std::chrono::month month(reader.month_by_name());
  reader.one_of(" ");
  const std::chrono::year year(reader.number(4));
  reader.one_of(" ");
  const nanoseconds time = reader.time_of_day();
  return dated(reader, line, begin, year / month / day, time);
}

}  // namespace

std::optional<DatedLine> dated_line(std::string_view line) {
  const std::string_view begin = line.substr(0, searched);
  for (std::size_t colon = begin.find(':'); colon != std::string_view::npos; colon = begin.find(':', colon + 1)) {
    // In the two forms the date begins 13 or 14 characters before the first colon.
    if (colon >= 13) {
      if (const auto found = year_first(line, colon - 13)) return found;
    }
    if (colon >= 14) {
      if (const auto found = day_first(line, colon - 14)) return found;
    }
  }
  return std::nullopt;
}

}  // namespace ordeal::harness
