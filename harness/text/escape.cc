#include "harness/text/escape.h"

#include <cstddef>

#include "checker/formats/text/utf8.h"

namespace ordeal::harness {

std::string valid_utf8(std::string_view text) {
  std::string result;
  result.reserve(text.size());
  while (!text.empty()) {
    const std::size_t length = checker::utf8_length(text);
    result += length == 0 ? "\uFFFD" : text.substr(0, length);
    text.remove_prefix(length == 0 ? 1 : length);
  }
  return result;
}

}  // namespace ordeal::harness
