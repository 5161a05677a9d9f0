// Operations on objects that a generator has numbered, the newest first.  Pure; any thread.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "workloads/generator.h"

namespace ordeal::workloads {

// At the end of a run only so many objects are read; older ones were read while it went on.
constexpr std::size_t most_final_reads = 1000;

// newest(12, 3, read) returns read("11"), read("10") and read("9").
template <class OperationOn>
std::vector<Operation> newest(std::uint64_t drawn, std::size_t most, OperationOn operation_on) {
  std::vector<Operation> operations;
  for (; drawn > 0 && operations.size() < most; --drawn) operations.push_back(operation_on(std::to_string(drawn - 1)));
  return operations;
}

}  // namespace ordeal::workloads
