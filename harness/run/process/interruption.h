// Handles Ctrl-C, SIGTERM and SIGHUP for a program that reports what it has found before it ends.
//
// The first signal is only remembered; long work asks for it now and then and ends early. Another signal ends the
// process at once, and with it every sandbox and every child. Signals within half a second count as one, since
// timeout(1) signals both a process and its group.

#pragma once

namespace ordeal::harness {

// From this call on, also in children that are forked later. A signal that is ignored (nohup) stays ignored.
void remember_interruptions();

// For a signal handler of one's own. Returns true if the process was already interrupted earlier. Async-signal-safe.
bool record_interruption();

bool interrupted();  // any thread

}  // namespace ordeal::harness
