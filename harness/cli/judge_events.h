// Judges a history with a check that takes its events one after the other (checker/event_check.h).

#pragma once

#include <string>

#include "checker/formats/history_stream.h"
#include "checker/linearizable.h"
#include "checker/pipeline/catalogue.h"

namespace ordeal::harness {

struct EventJudgement {
  checker::LinearizableResult result;  // without anything about engines
  std::string initially;               // the initial value of the objects, as the history shows it
};

// `limits` holds the limits of time and memory, and tells whether the check was cancelled. `initial` is the initial
// value of every object, or nullptr; throws std::invalid_argument if it is impossible. Throws MalformedHistory.
EventJudgement judge_events(checker::HistoryStream& history, const checker::Judge& judge,
                            const checker::LinearizableOptions& limits, const checker::Value* initial);

}  // namespace ordeal::harness
