// Histories in which a process goes on after an operation of unknown fate.  Pure; one thread.
//
//   3 invoke write 5    3 info write 5 timeout    3 invoke read
//
// That operation may still take effect, so it must not count as ended when the process calls the next one. Jepsen's
// clients go on as another process; this gives others such a number, too.

#pragma once

#include <memory>

#include "checker/formats/history_stream.h"

namespace ordeal::checker {

// The same history, held in memory. nullptr: no process goes on like that.
std::unique_ptr<HistoryStream> with_new_processes_after_info(HistoryStream& history);

}  // namespace ordeal::checker
