// The text of a bug report in Markdown, for a maintainer who does not know ordeal. Texts of users and targets stay
// text. Pure; any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/record/results/results.h"
#include "harness/report/text/headlines.h"
#include "harness/study/bundle/repeat_rates.h"

namespace ordeal::harness {

struct IssueExcerpt {
  std::string caption;
  std::vector<std::string> lines;
};

struct Issue {
  Results results{};  // of a failed run
  std::vector<std::string> steps{};
  std::string shrunk{};  // the file from which the steps come; empty: from the recorded run
  std::vector<IssueExcerpt> evidence{}, configuration{};
  std::vector<RepeatRate> rates{};
  std::vector<std::string> versions{};  // besides the build in `results`
  std::vector<std::string> notes{};     // what the bundle lacks
  std::string bundle{};                 // the name of the archive
  std::vector<Headline> headlines{};
};

std::string issue_text(const Issue& issue);

// Parts of it, as plain text.
std::string issue_title(const Results& results);
std::string expected_behavior(const Results& results);
IssueExcerpt witness_excerpt(const checker::Witness& witness);

}  // namespace ordeal::harness
