// Operations that change keys depending on their present values, by a read and a compare-and-set. Pure; any thread.
//
//   append 3:   read -> 12     cas [12, 123] -> ok            the end: ok
//                              cas [12, 123] -> mismatch      somebody else was faster: both again

#pragma once

#include <string>
#include <vector>

#include "workloads/generator.h"

namespace ordeal::workloads {

struct Change {
  checker::Value kept;       // the new value of the key; if it is the old one, nothing needs to be set
  checker::Value answer;     // the result of the operation once it is done
  std::string refusal = "";  // why the operation is impossible; empty: it is possible
};
using ChangeOf = Change (*)(const Operation& operation, const checker::Value& seen);

// The next step after these answers. Gives up after others were faster five times.
Step step_of_change(const Operation& operation, const std::vector<Outcome>& answers, ChangeOf change_of);

// Operations that change several keys alternate in the same way, between a transaction that reads them and a cas-all.
// Whether the read comes next: at first, and after a mismatch, until others were faster ten times.
bool is_to_read_all(const std::vector<Outcome>& answers);

// Ends an operation as its last request ended. After a read it has certainly failed, since nothing was changed.
Outcome end_after(const Operation& operation, const std::vector<Outcome>& answers);

}  // namespace ordeal::workloads
