// For the random tests that take longest. Sanitizers make them five to twenty times slower, and look for other bugs
// than wrong verdicts, for which a tenth of the histories is enough.

#pragma once

namespace ordeal::checker {

template <typename Count>
constexpr Count fewer_if_sanitized(Count histories) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  return histories / 10;
#else
  return histories;
#endif
}

}  // namespace ordeal::checker
