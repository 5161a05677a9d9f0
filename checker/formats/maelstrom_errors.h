// Maelstrom records every definite error as `fail`, including the errors that report the state of a key. This turns
// them into the observations that they are. Pure; any thread.
//
//   fail read, key-does-not-exist                           an ok read of nil
//   fail cas,  key-does-not-exist or precondition-failed    a mismatch: the key did not hold the expected value

#pragma once

#include "checker/formats/history_reader.h"

namespace ordeal::checker {

// Returns whether the event reported a missing key.
bool interpret_maelstrom_error(Event& event);

// For all events. A history that reports missing keys is one of Maelstrom's lin-kv, whose keys start absent.
void interpret_maelstrom_errors(HistoryFile& file);

}  // namespace ordeal::checker
