#include "harness/cluster/clients/wire_value.h"

#include <fmt/format.h>

#include <boost/json/serialize.hpp>
#include <cassert>
#include <cstdint>
#include <utility>

#include "harness/spec/schema/units.h"

namespace ordeal::harness {

std::string wire_text(const checker::Value& value, std::uint64_t bytes) {
  const std::int64_t* number = value.get_if<std::int64_t>();
  assert(number != nullptr);
  std::string text = std::to_string(*number);
  if (text.size() < bytes) text.insert(*number < 0 ? 1U : 0U, bytes - text.size(), '0');
  return text;
}

checker::Value history_value(std::string_view text) {
  static const std::string zeros(256, '0');
  std::string_view rest = text;
  while (rest.starts_with(zeros)) rest.remove_prefix(zeros.size() - 1);  // the last zero may be the number
  if (const auto number = parse_decimal<std::int64_t>(rest)) return *number;
  constexpr std::size_t longest_text = 4096;
  if (text.size() <= longest_text) return std::string(text);
  return fmt::format("{} bytes that are not an integer, with {} leading zeros", text.size(),
                     text.find_first_not_of('0'));
}

checker::Value history_value_of_json(const boost::json::value& value) {
  if (value.is_null()) return checker::Nil{};
  if (value.is_string()) return history_value(value.get_string());
  boost::system::error_code inexact;
  const auto number = value.to_number<std::int64_t>(inexact);
  if (inexact) return boost::json::serialize(value);
  return number;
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
