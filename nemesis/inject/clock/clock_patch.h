// Takes control of a program's clocks before its first instruction. Clock faults depend on this.
//
//   kernel's vDSO                         two pages, which an injected mmap maps in the program
//   symbol table:                         +0     clock_routine.cc, readable and executable
//     __vdso_clock_gettime ----------->          asks the kernel's routine, and adds what the page says
//     __vdso_gettimeofday, _time ----->   +4096  ClockPage, readable and writable
//   kernel's routines  <---------------
//
// Only the symbols are redirected. C libraries (dynamic and static), Go's runtime and others look the functions up in
// that table when a program starts. The host's clock is not touched, no privilege is needed, and no tracer stays
// attached. Not affected are direct system calls, and programs that this one executes later. Forked processes are
// affected, each with its own copy of the page.

#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

#include "nemesis/plan/clock_skew.h"

namespace ordeal::nemesis {

// `stopped` must be a child of this very thread, traced when it called exec, and must not have run since (waitpid has
// reported that stop). From the start its clocks show what `setting` says. It stays stopped and traced. Returns the
// address of its ClockPage. Throws std::runtime_error, naming what the machine refuses, and the cure.
std::uintptr_t control_clocks(pid_t stopped, const ClockSetting& setting);

// Tries it out on `date`. Empty: it works; otherwise the reason, followed by "; " and the cure.
std::string why_no_clock_control();

}  // namespace ordeal::nemesis
