// Maelstrom records a read of a missing key as `fail` with the error key-does-not-exist. This turns it into the
// observation that it is: an ok read of nil. A cas with that error has observed a mismatch. Any other failed cas
// is no evidence, as in Maelstrom's own checker. Pure; any thread.

#pragma once

#include "checker/formats/history_reader.h"

namespace ordeal::checker {

// Returns whether the event reported a missing key.
bool interpret_maelstrom_error(Event& event);

// For all events. A history that reports missing keys is one of Maelstrom's lin-kv, whose keys start absent.
void interpret_maelstrom_errors(HistoryFile& file);

}  // namespace ordeal::checker
