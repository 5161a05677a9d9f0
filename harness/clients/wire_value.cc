#include "harness/clients/wire_value.h"

#include <fmt/format.h>

#include <cassert>
#include <cstdint>
#include <utility>

#include "harness/config/units.h"

namespace ordeal::harness {

std::string wire_text(const checker::Value& value, std::uint64_t bytes) {
  const std::int64_t* number = value.get_if<std::int64_t>();
  assert(number != nullptr);
  return fmt::format("{:0{}}", *number, bytes);
}

checker::Value history_value(std::string_view text) {
  if (const auto number = parse_decimal<std::int64_t>(text)) return *number;
  return std::string(text);
}

std::optional<checker::Value> with_values_read(const checker::Value& accesses, const boost::json::value* answers,
                                               const ValueRead& value_read) {
  checker::List answered = *accesses.get_if<checker::List>();
  if (answers == nullptr || !answers->is_array() || answers->get_array().size() != answered.size()) return std::nullopt;
  for (std::size_t i = 0; i < answered.size(); ++i) {
    checker::List access = *answered[i].get_if<checker::List>();
    if (access[0] != checker::Value("r")) continue;
    std::optional<checker::Value> read = value_read(answers->get_array()[i], *access[1].get_if<std::string>());
    if (!read) return std::nullopt;
    access[2] = std::move(*read);
    answered[i] = std::move(access);
  }
  return answered;
}

}  // namespace ordeal::harness
