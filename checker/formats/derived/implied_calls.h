// Adds the calls to a history that lists only completions, as Elle's examples do. Pure; any thread.
//
// The completions are taken to be in the order in which they happened, but the time of each call is unknown. The two
// extremes bracket the verdict: a history that is valid with the latest calls is valid whenever they were made, and one
// that is invalid with the earliest calls is invalid whenever they were made.

#pragma once

#include <cstdint>

#include "checker/formats/history_stream.h"

namespace ordeal::checker {

enum class CallTime : std::uint8_t {
  latest,    // directly before the completion, so that no operations overlap
  earliest,  // directly after the previous completion of the same process, or at the start
};

// Whether clients have completions but no call. Reads up to the first call.
bool has_only_completions(HistoryStream& history);

// The events are renumbered. If every value is a pair, reads are called with [key nil], as keyed_values.h expects.
History with_implied_calls(const History& completions, CallTime time);

}  // namespace ordeal::checker
