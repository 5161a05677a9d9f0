// The number of inputs for the random tests that take longest. With ORDEAL_QUICK_SAMPLES, which test.sh sets in its
// default tier and under sanitizers, they use the first tenth. For tests; any thread.

#pragma once

#include <cstdlib>

namespace ordeal::checker {

template <typename Count>
Count sample_size(Count inputs) {
  static const bool is_quick = std::getenv("ORDEAL_QUICK_SAMPLES") != nullptr;
  return is_quick ? inputs / 10 : inputs;
}

}  // namespace ordeal::checker
