// Text of unknown origin (keys, values, errors, output of the target) made safe for where it is shown. Pure; any
// thread.

#pragma once

#include <string>
#include <string_view>

namespace ordeal::harness {

// The same text with every byte that is no part of valid UTF-8 replaced by U+FFFD.
std::string valid_utf8(std::string_view text);

}  // namespace ordeal::harness
