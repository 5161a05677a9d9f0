// `ordeal agent`: runs on each host of a run, and does there for the host's node what the harness does for all nodes of
// a single machine, with the same NodeProcesses and injectors. It talks to the harness over standard input and output
// (harness/cluster/hosts/frames.h). The processes on a host:
//
//   shell (waits, and finally calls `agent --undo`)
//    └ agent (waits; undoes what outlives processes: rules of iptables, files)
//       └ init, and the agent proper in a sandbox with the host's network
//          └ the node
//
// When the connection ends, or the harness is silent for half a minute, the agent proper ends, and the kernel kills
// everything in its sandbox. The same happens when any of these processes is killed.

#pragma once

namespace ordeal::harness {

// Returns the exit code. Errors are reported to the harness. Needs a process with a single thread.
int be_agent();

}  // namespace ordeal::harness
