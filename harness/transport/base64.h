// Base64 with the usual alphabet and padding (RFC 4648, section 4), as JSON gateways use it for bytes. Pure; any
// thread.

#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace ordeal::harness {

std::string to_base64(std::string_view bytes);

// nullopt: the text is invalid. Strict: no blanks, complete padding, and unused bits must be 0.
std::optional<std::string> from_base64(std::string_view text);

}  // namespace ordeal::harness
