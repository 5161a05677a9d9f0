// The process of an adapter. Starts it with pipes, and makes sure that it ends. One thread at a time.

#pragma once

#include <sys/types.h>

#include <chrono>
#include <stdexcept>
#include <string>
#include <vector>

#include "harness/history/descriptor.h"

namespace ordeal::harness {

// Thrown for an adapter that cannot be started, does not introduce itself, or crashes again and again. what() names it.
class AdapterError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

class AdapterProgram {
 public:
  // Runs command[0], which is looked up on PATH, as leader of a new session and with default signal handling. `errors`
  // becomes its standard error. Throws AdapterError.
  AdapterProgram(const std::vector<std::string>& command, int errors);
  ~AdapterProgram();  // kills everything in its session, and waits for it
  AdapterProgram(const AdapterProgram&) = delete;
  AdapterProgram& operator=(const AdapterProgram&) = delete;

  int release_input() { return input_.release(); }    // the other end of its standard input
  int release_output() { return output_.release(); }  // the other end of its standard output

  // Whether the program ends by itself in time. end() tells how it ended.
  bool await_end(std::chrono::milliseconds within);
  // Kills whatever still runs in its session. Returns how the program ended: "exit status 1", "signal 9".
  std::string end();

 private:
  pid_t child_ = -1;
  bool ended_ = false;
  int status_ = 0;
  OwnedDescriptor input_, output_;
};

// The last lines of the file with this descriptor; empty if it cannot be read.
std::string last_lines_of(int descriptor);

}  // namespace ordeal::harness
