// What an agent changes on its host and the kernel does not undo when the agent's processes end: a folder of files, and
// rules of iptables. Only for the holder of the lock (host_lock.h).

#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

namespace ordeal::harness {

// The folder for the node's logs and data: below $TMPDIR, or /var/tmp, which is on a disk. Its name contains the user
// id, so call this outside of a sandbox, where that is another one.
std::filesystem::path agent_folder();

// Creates the agent's folder. Throws ClusterError, also when it exists already.
void make_agent_folder();

// Call it before faults add rules of iptables: it notes in the agent's folder that there may be some, and exempts the
// packets between `address` and `port`, which are those of ssh. Throws std::runtime_error when iptables does not work
// here.
void prepare_rules(const std::string& address, std::uint16_t port);

// Removes rules and folder, also those of an earlier agent that was killed. Throws std::runtime_error.
void undo_host();

}  // namespace ordeal::harness
