// The command that a host's shell runs when ordeal logs in. Pure.

#pragma once

#include <string>

namespace ordeal::harness {

// It copies the programs that the host lacks, and starts the agent. This is the dialogue over standard input and
// output, before the agent talks in frames (frames.h):
//
//   host       ordeal host                     whatever the login prints before is skipped
//   harness    SUM SIZE PATH                   offers a program: sha256, bytes, path at the harness
//   host       send                            only when it is neither at PATH nor in the host's cache
//   harness    <SIZE bytes>
//   host       lacks LIBRARY                   for each missing library that the program needs
//   host       have PATH                       where the program is on the host
//   ...
//   harness    run                             the first program becomes the agent
//
// The libraries of the portable archive are offered first, and are linked into the directory of each copied program.
//
// The shell waits for the agent and then calls `agent --undo`, since the agent may have been killed. The command line
// contains no text of a user, because every login shell must read it the same way.
std::string agent_command_line();

}  // namespace ordeal::harness
