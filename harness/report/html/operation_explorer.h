// Every operation around a moment, as a drawing that the reader of a page can move, enlarge, and filter by key,
// process, kind and outcome. Pure; any thread.
//
// This is the only part of a report that needs a script. The page's Content-Security-Policy contains the script's hash,
// so that a browser runs no other one. The operations are in the page as data.

#pragma once

#include "checker/event.h"
#include "harness/record/results/results.h"
#include "harness/report/html/markup.h"

namespace ordeal::harness {

// `events`: calls and returns, as OperationWindow returns them. Empty if there are none. If their values are long, only
// those in the middle are shown, so that the page stays small.
Markup operation_explorer(const Results& results, const checker::History& events);

}  // namespace ordeal::harness
