// Explains every key that fails. The finding of a check is only about the key that failed first, but what all failing
// keys have in common, such as a node or a second, may lead to the cause. Pure; one thread.

#pragma once

#include <vector>

#include "checker/pipeline/check.h"

namespace ordeal::checker {

// The findings of the other failing keys, in the order in which they failed. `first` is the result of `spec`, whose
// keys are independent, and has a witness. Keys that are not reached within the time limit have no witness, or are
// missing. After the first few keys, a witness has only the impossible operation and its explanation.
std::vector<Finding> findings_of_other_keys(const CheckSpec& spec, const CheckResult& first, HistoryStream& history,
                                            const LinearizableOptions& options);

}  // namespace ordeal::checker
