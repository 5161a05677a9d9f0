// What a transaction did, access by access, in words: [["append","x",1],["r","y",[3,4]]] is "append 1 to x" and
// "read y" with the answer "[3, 4]". Pure; any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/record/events/operations.h"

namespace ordeal::harness {

struct AccessText {
  std::string call;
  std::string answer;  // of a read that was answered; of a long list only its end, where it differs from others
};

// Empty if the operation is no transaction of that form.
std::vector<AccessText> accesses_of(const PairedOperation& operation);

}  // namespace ordeal::harness
