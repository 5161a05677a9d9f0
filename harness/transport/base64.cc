#include "harness/transport/base64.h"

#include <boost/beast/core/detail/base64.hpp>

namespace ordeal::harness {

namespace beast_base64 = boost::beast::detail::base64;

std::string to_base64(std::string_view bytes) {
  std::string text(beast_base64::encoded_size(bytes.size()), '\0');
  beast_base64::encode(text.data(), bytes.data(), bytes.size());
  return text;
}

// Beast stops silently at an invalid character, which shows in the length of the result or in its last group.
std::optional<std::string> from_base64(std::string_view text) {
  std::string bytes(text.size(), '\0');
  bytes.resize(beast_base64::decode(bytes.data(), text.data(), text.size()).first);
  if (beast_base64::encoded_size(bytes.size()) != text.size()) return std::nullopt;
  if (!text.ends_with(to_base64(std::string_view(bytes).substr(bytes.size() / 3 * 3)))) return std::nullopt;
  return bytes;
}

}  // namespace ordeal::harness
