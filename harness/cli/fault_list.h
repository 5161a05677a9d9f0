// The content of `ordeal list plan`, `faults` and `workloads`, taken from the shape of a plan file. Any thread.

#pragma once

#include <string>
#include <vector>

namespace ordeal::harness {

struct ListRow {
  std::string group;  // empty: none
  std::string name;
  std::string description;
};

std::vector<ListRow> plan_rows();
std::vector<ListRow> fault_rows();
std::vector<ListRow> workload_rows();

}  // namespace ordeal::harness
