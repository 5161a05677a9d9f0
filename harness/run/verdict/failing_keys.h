// Explains every key that fails. The finding of a check itself is only about the key that failed first, but what all
// failing keys have in common, such as a node or a second, may lead to the cause. One thread.
//
// Takes a few seconds at most; findings of keys that were not reached by then have no witness, or are missing. If there
// are very many keys, only the witnesses of the first contain more than the impossible operation and its explanation.

#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "checker/verdict.h"
#include "harness/run/directory/run_folder.h"
#include "harness/run/verdict/run_checks.h"

namespace ordeal::harness {

// A finding for each of these keys, which are known to fail, in the order in which they failed.
std::vector<checker::Finding> findings_of_keys(const std::set<std::string>& keys, const SearchedCheck& check,
                                               const RunFolder& folder, const std::function<bool()>& cancelled);

// Whether this check takes events one by one, and each key is an object of its own: a set, a counter, a queue or a
// lock. Transactions, accounts and streams of changes are about all keys together.
bool judges_keys_alone(const std::string& check);

// Like findings_of_keys(), for such a check. It does not say which keys fail, so each is judged by itself, except
// `told`, which has its finding already.
std::vector<checker::Finding> findings_of_other_keys(const std::string& told, const std::string& check,
                                                     const RunFolder& folder, const std::function<bool()>& cancelled);

}  // namespace ordeal::harness
