// Finds the cause of a crash in a program's last output: C, C++, Go, Rust, Java, Python and the sanitizers. Pure; any
// thread.
//
//   !!! PANIC !!!                       a banner
//   flush failed: Input/output error    the cause
//   crashed by signal: 6                only a consequence
//   ./server(write_log+0x10)[0x55d0]    a frame
//   Suspect RAM error? ...              the end of a long dump

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/record/results/results.h"

namespace ordeal::harness {

struct CrashReport {
  // What `cause` is, from the least to the most informative.
  enum class Kind : std::uint8_t { none, error, signal, message };

  Kind kind = Kind::none;
  std::string cause{};                 // one line of the output
  std::vector<std::string> frames{};   // up to three of the program's own functions, innermost first
  std::vector<std::string> excerpt{};  // the banner, the cause and the top of the stack; they yield the same report
};

CrashReport crash_report(const NodeExit& exit);  // from its status and last lines

// "signal 11: crashed by signal: 11 (stack: append < apply)". Just the status if the output has no cause.
std::string crash_text(const NodeExit& exit);

}  // namespace ordeal::harness
