// Do the times of a history contradict the order of its lines?  Pure; one thread.
//
// A check goes by the order of the events, since that is what a recorder knows best. But who puts the logs of several
// clients one behind the other has a file in which an operation stands wholly behind another one, though it had ended
// before that one began:
//
//   write 2 from 500 to 600    read 1 from 300 to 400
//
// Clocks that differ by a little cannot do that, because operations take longer.

#pragma once

#include <memory>
#include <optional>
#include <string>

#include "checker/formats/history_stream.h"

namespace ordeal::checker {

// The first such operation, as a sentence with its cure.
std::optional<std::string> contradiction_of_times(HistoryStream& history);

// The same events in the order of their times, held in memory and numbered anew.
std::unique_ptr<HistoryStream> in_order_of_times(HistoryStream& history);

}  // namespace ordeal::checker
