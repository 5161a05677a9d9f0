// The one way in which a test skips because the machine cannot make a sandbox or inject a fault. With
// ORDEAL_REQUIRE_SANDBOX=1 in the environment, as in CI, the test fails instead: a broken sandbox looks exactly like a
// machine without one. Tests that lack an optional program or data set use GTEST_SKIP. Main thread only.

#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <string>
#include <string_view>

namespace ordeal {

inline bool sandbox_is_required() {
  const char* const value = std::getenv("ORDEAL_REQUIRE_SANDBOX");
  return value != nullptr && std::string_view(value) == "1";
}

}  // namespace ordeal

// `why_not` gives the reason as a string; empty: the test goes on. A failure that `why_not` records stays one.
#define ORDEAL_SKIP_UNLESS_POSSIBLE(why_not)                                                                      \
  do {                                                                                                            \
    const std::string reason_to_skip = (why_not);                                                                 \
    if (reason_to_skip.empty()) break;                                                                            \
    if (::ordeal::sandbox_is_required()) FAIL() << "ORDEAL_REQUIRE_SANDBOX forbids skipping: " << reason_to_skip; \
    GTEST_SKIP() << reason_to_skip;                                                                               \
  } while (false)
