// The field names and words that need no --field in another program's log. Pure; any thread.
//
// Case and punctuation never matter: clientId is client_id, and NOT_FOUND is not-found. These lists need not grow,
// because anything else leads to a question (log_question.h).

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "checker/event.h"
#include "checker/formats/foreign/field_mapping.h"

namespace ordeal::checker {

// Where a field is: in the record itself, or in a nested request or response such as Porcupine's Input and Output.
enum class Side : std::uint8_t { top, input, output };

// What a record reports about its operation. If several fields report something, the last in this order counts.
enum class ReportedOutcome : std::uint8_t {
  ok,
  not_found,    // found: false. Only for reads and deletes, because Go also writes it for every other operation
  not_swapped,  // swapped: false. Only for a cas or an acquire, for the same reason
  negative,     // a bare `false` or "failed": the operation was rejected or timed out, or the key is missing
  fail,
  mismatch,
  absent,
  info,
};

struct NameMeaning {
  std::optional<Role> role = {};
  bool is_flag = false;  // 1 and 0 mean true and false
  ReportedOutcome if_true = ReportedOutcome::ok, if_false = ReportedOutcome::negative;
};

NameMeaning meaning_of_name(std::string_view name, Side side = Side::top);
NameMeaning meaning_of_role(Role role);
// The side of the fields within a map of this name; nullopt: the name is not that of a request or response.
std::optional<Side> side_within(std::string_view name);

// For a field of the role outcome, error or found. nullopt: the value is unknown.
std::optional<ReportedOutcome> outcome_in(const NameMeaning& field, const Value& value);
// The same for a string that may also be data, such as a result.
std::optional<ReportedOutcome> outcome_word(const Value& value);
// "call" is invoke, "timeout" is info. nullopt for a word that may mean several, such as "error".
std::optional<EventType> type_meant_by(std::string_view word);
std::string function_meant_by(std::string_view word);  // "Set" is write
bool only_asks(std::string_view f);                    // it takes no argument and returns a value, as a read does

bool is_unset(const Value& value);       // nil or ""
bool is_zero_value(const Value& value);  // also false, 0, [] or {}: what Go writes for a field that was not set

std::string plain_word(std::string_view word);                        // lower-case letters and digits only
bool is_among(std::string_view word, std::string_view spaced_words);  // " a b c "

// A number in any unit, also in quotes, or a date and time as seconds. A long double has 19 digits, which is enough for
// the nanoseconds since 1970.
std::optional<long double> moment_in(const Value& value);

}  // namespace ordeal::checker
