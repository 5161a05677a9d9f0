// A history in memory, as a stream.  One thread at a time; pure.

#pragma once

#include <memory>

#include "checker/formats/history_reader.h"
#include "checker/formats/history_stream.h"

namespace ordeal::checker {

std::unique_ptr<HistoryStream> held(HistoryFile file);

// The other way round: all events of a stream, with its notes and the warnings so far.
HistoryFile read_in_full(HistoryStream& history);

}  // namespace ordeal::checker
