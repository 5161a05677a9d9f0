// Child processes, on Boost.Process. Every program that ordeal runs is started here.
//
// Any thread. While one thread is blocked in wait(), the calls of other threads on that Process block, too.

#pragma once

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "os/descriptor.h"

namespace ordeal::os {

struct Command {
  std::vector<std::string> arguments;                // the first is the program; without a slash, it is found on PATH
  std::map<std::string, std::string> environment{};  // added to the environment of this process
  bool inherits_environment = true;                  // false: the program gets only `environment`
  std::string directory{};                           // empty: that of this process
  int input = -1, output = -1, errors = -1;          // the standard streams; -1: /dev/null
  bool own_session = true;                           // keeps the terminal's Ctrl-C away from the child
  bool dies_with_thread = false;                     // the kernel kills the child when the calling thread ends
  bool group_dies_with_parent = false;  // the kernel kills the child's process group when this process is killed
  // Runs in the child just before exec, in the parent's memory, so it may only make system calls. Returns nullptr, or a
  // string literal that describes the failure, with the reason in errno.
  std::function<const char*()> before_exec{};
  // Runs in the calling thread while it traces the program, which is stopped before its first instruction. May throw.
  std::function<void(pid_t)> at_first_instruction{};
};

class Process {
 public:
  // Returns once the program runs, with default signal handling. Throws std::system_error with the step that failed.
  explicit Process(const Command& command);
  // Runs `main` in a copy of this process, which must have a single thread. Throws std::system_error.
  static Process fork(const std::function<int()>& main);
  Process(Process&& other) noexcept;
  ~Process();  // kills and reaps the child

  pid_t pid() const;
  int pollable() const;  // readable once the child has exited

  // Both do nothing once the child was reaped, since its ID may then be reused. SIGKILL may also reap the child.
  void signal(int number) const;
  void kill() const;  // sends SIGKILL to the child, and to the process group that it leads

  bool await_exit(std::chrono::milliseconds timeout) const;  // does not reap the child
  int wait();                                                // reaps the child and returns its wait status
  std::optional<int> wait_status();                          // like wait(); nullopt: the child is still running

 private:
  struct Child;
  explicit Process(std::unique_ptr<Child> child);

  std::unique_ptr<Child> child_;  // nullptr after a move
};

struct Completed {
  int wait_status = 0;
  std::string output;  // standard output and standard error
};

// Runs the command to its end, or kills it at the timeout. Throws like Process.
Completed run(Command command, std::chrono::milliseconds timeout, std::string_view input = "");

bool has_ended(pid_t child);                   // does not reap the child
std::string describe_status(int wait_status);  // "signal 9", "exit status 1"
bool is_crash(int wait_status);                // a signal that a process causes by its own error, such as SIGSEGV

}  // namespace ordeal::os
