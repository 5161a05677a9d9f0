// A child process that dies with the bench, and free ports for it. One thread.

#pragma once

#include <netinet/in.h>
#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace raftd::bench {

using Port = std::uint16_t;

sockaddr_in loopback(Port port);

// A loopback port on which nobody listens. It is outside the range from which the kernel takes the clients' ends of
// connections, and the same port is never returned twice.
Port free_port();

// The program `name`: a path, or looked up on PATH. If it is missing, throws std::runtime_error that ends with `cure`.
std::filesystem::path find_program(const std::string& name, const std::string& cure);

class Child {
 public:
  // Throws std::runtime_error if it cannot be started. Its output is appended to `log`.
  Child(const std::vector<std::string>& command, const std::filesystem::path& log);
  ~Child();  // SIGKILL, and waits for its end
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;

  void kill();                            // SIGKILL, without waiting
  bool ended();                           // true: it has ended, and was waited for
  std::chrono::microseconds cpu() const;  // processor time of the child so far

 private:
  pid_t pid_ = -1;
};

// Processor time of this process so far.
std::chrono::microseconds own_cpu();

}  // namespace raftd::bench
