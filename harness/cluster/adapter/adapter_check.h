// Checks whether an adapter follows the protocol. No target is needed: the adapter talks to nodes that refuse, are
// silent, close connections, or send nonsense. Call it in a sandbox, which has its own loopback device, and where
// everything ends with the harness. One thread.

#pragma once

#include <functional>
#include <string>
#include <vector>

namespace ordeal::harness {

struct AdapterTrial {
  std::string promise;  // what the adapter must do, as a sentence
  std::string broken;   // what it did instead; empty: it kept the promise
};

// Tests one promise after the other, each with a new process, and reports each result at once. If the adapter does not
// introduce itself, nothing else is tested. Throws AdapterError if the program cannot be started.
std::vector<AdapterTrial> check_adapter(const std::vector<std::string>& command,
                                        const std::function<void(const AdapterTrial&)>& tell);

}  // namespace ordeal::harness
