// The first process of a node that runs several roles. It must have a single thread.
//
//   ordeal supervise ORDEAL_ROLE=master weed master ORDEAL_ROLE=filer ORDEAL_ON_EXIT=restart weed filer
//
// Each ORDEAL_ROLE begins the arguments of one env(1). A role starts once it is not held, and again after a fault
// has killed it. If a role exits in any other way, the whole node exits with its status.

#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace ordeal::harness {

// While this file exists, the role waits for its turn in the start order.
inline std::filesystem::path hold_file(const std::filesystem::path& node_directory, const std::string& role) {
  return node_directory / (role + ".held");
}

// The harness calls it before a fault kills these processes.
void announce_kill(const std::filesystem::path& node_directory, const std::vector<pid_t>& processes);

int supervise_roles(const std::vector<std::string>& arguments);  // returns the exit status

}  // namespace ordeal::harness
