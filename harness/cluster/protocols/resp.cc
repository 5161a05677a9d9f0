#include "harness/cluster/protocols/resp.h"

#include <fmt/format.h>

#include <boost/json/value.hpp>
#include <cstdint>
#include <string_view>

#include "harness/spec/schema/units.h"
#include "harness/spec/target/protocol.h"
#include "harness/text/json_field.h"

namespace ordeal::harness {
namespace {

enum class RespParse : std::uint8_t { complete, incomplete, malformed };

// Advances `rest` past one value.
RespParse parse_resp_value(std::string_view& rest, boost::json::value& value, int depth) {
  constexpr int depth_limit = 16;
  if (rest.empty()) return RespParse::incomplete;
  const char type = rest.front();
  if (std::string_view("+-:$*").find(type) == std::string_view::npos || depth > depth_limit)
    return RespParse::malformed;
  const std::size_t end = rest.find("\r\n");
  if (end == std::string_view::npos) return RespParse::incomplete;
  const std::string_view line = rest.substr(1, end - 1);
  rest.remove_prefix(end + 2);
  if (type == '+' || type == '-') {
    value = line;
    return RespParse::complete;
  }
  const std::optional<std::int64_t> number = parse_decimal<std::int64_t>(line);
  if (!number) return RespParse::malformed;
  if (type == ':') {
    value = *number;
    return RespParse::complete;
  }
  if (*number < 0) return *number == -1 ? RespParse::complete : RespParse::malformed;
  const auto size = static_cast<std::size_t>(*number);
  if (type == '$') {
    if (rest.size() < size + 2) return RespParse::incomplete;
    if (rest.substr(size, 2) != "\r\n") return RespParse::malformed;
    value = rest.substr(0, size);
    rest.remove_prefix(size + 2);
    return RespParse::complete;
  }
  boost::json::array& items = value.emplace_array();
  while (items.size() < size) {
    const RespParse item = parse_resp_value(rest, items.emplace_back(nullptr), depth + 1);
    if (item != RespParse::complete) return item;
  }
  return RespParse::complete;
}

}  // namespace

std::string encode_resp(const std::vector<std::string>& command) {
  std::string bytes = fmt::format("*{}\r\n", command.size());
  for (const std::string& argument : command) bytes += fmt::format("${}\r\n{}\r\n", argument.size(), argument);
  return bytes;
}

std::optional<HttpResult> take_resp_reply(std::string& input) {
  std::string_view rest = input;
  boost::json::value value;
  const RespParse parsed = parse_resp_value(rest, value, 0);
  if (parsed == RespParse::incomplete) return std::nullopt;
  if (parsed == RespParse::malformed)
    return HttpResult{.reach = Reach::sent, .transport_error = "bad-answer", .body = input};
  const int status = input.front() == '-' ? resp_error : resp_ok;
  input.erase(0, input.size() - rest.size());
  if (value.is_null()) return HttpResult{.reach = Reach::answered, .status = resp_nil};
  return HttpResult{.reach = Reach::answered, .status = status, .body = as_text(&value)};
}

}  // namespace ordeal::harness
