// A failure in plain text of at most 100 lines, to hand to a colleague or a coding assistant. Pure; any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/study/bundle/issue_text.h"

namespace ordeal::harness {

inline constexpr const char* brief_file = "brief.txt";  // in a run directory or bundle

struct BriefContext {
  std::string run{};                   // what `ordeal replay` takes: the run directory, or its bundle
  std::vector<std::string> heading{};  // lines about the bug of which the run is an example
};

std::string brief_text(const Issue& issue, const BriefContext& context);

}  // namespace ordeal::harness
