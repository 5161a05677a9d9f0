// Runs `ordeal check` on small files, as a user does. For tests; one thread.

#pragma once

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::check_tests {

namespace fs = std::filesystem;

struct FinishedCheck {
  int exit_code = -1;
  std::string out;  // standard output and errors
};

struct Case {
  std::string about, flags, events;
  int exit_code;
  std::string said;
};

class OrdealCheck : public testing::Test {
 protected:
  void SetUp() override {
    std::string name = (fs::temp_directory_path() / "ordeal-check-XXXXXX").string();
    ASSERT_NE(::mkdtemp(name.data()), nullptr);
    folder_ = name;
  }
  void TearDown() override { fs::remove_all(folder_); }

  // `flags` are words that need no quotes in a shell, or that stand in quotes.
  FinishedCheck check(const std::string& name, const std::string& text, const std::string& flags) {
    fs::create_directories((folder_ / name).parent_path());
    std::ofstream(folder_ / name, std::ios::binary) << text;
    const std::string command = fmt::format("{} check {} '{}' 2>&1", ORDEAL_PROGRAM, flags, (folder_ / name).string());
    FILE* pipe = ::popen(command.c_str(), "r");
    FinishedCheck finished;
    std::array<char, 4096> piece{};
    while (const std::size_t size = std::fread(piece.data(), 1, piece.size(), pipe)) {
      finished.out.append(piece.data(), size);
    }
    const int status = ::pclose(pipe);
    finished.exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    // Joins the lines, because a sentence may be wrapped anywhere.
    std::string one_line;
    for (const char c : finished.out) {
      const bool blank = c == ' ' || c == '\n';
      if (!blank || one_line.empty() || one_line.back() != ' ') one_line += blank ? ' ' : c;
    }
    finished.out = std::move(one_line);
    return finished;
  }

  void expect_each(const std::vector<Case>& cases) {
    for (const Case& c : cases) {
      SCOPED_TRACE(c.about);
      const FinishedCheck finished = check("log", c.events, c.flags);
      EXPECT_EQ(finished.exit_code, c.exit_code) << finished.out;
      EXPECT_NE(finished.out.find(c.said), std::string::npos) << finished.out;
    }
  }

  fs::path folder_;
};

// Writes "0 invoke write 1" as a line of EDN. Values are in EDN already.
inline std::string edn(const std::string& events) {
  std::string text;
  std::size_t at = 0;
  while (at < events.size()) {
    const std::size_t end = std::min(events.find("; ", at), events.size());
    const std::string event = events.substr(at, end - at);
    const std::size_t type = event.find(' '), f = event.find(' ', type + 1), value = event.find(' ', f + 1);
    text += fmt::format("{{:process {}, :type :{}, :f :{}, :value {}}}\n", event.substr(0, type),
                        event.substr(type + 1, f - type - 1), event.substr(f + 1, value - f - 1),
                        value == std::string::npos ? "nil" : event.substr(value + 1));
    at = end + 2;
  }
  return text;
}

// Porcupine's operations, one after the other: a request and a response for each.
inline std::string porcupine(const std::vector<std::pair<std::string, std::string>>& operations) {
  std::string text;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    text += fmt::format(R"({{"ClientId":0,"Input":{{{}}},"Call":{},"Output":{{{}}},"Return":{}}})"
                        "\n",
                        operations[i].first, 2 * i + 1, operations[i].second, 2 * i + 2);
  }
  return text;
}

}  // namespace ordeal::check_tests
