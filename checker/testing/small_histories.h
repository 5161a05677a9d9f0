// For tests that hold a judge against its slow twin: how many random histories they draw.

#pragma once

#include <cstdlib>
#include <string>

namespace ordeal::checker {

// `usual`, or what $ORDEAL_SMALL_HISTORIES asks for.
inline int small_histories(int usual) {
  const char* asked = std::getenv("ORDEAL_SMALL_HISTORIES");
  return asked == nullptr ? usual : std::stoi(asked);
}

}  // namespace ordeal::checker
