// Reads the events that Jepsen prints, one a line, in history.txt, in jepsen.log and on the console.  Pure; any thread.
//
//   0	:invoke	:write	3                                                      history.txt
//   INFO  jepsen.util - 0	:invoke	:write	3                                  the first years
//   INFO [2026-03-01 10:00:00,100] jepsen worker 0 - jepsen.util 0	:invoke ...  jepsen.log since 2018
//   2017-03-01 10:00:00,100{GMT}	INFO	[jepsen worker 0] jepsen.util: 0	:invoke  the same before
//   0	:info	:write	3	:timed-out                                              with the error after the value
//   {"logger_name":"jepsen.util","message":"0\t:invoke\t:write\t3",...}         jepsen.log with --logging-json
//
// Words are separated by tabs or blanks; a console's colours are ignored. A line is an event if it has a process
// followed by a type, and at most a prefix such as jepsen.util in front. Other lines are skipped with a warning.

#pragma once

#include <string>
#include <string_view>

#include "checker/formats/history_reader.h"

namespace ordeal::checker {

// Throws NeedsMapping if no line is an event.
HistoryFile read_jepsen_log(std::string_view text, const std::string& file_name, ReadMemory memory);

}  // namespace ordeal::checker
