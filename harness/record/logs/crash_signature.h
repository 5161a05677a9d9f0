// The names of crashes and log alarms in fingerprints and groups. They consist of lower-case words, and contain
// no time, address, number, path or node name. `known` files list them, so they must not change. Pure; any thread.

#pragma once

#include <string>
#include <string_view>

#include "harness/record/results/results.h"

namespace ordeal::harness {

// The assertion or message: "append-assertion-index-last-failed". If many bugs share the message, as for a signal or a
// null pointer, also the top stack frames: "sigsegv-in-append-apply-main". Never empty.
std::string crash_signature(const NodeExit& exit);

// "12:00:01 n2 lost entry 17 of /data/wal" becomes "lost-entry-of". Empty if the line has no constant word.
std::string line_signature(std::string_view log_line);

// A node may survive a panic or an exception, whose first line often says little. `report` holds an alarm's lines so
// far.
bool continues_panic_report(const std::vector<std::string>& report, const std::string& line);
std::string alarm_signature(const std::vector<std::string>& report);

}  // namespace ordeal::harness
