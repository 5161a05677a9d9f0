// Checks a history of unknown origin, which may take several checks. Pure; one thread.
//
// A mixed run of ours gets one check for each workload, and a Jepsen test one for each recorded consistency model.
// The steps of a scenario are checked apart from its load.
// Where the file allows two readings, both are checked, and the verdict is `unknown` if they disagree:
//
//   an inferred model       the model, and its weaker or stricter variant
//   unsorted timestamps     the order of the lines, and the order of the times
//   only completions        sequential operations, and concurrent ones
//
// If the reader discarded data that could change the verdict (HistoryNotes::omissions), `valid` becomes `unknown`.

#pragma once

#include <memory>
#include <vector>

#include "checker/pipeline/assumptions.h"
#include "checker/pipeline/check.h"

namespace ordeal::checker {

struct CheckedPart {
  Assumptions assumptions;
  CheckResult result;
};

struct CheckedFile {
  std::unique_ptr<HistoryStream> history;  // the reading that the results refer to
  std::vector<CheckedPart> parts;          // at least one; the worst verdict is first

  Verdict verdict() const { return parts.front().result.finding.verdict; }
};

// `bytes` must outlive the result. Throws BadRequest, MalformedHistory, and what open_history() throws.
CheckedFile check_file(const FileRequest& request, ByteSource& bytes);

}  // namespace ordeal::checker
