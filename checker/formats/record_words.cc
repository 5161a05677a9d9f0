#include "checker/formats/record_words.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <iterator>

#include "checker/formats/characters.h"

namespace ordeal::checker {
namespace {

// The usual names first, each between blanks.
std::string_view names_of(Meaning meaning) {
  switch (meaning) {
    case Meaning::client:
      return " process client clientid processid proc thread threadid worker workerid session sessionid pid goroutine ";
    case Meaning::type:
      return " type event eventtype phase kind ";
    case Meaning::f:
      return " f op operation function func action method command ";
    case Meaning::key:
      return " key k register object ";
    case Meaning::argument:
      return " value val v argument arg arguments args input ";
    case Meaning::result:
      return " result output returned ret returnvalue response answer ";
    case Meaning::error:
      return " error err exception ";
    case Meaning::outcome:
      return " ok success succeeded outcome status ";
    case Meaning::begin:
      return " start begin call invoke started called invoked starttime begintime calltime invoketime startns startms ";
    case Meaning::end:
      return " end finish return complete ended finished completed endtime finishtime returntime completetime endns "
             "endms stop ";
  }
  return "";
}

std::string plain(std::string_view name) {
  std::string out = in_lower_case(name);
  std::erase_if(out, [](char c) { return !is_letter(c) && !is_digit(c); });
  return out;
}

int number_from(std::string_view digits) {
  int number = 0;
  for (const char c : digits) number = 10 * number + (c - '0');
  return number;
}

// 2026-03-01T10:00:00.123+01:00, or with a blank in the middle.
std::optional<long double> seconds_of_date(const std::string& text) {
  constexpr std::string_view form = "0000-00-00T00:00:";
  const bool fits =
      text.size() > form.size() && std::equal(form.begin(), form.end(), text.begin(), [](char wanted, char c) {
        return wanted == '0' ? is_digit(c) : c == wanted || (wanted == 'T' && c == ' ');
      });
  if (!fits || !is_digit(text[form.size()])) return std::nullopt;
  const auto part = [&](std::size_t at, std::size_t size) {
    return number_from(std::string_view(text).substr(at, size));
  };
  char* zone = nullptr;
  const long double seconds = std::strtold(text.c_str() + form.size(), &zone);
  std::string east;  // hours and minutes
  if (*zone == '+' || *zone == '-')
    std::copy_if(zone + 1, zone + std::string_view(zone).size(), std::back_inserter(east), is_digit);
  east.resize(4, '0');
  const int minutes_east = 60 * number_from(east.substr(0, 2)) + number_from(east.substr(2));
  const int minutes = 60 * part(11, 2) + part(14, 2) + (*zone == '-' ? minutes_east : -minutes_east);
  const std::chrono::year_month_day date(std::chrono::year(part(0, 4)),
                                         std::chrono::month(static_cast<unsigned>(part(5, 2))),
                                         std::chrono::day(static_cast<unsigned>(part(8, 2))));
  const auto days = std::chrono::sys_days(date).time_since_epoch().count();
  return static_cast<long double>(86'400) * days + 60 * minutes + seconds;
}

}  // namespace

const Value* RecordWords::find(Meaning meaning) const {
  const std::string_view names = names_of(meaning);
  std::size_t first = names.npos;
  const Value* found = nullptr;
  for (const auto& [field, value] : fields_) {
    const std::size_t place = names.find(' ' + plain(field) + ' ');
    if (place >= first) continue;
    first = place;
    found = &value;
  }
  return found;
}

std::string function_meant_by(std::string_view word) {
  struct Word {
    std::string_view text, function;
  };
  constexpr Word words[] = {{"r", "read"},          {"w", "write"},           {"set", "write"},
                            {"del", "delete"},      {"incr", "increment"},    {"decr", "decrement"},
                            {"transaction", "txn"}, {"compareandset", "cas"}, {"compareandswap", "cas"}};
  const std::string text = in_lower_case(word), name = plain(word);
  const Word* found =
      std::find_if(std::begin(words), std::end(words), [&](const Word& one) { return one.text == name; });
  return found == std::end(words) ? text : std::string(found->function);
}

std::optional<EventType> type_meant_by(std::string_view word) {
  struct Word {
    std::string_view text;
    EventType type;
  };
  constexpr Word words[] = {
      {"invoke", EventType::invoke},
      {"ok", EventType::ok},
      {"fail", EventType::fail},
      {"info", EventType::info},
      {"invocation", EventType::invoke},
      {"call", EventType::invoke},
      {"start", EventType::invoke},
      {"begin", EventType::invoke},
      {"request", EventType::invoke},
      {"return", EventType::ok},
      {"end", EventType::ok},
      {"complete", EventType::ok},
      {"completed", EventType::ok},
      {"done", EventType::ok},
      {"response", EventType::ok},
      {"success", EventType::ok},
      {"failed", EventType::fail},
      {"timeout", EventType::info},
      {"unknown", EventType::info},
  };
  const Word* found =
      std::find_if(std::begin(words), std::end(words), [&](const Word& one) { return one.text == word; });
  return found == std::end(words) ? std::nullopt : std::optional(found->type);
}

std::optional<long double> moment_in(const Value& value) {
  if (const std::int64_t* whole = value.get_if<std::int64_t>()) return *whole;
  if (const double* fraction = value.get_if<double>()) return *fraction;
  const std::string* text = value.get_if<std::string>();
  if (text == nullptr || text->empty()) return std::nullopt;
  char* end = nullptr;
  const long double number = std::strtold(text->c_str(), &end);
  return *end == '\0' ? std::optional(number) : seconds_of_date(*text);
}

}  // namespace ordeal::checker
