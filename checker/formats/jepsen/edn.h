// Jepsen's histories in EDN: a vector or list of maps, or maps one after the other.  Pure; any thread.
//
// A value [key value] is Jepsen's independent tuple if the event also has `:independent true`, as older versions of
// ordeal wrote it; otherwise keyed_values.h decides.
//
// Further fields are ignored, as Jepsen does. They throw NeedsMapping only if they look like the key or the time of the
// invocations or like the result of the reads, or if the history has no invocations.

#pragma once

#include <string>
#include <string_view>

#include "checker/formats/history_stream.h"

namespace ordeal::checker {

HistoryFile read_edn(std::string_view text, const std::string& file_name, ReadMemory memory,
                     const IgnoredFields& ignored = {});

// Holds no events in memory. `bytes` must outlive the result.
std::unique_ptr<HistoryStream> stream_edn(ByteSource& bytes, const std::string& file_name, ReadMemory memory,
                                          const IgnoredFields& ignored = {});

}  // namespace ordeal::checker
