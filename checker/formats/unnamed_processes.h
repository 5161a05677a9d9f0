// Finds out who called and who was answered in a history that names no processes.  Pure; any thread.
//
//   invoke read nil    invoke write 1    ok write 1    ok read [1]
//
// Elle's and many hand-written histories look like this. A completion answers the open call with its function and key
// whose value it repeats or fills in: here the first read, and the write. Each call gets the smallest number of a
// process that is free, and that never had an operation of unknown outcome.
//
// Where several calls fit, the verdict may depend on which of them was answered. Then the history is refused.
// In a history without any call, each completion gets its own process: its index.

#pragma once

#include <string>

#include "checker/event.h"

namespace ordeal::checker {

// What readers give events that name no process.
inline constexpr Process unnamed_process = -2;

// Numbers the processes if no event names one. Throws FormatError for a completion that fits several calls or none, and
// where only some events have a process.
void name_processes(History& events, const std::string& file_name);

}  // namespace ordeal::checker
