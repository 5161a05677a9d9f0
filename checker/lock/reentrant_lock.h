// Checks a lock that its holder may acquire again, and that becomes free after as many releases.  Pure; one thread at a
// time.
//
// Inner acquires and releases of the holder do not affect other processes. Without them the history is one of a plain
// mutex.
//
//   0 acquire   0 acquire   0 release   1 acquire   0 release      0 acquire   1 acquire   0 release: held twice

#pragma once

#include <memory>

#include "checker/event_check.h"

namespace ordeal::checker {

std::unique_ptr<ObjectCheck> reentrant_lock_judge();

}  // namespace ordeal::checker
