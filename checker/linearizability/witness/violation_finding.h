// Words the finding about a violation: where it is, and a witness.  Pure; one thread at a time.

#pragma once

#include <optional>
#include <string>

#include "checker/event_source.h"
#include "checker/linearizability/witness/violation_events.h"
#include "checker/linearizable.h"

namespace ordeal::checker {

// "key 7", or "the history" if it has no keys.
std::string object_name(const std::optional<std::string>& key);

// Fetches the events and makes the witness, within the check's limits. If the limits end that, the finding only says so
// and where the violation is. If a limit had been reached before the violation was found, the witness may take a
// twentieth of the time limit more, but no longer than a moment.
void conclude_violation(EventSource& source, const LinearizableOptions& options, const ViolationPlace& place,
                        Finding& finding);

// Composes the sentences of such a finding for an anomaly that the caller knows better than the search.
void name_violation(Finding& finding, WitnessAnomaly anomaly);

}  // namespace ordeal::checker
