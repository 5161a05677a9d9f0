// Arranges the flags in a command's help. Main thread only.

#pragma once

#include <CLI/CLI.hpp>
#include <initializer_list>

namespace ordeal::harness {

// Lists these declared flags under their own heading, below the flags that most users need. The headings appear in the
// order in which their first flags were declared.
inline void group_flags(CLI::App& app, const char* heading, std::initializer_list<const char*> flags) {
  for (const char* flag : flags) app.get_option(flag)->group(heading);
}

}  // namespace ordeal::harness
