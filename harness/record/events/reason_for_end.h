// Which line of a program's last output says why it ended. Fingerprints depend on these rules, so they must not change;
// reports quote crash_report.h instead. Pure; any thread.
//
//   panic: term went back from 7 to 5      <- this one, though 60 lines of stacks follow it
//   goroutine 1 [running]:
//   main.(*node).vote(0xc000142000)

#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "os/exit_status.h"

namespace ordeal::harness {

// The index of that line: the last one by which a runtime or a logger announces an end (a panic, a failed assertion, an
// exception that nobody caught, a fatal error), else the last one that speaks of an error, unless many follow it.
// nullopt: neither.
std::optional<std::size_t> line_that_says_why(const std::vector<std::string>& lines);

// That line, else the last one; empty where there are none.
std::string reason_for_end(const std::vector<std::string>& lines);

// Whether a program has crashed: by a signal such as SIGSEGV, which a wrapper script reports as exit status 128 + n, or
// with a panic of its runtime.
bool is_crash_exit(const os::ExitStatus& status, const std::vector<std::string>& last_lines);

// Like is_crash_exit(), but false if the last lines blame the command line or the machine, since some programs abort or
// panic when they reject an option or cannot bind a port.
bool crashed_during_setup(const os::ExitStatus& status, const std::vector<std::string>& last_lines);

// Whether the cause of an exit is an exception that only a mistake in the program can raise.
bool is_programming_error(const std::string& cause);

bool mentions_disk_error(std::string_view line);  // one that ordeal injects: EIO or ENOSPC

// Whether one of the last ten lines of a stream, apart from stack traces, contains the message, and no stream ends with
// another crash.
bool ends_with_message(std::span<const std::vector<std::string>> streams, const std::string& message);

// The last line that matches the regular expression, unless later lines show that the program ended for another reason,
// or `other_stream`, which it wrote at about the same time, announces another crash.
std::optional<std::string> final_crash_line(const std::vector<std::string>& lines,
                                            const std::vector<std::string>& other_stream, const std::string& pattern);

}  // namespace ordeal::harness
