// Operations on objects that a generator has numbered, the newest first.  Pure; any thread.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "workloads/generator.h"

namespace ordeal::workloads {

// newest(3, read) returns read("2"), read("1") and read("0").
template <class OperationOn>
std::vector<Operation> newest(std::uint64_t drawn, OperationOn operation_on) {
  std::vector<Operation> operations;
  for (; drawn > 0; --drawn) operations.push_back(operation_on(std::to_string(drawn - 1)));
  return operations;
}

}  // namespace ordeal::workloads
