// Renumbers the states of a problem that uses only a few of a long history's states.  One thread at a time.
//
// A search allocates something for each state. A long history has thousands, of which only a handful matter to the part
// that a witness is made of. If the model's steps create new states, all keep their numbers.

#pragma once

#include <vector>

#include "checker/linearizability/problem/problem.h"

namespace ordeal::checker {

class FewStates {
 public:
  // The problem is valid until the next call.
  Problem problem(KeyHistory& key, std::vector<PreparedOperation> operations, StateId initial);

 private:
  std::vector<PreparedOperation> operations_;
  std::vector<StateId> seen_;       // by their new numbers
  std::vector<StateId> number_of_;  // for each state; no_state between calls
};

}  // namespace ordeal::checker
