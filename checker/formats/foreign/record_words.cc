#include "checker/formats/foreign/record_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <iterator>

#include "checker/formats/text/characters.h"

namespace ordeal::checker {
namespace {

struct RoleNames {
  std::string_view top, input, output;  // the usual names first
  NameMeaning meaning;
};

constexpr std::string_view
    client_names =
        " process client clientid processid proc thread threadid worker workerid session sessionid pid goroutine ",
    key_names = " key k register object ",
    value_names = " value val v argument arg arguments args input inputvalue inputval ",
    expected_names = " expected expect expectedvalue old oldvalue oldval from prevvalue compare ",
    new_names = " new newvalue newval to ", outcome_names = " outcome status statuscode httpstatus ",
    success_names = " ok success succeeded successful committed acked acknowledged ",
    swap_names = " swapped casok cassuccess ", failure_names = " failed failure aborted rejected ",
    unknown_names = " unknown indeterminate ambiguous timedout ", missing_names = " notfound missing absent ",
    error_names = " error err exception errmsg errormessage errcode errorcode ", found_names = " found exists present ";

constexpr NameMeaning outcome_flag(ReportedOutcome if_true, ReportedOutcome if_false) {
  return {.role = Role::outcome, .is_flag = true, .if_true = if_true, .if_false = if_false};
}

constexpr RoleNames usual_names[] = {
    {client_names, "", "", {.role = Role::client}},
    {" id ", "", "", {.role = Role::id}},
    {" type event eventtype phase kind ", "", "", {.role = Role::type}},
    {" f op operation function func action method command optype ",
     " f op operation function func action method command optype type kind ",
     "",
     {.role = Role::op}},
    {key_names, key_names, "", {.role = Role::key}},
    {value_names, value_names, "", {.role = Role::value}},
    {expected_names, expected_names, "", {.role = Role::expected}},
    {new_names, new_names, "", {.role = Role::replacement}},
    {" result output returned ret returnvalue response answer outputvalue outputval ",
     "",
     " value val v values result ",
     {.role = Role::result}},
    {" start begin call invoke started called invoked starttime begintime calltime invoketime startns startms ",
     "",
     "",
     {.role = Role::start}},
    {" end finish return complete ended finished completed endtime finishtime returntime completetime endns endms "
     "stop ",
     "",
     "",
     {.role = Role::end}},
    {" node ", "", "", {.role = Role::node}},
    {" time timestamp ts ", "", "", {.role = Role::time}},
    {" expectedversion ifversion ", " version expectedversion ifversion ", " version ", {.role = Role::version}},
    {outcome_names, "", outcome_names, {.role = Role::outcome}},
    {success_names, "", success_names, outcome_flag(ReportedOutcome::ok, ReportedOutcome::negative)},
    {swap_names, "", swap_names, outcome_flag(ReportedOutcome::ok, ReportedOutcome::not_swapped)},
    {failure_names, "", failure_names, outcome_flag(ReportedOutcome::negative, ReportedOutcome::ok)},
    {unknown_names, "", unknown_names, outcome_flag(ReportedOutcome::info, ReportedOutcome::ok)},
    {missing_names, "", missing_names, outcome_flag(ReportedOutcome::not_found, ReportedOutcome::ok)},
    {error_names,
     "",
     error_names,
     {.role = Role::error, .is_flag = true, .if_true = ReportedOutcome::info, .if_false = ReportedOutcome::ok}},
    {found_names, "", found_names, {.role = Role::found, .is_flag = true, .if_false = ReportedOutcome::not_found}},
};

// MIT 6.5840's ErrVersion is definite; its ErrMaybe and ErrWrongLeader are not.
constexpr std::string_view wrong_version_words = " version badversion versionmismatch ";

// "ErrNoKey" is "nokey".
std::string without_error_prefix(const std::string& word) {
  for (const std::string_view prefix : {"error", "err"}) {
    if (word.starts_with(prefix)) return word.substr(prefix.size());
  }
  return word;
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

std::string plain_word(std::string_view word) {
  std::string out = in_lower_case(word);
  std::erase_if(out, [](char c) { return !is_letter(c) && !is_digit(c); });
  return out;
}

bool is_among(std::string_view word, std::string_view spaced_words) {
  return spaced_words.find(fmt::format(" {} ", word)) != spaced_words.npos;
}

NameMeaning meaning_of_name(std::string_view name, Side side) {
  const std::string word = ' ' + plain_word(name) + ' ';
  for (const RoleNames& names : usual_names) {
    NameMeaning meaning = names.meaning;
    meaning.rank = (side == Side::top ? names.top : side == Side::input ? names.input : names.output).find(word);
    if (meaning.rank != std::string_view::npos) return meaning;
  }
  // A time may name its unit, as in call_ns. The plain name takes precedence.
  constexpr std::size_t after_plain_names = 1000, longest_name = 32;
  for (const std::string_view suffix : {"ns ", "us ", "ms ", "ts ", "at ", "nanos ", "micros ", "millis "}) {
    if (!word.ends_with(suffix) || word.size() > longest_name) continue;
    NameMeaning meaning = meaning_of_name(word.substr(0, word.size() - suffix.size()), side);
    meaning.rank += after_plain_names;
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
  if (is_among(word, " input args arguments request req op operation command ")) return Side::input;
  if (is_among(word, " output result response resp reply answer returned ret ")) return Side::output;
  return std::nullopt;
}

std::optional<ReportedOutcome> outcome_word(const Value& value) {
  const std::string* text = value.get_if<std::string>();
  if (text == nullptr) return std::nullopt;
  const std::string word = plain_word(*text), error = without_error_prefix(word);
  if (is_among(word, " ok success succeeded done complete completed committed return end response ")) {
    return ReportedOutcome::ok;
  }
  if (is_among(error, " absent nokey notfound keynotfound keydoesnotexist nosuchkey nonode "))
    return ReportedOutcome::absent;
  if (is_among(error, " mismatch casmismatch preconditionfailed comparefailed ")) return ReportedOutcome::mismatch;
  if (is_among(word, " fail failed aborted ") || is_among(error, wrong_version_words)) return ReportedOutcome::fail;
  if (is_among(error, " info unknown timeout timedout maybe indeterminate pending ")) return ReportedOutcome::info;
  return std::nullopt;
}

std::optional<ReportedOutcome> outcome_in(const NameMeaning& field, const Value& value) {
  if (value.is_nil() || value == Value("")) return ReportedOutcome::ok;
  const std::string word = plain_word(unquoted(value));
  if (word == "true" || (field.is_flag && word == "1")) return field.if_true;
  if (word == "false" || (field.is_flag && word == "0")) return field.if_false;
  if (field.role == Role::found) return std::nullopt;
  if (field.role != Role::error) return is_among(word, " 200 201 204 ") ? ReportedOutcome::ok : outcome_word(value);
  if (is_among(word, " none nil null noerror ")) return ReportedOutcome::ok;
  // As the text of an error, "failed" does not rule out that the operation took effect.
  const std::optional<ReportedOutcome> outcome = outcome_word(value);
  const bool is_vague = outcome == ReportedOutcome::fail && !is_wrong_version(word);
  return is_vague ? std::nullopt : outcome;
}

bool applies_to(ReportedOutcome outcome, std::string_view f) {
  if (outcome == ReportedOutcome::not_found) return only_asks(f);
  return outcome != ReportedOutcome::not_swapped || is_among(f, " cas acquire lock ");
}

bool is_wrong_version(std::string_view error) {
  return is_among(without_error_prefix(plain_word(error)), wrong_version_words);
}

bool is_zero_value(const Value& value) {
  return std::visit([]<typename T>(const T& held) { return held == T(); }, value.variant());
}

std::optional<Role> role_that_changes(const Event& event, std::string_view name, const Value& value) {
  const bool calls_put = event.type == EventType::invoke && (event.f == "put" || event.f == "write");
  if (event.process == nemesis_process) return std::nullopt;
  const NameMeaning meaning = meaning_of_name(name, Side::top);
  bool changes = false;
  if (meaning.role == Role::key) {
    changes = !event.key && !value.is_nil();
  } else if (calls_put) {
    changes = meaning.role == Role::version && !value.is_nil();
  } else if (meaning.role == Role::expected) {
    changes = event.f == "cas" && event.type == EventType::invoke && event.value.get_if<List>() == nullptr;
  } else if (meaning.role == Role::result && event.type == EventType::ok) {
    changes = only_asks(event.f) && event.value.is_nil()
                  ? !value.is_nil()
                  : value != event.value && (value == Value(false) || outcome_word(value) > ReportedOutcome::ok);
  } else if (meaning.role >= Role::outcome && event.type == EventType::ok) {
    const auto unknown = meaning.role == Role::error ? ReportedOutcome::info : ReportedOutcome::ok;
    const ReportedOutcome outcome = outcome_in(meaning, value).value_or(unknown);
    const bool is_known_already = outcome == ReportedOutcome::not_found && event.value.is_nil();
    changes = outcome != ReportedOutcome::ok && applies_to(outcome, event.f) && !is_known_already;
  }
  return changes ? meaning.role : std::nullopt;
}

bool only_asks(std::string_view f) {
  return is_among(f, " read get r dequeue pop drain scan list ");
}

std::string function_meant_by(std::string_view word) {
  struct Word {
    std::string_view text, function;
  };
  constexpr Word words[] = {{"r", "read"},          {"w", "write"},           {"set", "write"},
                            {"del", "delete"},      {"incr", "increment"},    {"decr", "decrement"},
                            {"transaction", "txn"}, {"compareandset", "cas"}, {"compareandswap", "cas"}};
  const std::string text = in_lower_case(word.substr(word.starts_with(':') ? 1 : 0)), name = plain_word(word);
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
