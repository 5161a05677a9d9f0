// What the fields and words in records of other programs mean.  Pure; any thread.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "checker/event.h"

namespace ordeal::checker {

enum class Meaning : std::uint8_t { client, type, f, key, argument, result, error, outcome, begin, end };

// The fields of one record by what they mean. Neither case nor signs in a name matter: clientId is client_id.
class RecordWords {
 public:
  explicit RecordWords(const Map& fields) : fields_(fields) {}
  const Value* find(Meaning meaning) const;  // nullptr: there is none

 private:
  const Map& fields_;
};

// "Set" is write. Words that may mean several functions stay as they are, and checker/models/guess.h asks about them.
std::string function_meant_by(std::string_view word);

// "call" is invoke, "timeout" is info. nullopt for a word that may mean several, such as "error".
std::optional<EventType> type_meant_by(std::string_view word);

// A number, or a date and time, as seconds. Only differences matter, so numbers may count anything.
std::optional<long double> moment_in(const Value& value);

}  // namespace ordeal::checker
