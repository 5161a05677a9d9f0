// Checks the registers of a history in which a restore or a forced recovery takes the state back in time. Pure; one
// thread at a time.
//
// The idea: no order of all operations explains such a history, but each *era* between two rebuilds has one. An era
// begins with the writes whose values the new cluster holds. Whether it may hold them is for the audit to decide.
//
//   the history      write x 1    backup    write x 2    read x: 2    restore: x holds 1    read x: 1
//   the first era    write x 1              write x 2    read x: 2
//   the second era   write x 1                                                              read x: 1

#pragma once

#include <memory>
#include <optional>

#include "checker/pipeline/check.h"

namespace ordeal::checker {

struct CheckedEra {
  std::unique_ptr<HistoryStream> history;
  CheckResult result;
};

// The first era with the worst verdict, or the last if all are valid. nullopt: the history has only one. Holds the
// operations in memory, which is affordable because a test with a rebuild has no load.
std::optional<CheckedEra> decisive_era(const Check& check, HistoryStream& history, const LinearizableOptions& options);

}  // namespace ordeal::checker
