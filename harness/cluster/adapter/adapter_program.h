// The process of an adapter. Starts it with pipes, and makes sure that it ends. One thread at a time.

#pragma once

#include <chrono>
#include <stdexcept>
#include <string>
#include <vector>
#include "os/process.h"

namespace ordeal::harness {

// Thrown for an adapter that cannot be started, does not introduce itself, or crashes again and again. what() names it.
class AdapterError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

class AdapterProgram {
 public:
  // `errors` becomes its standard error. Throws AdapterError. The destructor kills the program and its process group.
  AdapterProgram(const std::vector<std::string>& command, int errors);

  int release_input() { return input_.write_end.release(); }   // the other end of its standard input
  int release_output() { return output_.read_end.release(); }  // the other end of its standard output

  bool await_end(std::chrono::milliseconds within) const { return process_.await_exit(within); }
  // Kills whatever still runs in its process group. Returns how the program ended: "exit status 1", "signal 9".
  std::string end();

 private:
  os::Pipe input_, output_;
  os::Process process_;
};

// The last lines of the file; empty if it cannot be read.
std::string last_lines_of(const os::Descriptor& file);

}  // namespace ordeal::harness
