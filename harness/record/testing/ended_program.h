// A program that a test has run to its end, and its output. For tests; from the main thread only, as Child.

#pragma once

#include <poll.h>
#include <sys/wait.h>

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "harness/record/testing/child.h"

namespace ordeal::harness {

inline std::string text_of(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  std::stringstream text;
  text << in.rdbuf();
  return text.str();
}

struct EndedProgram {
  int exit_code;  // 128 + n if signal n ended it
  std::string output;
};

// `words` is the command, starting with the program; `output` is overwritten.
inline EndedProgram run_to_its_end(const std::vector<std::string>& words, const std::filesystem::path& output) {
  std::filesystem::remove(output);
  Child child(words, output);
  pollfd ended{.fd = child.pollable(), .events = POLLIN, .revents = 0};
  ::poll(&ended, 1, -1);
  const int status = child.wait_status().value();
  return {.exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status), .output = text_of(output)};
}

}  // namespace ordeal::harness
