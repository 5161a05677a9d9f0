#include "os/log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <tuple>

#include "os/process.h"

namespace ordeal::os {
namespace {

TEST(Log, PrintsFromTheChosenLevelAndKeepsInformationInTheFile) {
  const std::string errors = "ordeal: error: e\n", warnings = "ordeal: warning: w\n" + errors;
  const std::string stored = "[^ ]+ I i 1\n[^ ]+ W w\n[^ ]+ E e\n[^ ]+ I f\n";
  const std::tuple<LogLevel, std::string, std::string> cases[] = {
      {LogLevel::debug, "ordeal: debug: xxxxxx\nordeal: i 1\n" + warnings, "[^ ]+ D xxxxxx\n" + stored},
      {LogLevel::info, "ordeal: i 1\n" + warnings, stored},
      {LogLevel::warning, warnings, stored},
      {LogLevel::error, errors, stored},
  };
  for (const auto& [level, on_terminal, in_file] : cases) {
    const Descriptor terminal = memory_file(), file = memory_file();
    Process child = Process::fork([&, chosen = level] {
      ::dup2(terminal.get(), STDERR_FILENO);
      configure_log(chosen, [](std::string_view text) { return std::string(text.size(), 'x'); });
      open_log_file(fmt::format("/proc/self/fd/{}", file.get()));
      log_debug("secret");
      log_info("i {}", 1);
      log_warning("w");
      log_error("e");
      log_to_file(LogLevel::info, "f");
      return 0;
    });
    EXPECT_EQ(child.wait(), 0);
    EXPECT_EQ(terminal.read_at(0, terminal.size()), on_terminal);
    EXPECT_THAT(file.read_at(0, file.size()), testing::MatchesRegex(in_file));
  }
}

TEST(Log, SurvivesAFullDiskAndAClosedTerminal) {
  Process child = Process::fork([] {
    open_log_file("/dev/full");
    ::close(STDERR_FILENO);
    log_error("lost");
    return 0;
  });
  EXPECT_EQ(child.wait(), 0);
}

}  // namespace
}  // namespace ordeal::os
