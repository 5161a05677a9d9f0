// The evidence of a violation in words beside its drawing, for a page. Pure; any thread.

#pragma once

#include <string>

#include "checker/verdict.h"

namespace ordeal::harness {

// `events`: the part of the evidence that is shown. A list for narrow screens, where a drawing needs scrolling ...
std::string witness_list(const checker::History& events, const checker::Witness& witness);
// ... and a folded table for those who cannot see the drawing.
std::string witness_table(const checker::History& events, const checker::Witness& witness);

}  // namespace ordeal::harness
