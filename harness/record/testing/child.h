// A program that a test runs, with its output in a file. It dies with the thread that started it.

#pragma once

#include <cerrno>
#include <csignal>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>
#include "os/process.h"

namespace ordeal::harness {

class Child : public os::Process {
 public:
  // `command` starts with the program; its output is appended to `output`. Throws std::system_error.
  Child(const std::vector<std::string>& command, const std::filesystem::path& output)
      : Process(start(command, output)) {}

  void ask_to_end() const { signal(SIGTERM); }

 private:
  static Process start(const std::vector<std::string>& command, const std::filesystem::path& output) {
    const os::Descriptor file = os::open_file(output, O_WRONLY | O_CREAT | O_APPEND);
    if (!file.is_open()) throw std::system_error(errno, std::generic_category(), "cannot write " + output.string());
    return Process({.arguments = command, .output = file.get(), .errors = file.get(), .dies_with_thread = true});
  }
};

}  // namespace ordeal::harness
