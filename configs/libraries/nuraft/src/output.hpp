// What the server prints: Raft events and fatal errors.
#pragma once

#include <unistd.h>

#include <cstdio>
#include <sstream>

// Exits after a failed system call, because the state of the file is then unknown.
inline void must(bool ok, const char* call) {
  if (ok) return;
  std::perror(call);
  _exit(1);
}

// Prints a Raft event with one unbuffered write, so that events stay whole and in order. Takes names and values.
template <typename... Fields>
void emit(const char* kind, const Fields&... fields) {
  std::ostringstream line;
  line << R"({"raft":")" << kind << '"';
  int position = 0;
  ((line << (position++ % 2 == 0 ? ",\"" : "\":") << fields), ...);
  dprintf(STDOUT_FILENO, "%s}\n", line.str().c_str());
}
