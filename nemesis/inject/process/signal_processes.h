// Sends signals to processes of a node. Any thread.

#pragma once

#include <sys/types.h>

#include <vector>

#include "nemesis/plan/selector.h"

namespace ordeal::nemesis {

// It is no error if a process has ended in the meantime. Throws std::runtime_error if one may not be signalled.
void signal_all(const Node& node, const std::vector<pid_t>& processes, int signal_number);

}  // namespace ordeal::nemesis
