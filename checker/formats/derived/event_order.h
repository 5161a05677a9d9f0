// Puts the events of a history in order, and numbers its processes to fit. Pure; any thread.
//
// A process does one operation at a time, and none after an indeterminate one, which may still take effect. A client
// that continues nevertheless gets an unused number, as in Jepsen, and HistoryNotes::clients keeps its name:
//
//   3 invoke write 5    3 info write 5    3 invoke read      becomes      ...    4 invoke read

#pragma once

#include <cstdint>
#include <vector>

#include "checker/formats/history_reader.h"

namespace ordeal::checker {

// Sorts the events by `ranks`, which has one for each, and keeps their indices. Returns false, and changes nothing, if
// an operation would end before it begins. At equal ranks operations overlap, so that no false violation arises. Only
// one client that is sequential throughout keeps its own order there, because one order of events cannot express that
// for two. It is `preferred`, or else the first. HistoryNotes::tied has the others.
bool order_events(HistoryFile& file, const std::vector<std::int64_t>& ranks, Process preferred = nemesis_process);

// The same by their times, with new indices. An event whose time is 0 has none, and takes the previous one of its
// process.
bool order_by_time(HistoryFile& file, Process preferred = nemesis_process);

}  // namespace ordeal::checker
