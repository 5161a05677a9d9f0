// Checks a bare history completely, which may take several checks (judge_history.h). One thread.
//
//   a mixed run of ours                       one check for each workload
//   several recorded consistency models       one check for each model
//   only completions, or a bare `false`       one check for each extreme reading; if they disagree, the verdict is
//   unknown

#pragma once

#include <memory>
#include <vector>

#include "checker/formats/byte_source.h"
#include "harness/cli/judge_history.h"

namespace ordeal::harness {

struct HistoryAnswers {
  std::unique_ptr<checker::HistoryStream> history;  // the reading that the answers refer to
  std::vector<HistoryAnswer> parts;                 // at least one; the worst verdict is first

  checker::Verdict verdict() const { return parts.front().result.finding.verdict; }
};

// Opens the input as `ordeal check` and `ordeal convert` do. `bytes` must outlive the result. Throws ConfigError for a
// malformed argument of --field.
std::unique_ptr<checker::HistoryStream> open_given_history(checker::ByteSource& bytes, const CheckFlags& flags);

// `bytes` must outlive the result. An interrupt ends the check with what is known by then.
HistoryAnswers answers_to(const CheckFlags& flags, checker::ByteSource& bytes);

}  // namespace ordeal::harness
