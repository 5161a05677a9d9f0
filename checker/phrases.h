// Plurals and capital letters for the messages of checks. Pure; any thread.

#pragma once

#include <cstdint>
#include <string>

namespace ordeal::checker {

// "1 read", "2 reads". The plural of `noun` must be regular.
inline std::string quantity(std::uint64_t count, const char* noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

inline std::string sentence_case(std::string text) {
  if (!text.empty() && text[0] >= 'a' && text[0] <= 'z') text[0] = static_cast<char>(text[0] - 'a' + 'A');
  return text;
}

}  // namespace ordeal::checker
