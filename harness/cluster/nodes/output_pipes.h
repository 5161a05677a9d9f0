// Carries a node's standard output and error to their files through pipes, as a container runtime does. A program that
// held the files themselves would truncate or overwrite them by opening /dev/stderr. Owns one thread; any thread.

#pragma once

#include <array>
#include <mutex>
#include <thread>
#include <vector>

#include "os/descriptor.h"

namespace ordeal::harness {

class OutputPipes {
 public:
  explicit OutputPipes(std::array<os::Descriptor, 2> files);  // throws std::system_error
  ~OutputPipes();                                             // flushes

  std::array<os::Descriptor, 2> take_write_ends();  // only once
  // Returns when the files hold everything that was written before the call. Output that a full disk rejects is lost.
  void flush();

 private:
  void copy_until_stopped();

  const std::array<os::Descriptor, 2> files_;
  std::array<os::Pipe, 2> pipes_;
  os::Wakeup stop_;
  std::mutex mutex_;  // keeps the order of the output, and guards buffer_
  std::vector<char> buffer_;
  std::thread thread_;
};

}  // namespace ordeal::harness
