// Converts values between histories and the texts in requests: 41 is "41". Pure; any thread.

#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "checker/value.h"

namespace ordeal::harness {

// Only for whole numbers, since workloads write nothing else (assertion). Padded with zeros to `bytes` digits: 0041 is
// read back as 41.
std::string wire_text(const checker::Value& value, std::uint64_t bytes = 0);

// "41" becomes 41. A text that is no decimal number is passed on as a string. No client wrote it, which the checker
// will report. A very long one, such as a corrupted padded value, is replaced by a description.
checker::Value history_value(std::string_view text);

// The same for JSON: 41, 41.0 and "41" become 41, null becomes nil, and anything else becomes a string.
checker::Value history_value_of_json(const boost::json::value& value);

// The accesses of a transaction, with the values that its reads returned. `answers` is what the target says to each
// access, in their order; `value_read` finds the value of a read in it. nullopt: this is no answer to the transaction.
using ValueRead =
    std::function<std::optional<checker::Value>(const boost::json::value& answer, const std::string& key)>;
std::optional<checker::Value> with_values_read(const checker::Value& accesses, const boost::json::value* answers,
                                               const ValueRead& value_read);

}  // namespace ordeal::harness
