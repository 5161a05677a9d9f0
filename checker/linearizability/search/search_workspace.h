// Memory that is reused from one search to the next.  One thread at a time.

#pragma once

#include "checker/linearizability/frontier/frontier.h"
#include "checker/linearizability/frontier/outline.h"

namespace ordeal::checker {

struct SearchWorkspace {
  Outline outline;
  FrontierMemory frontier;
};

}  // namespace ordeal::checker
