#include "checker/formats/foreign/record_words.h"

#include <algorithm>
#include <boost/fusion/include/std_tuple.hpp>
#include <boost/spirit/home/x3.hpp>
#include <chrono>
#include <cmath>
#include <cstdlib>
#include <tuple>

#include "checker/formats/text/characters.h"

namespace ordeal::checker {
namespace {

struct RoleNames {
  std::string_view top, input, output;
  NameMeaning meaning;
};

constexpr std::string_view key_names = " key k register ",
                           value_names = " value val v argument arg arguments args input inputvalue inputval ",
                           expected_names = " expected expect expectedvalue old oldvalue oldval from ",
                           new_names = " new newvalue newval to ";

constexpr RoleNames response_flag(std::string_view names, ReportedOutcome if_true, ReportedOutcome if_false,
                                  Role role = Role::outcome) {
  return {names, "", names, {.role = role, .is_flag = true, .if_true = if_true, .if_false = if_false}};
}

constexpr RoleNames usual_names[] = {
    {" process client clientid processid thread threadid worker workerid ", "", "", {.role = Role::client}},
    {" id opid requestid index ", "", "", {.role = Role::id}},
    {" type event eventtype phase kind ", "", "", {.role = Role::type}},
    {" f op operation function action method command optype ",
     " f op operation function action method command optype type kind ",
     "",
     {.role = Role::op}},
    {key_names, key_names, "", {.role = Role::key}},
    {value_names, value_names, "", {.role = Role::value}},
    {expected_names, expected_names, "", {.role = Role::expected}},
    {new_names, new_names, "", {.role = Role::replacement}},
    {" result output returnvalue response outputvalue outputval ", "", " value val v result ", {.role = Role::result}},
    {" start begin call invoke started called invoked ", "", "", {.role = Role::start}},
    {" end finish return complete ended finished completed ", "", "", {.role = Role::end}},
    {" node ", "", "", {.role = Role::node}},
    {" time timestamp ts ", "", "", {.role = Role::time}},
    {"", " version ", " version ", {.role = Role::version}},
    {" outcome status ", "", " outcome status ", {.role = Role::outcome}},
    response_flag(" ok success ", ReportedOutcome::ok, ReportedOutcome::negative),
    response_flag(" swapped ", ReportedOutcome::ok, ReportedOutcome::not_swapped),
    response_flag(" unknown ", ReportedOutcome::info, ReportedOutcome::ok),
    response_flag(" error err exception ", ReportedOutcome::info, ReportedOutcome::ok, Role::error),
    response_flag(" found exists ", ReportedOutcome::ok, ReportedOutcome::not_found, Role::found),
};

// 2026-03-01T10:00:00.123+01:00, or as loggers write it: 2026-03-01 10:00:00,123.
std::optional<long double> seconds_of_date(std::string text) {
  namespace x3 = boost::spirit::x3;
  std::ranges::replace(text, ',', '.');
  const x3::uint_parser<unsigned, 10, 2, 2> two;
  const auto dash = x3::lit('-') | '/';
  std::tuple<int, unsigned, unsigned, unsigned, unsigned, long double> date;
  std::tuple<char, unsigned, unsigned> zone{'+', 0, 0};
  auto at = text.cbegin();
  const bool is_date = x3::parse(
      at, text.cend(),
      x3::int_ >> dash >> two >> dash >> two >> (x3::lit('T') | ' ') >> two >> ':' >> two >> ':' >> x3::long_double,
      date);
  const bool has_zone =
      x3::parse(at, text.cend(), -x3::lit(' ') >> x3::char_("+-") >> two >> -x3::lit(':') >> (two | x3::attr(0U)),
                zone) ||
      x3::parse(at, text.cend(), -(x3::lit('Z') | " UTC") >> x3::eoi);
  if (!is_date || !has_zone || !std::isfinite(std::get<long double>(date))) return std::nullopt;
  const auto [year, month, day, hour, minute, seconds] = date;
  const auto [sign, zone_hours, zone_minutes] = zone;
  const std::chrono::sys_days midnight = std::chrono::year(year) / std::chrono::month(month) / std::chrono::day(day);
  const long double east = (sign == '-' ? -60.0L : 60.0L) * (60 * zone_hours + zone_minutes);
  return 86'400.0L * midnight.time_since_epoch().count() + 60 * (60 * hour + minute) - east + seconds;
}

}  // namespace

std::string plain_word(std::string_view word) {
  std::string out = in_lower_case(word);
  std::erase_if(out, [](char c) { return !is_letter(c) && !is_digit(c); });
  return out;
}

bool is_among(std::string_view word, std::string_view spaced_words) {
  for (std::size_t at = 0; !word.empty() && (at = spaced_words.find(word, at + 1)) != spaced_words.npos;) {
    if (spaced_words[at - 1] == ' ' && spaced_words.substr(at + word.size()).starts_with(' ')) return true;
  }
  return false;
}

NameMeaning meaning_of_name(std::string_view name, Side side) {
  const std::string word = plain_word(name);
  for (const RoleNames& names : usual_names) {
    if (is_among(word, side == Side::top ? names.top : side == Side::input ? names.input : names.output))
      return names.meaning;
  }
  // A time may have a suffix, as in call_ns or start_time_ms.
  constexpr std::size_t longest_name = 32;
  for (const std::string_view suffix : {"time", "ns", "us", "ms", "ts", "at", "nanos", "micros", "millis"}) {
    if (!word.ends_with(suffix) || word.size() > longest_name) continue;
    const NameMeaning meaning = meaning_of_name(word.substr(0, word.size() - suffix.size()), side);
    if (meaning.role == Role::start || meaning.role == Role::end || meaning.role == Role::time) return meaning;
  }
  return {};
}

NameMeaning meaning_of_role(Role role) {
  const auto* names = std::ranges::find(usual_names, role, [](const RoleNames& one) { return one.meaning.role; });
  return names == std::end(usual_names) ? NameMeaning{.role = role} : names->meaning;
}

std::optional<Side> side_within(std::string_view name) {
  const std::string word = plain_word(name);
  if (is_among(word, " input args request op ")) return Side::input;
  if (is_among(word, " output result response reply ")) return Side::output;
  return std::nullopt;
}

std::optional<ReportedOutcome> outcome_word(const Value& value) {
  const std::string* text = value.get_if<std::string>();
  if (text == nullptr) return std::nullopt;
  const std::string word = plain_word(*text), error = word.substr(word.starts_with("err") ? 3 : 0);  // as in ErrNoKey
  if (is_among(word, " ok success ")) return ReportedOutcome::ok;
  if (is_among(error, " absent nokey notfound keynotfound keydoesnotexist ")) return ReportedOutcome::absent;
  if (is_among(word, " mismatch errversion ")) return ReportedOutcome::mismatch;
  if (word == "fail" || word == "failed") return word == "fail" ? ReportedOutcome::fail : ReportedOutcome::negative;
  if (is_among(error, " info unknown timeout timedout maybe ")) return ReportedOutcome::info;
  return std::nullopt;
}

std::optional<ReportedOutcome> outcome_in(const NameMeaning& field, const Value& value) {
  if (is_unset(value)) return ReportedOutcome::ok;
  const std::string word = plain_word(unquoted(value));
  if (word == "true" || (field.is_flag && value == Value(1))) return field.if_true;
  if (word == "false" || (field.is_flag && value == Value(0))) return field.if_false;
  if (field.role == Role::found) return std::nullopt;
  const std::optional<ReportedOutcome> outcome = outcome_word(value);
  if (field.role != Role::error) return outcome;
  if (word.starts_with("timeout") || word.ends_with("timeout") || word.ends_with("timedout"))
    return ReportedOutcome::info;
  // As the text of an error, "fail" does not rule out that the operation took effect.
  return outcome == ReportedOutcome::fail ? std::nullopt : outcome;
}

std::optional<EventType> type_meant_by(std::string_view word) {
  const std::string plain = plain_word(word);  // the Kind of Porcupine's events is false for a call
  if (is_among(plain, " invoke call start begin request false ")) return EventType::invoke;
  if (is_among(plain, " ok success return end complete response true ")) return EventType::ok;
  if (is_among(plain, " fail failed ")) return EventType::fail;
  if (is_among(plain, " info timeout unknown ")) return EventType::info;
  return std::nullopt;
}

std::string function_meant_by(std::string_view word) {
  const std::string plain = plain_word(word);
  if (plain == "r") return "read";
  if (is_among(plain, " w set ")) return "write";
  if (plain == "del") return "delete";
  if (is_among(plain, " compareandset compareandswap ")) return "cas";
  return in_lower_case(word.substr(word.starts_with(':') ? 1 : 0));
}

bool only_asks(std::string_view f) {
  return f == "read" || f == "get" || f == "dequeue" || f == "drain";
}

bool is_unset(const Value& value) {
  const std::string* text = value.get_if<std::string>();
  return text == nullptr ? value.is_nil() : text->empty();
}

bool is_zero_value(const Value& value) {
  return std::visit([]<typename T>(const T& held) { return held == T(); }, value.variant());
}

std::optional<long double> moment_in(const Value& value) {
  if (const std::int64_t* whole = value.get_if<std::int64_t>()) return *whole;
  const std::string text = unquoted(value);
  char* end = nullptr;
  const long double number = std::strtold(text.c_str(), &end);
  return !text.empty() && *end == '\0' && std::isfinite(number) ? std::optional(number) : seconds_of_date(text);
}

}  // namespace ordeal::checker
