#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <stdexcept>

#include "nemesis/inject/clock/clock_control.h"
#include "nemesis/inject/clock/clock_patch.h"

namespace ordeal::nemesis {
namespace {

constexpr std::int64_t one_second = 1'000'000'000;
constexpr std::int64_t a_week = 7 * 24 * 3600 * one_second;

[[noreturn]] void become_date(int output) {
  dup2(output, STDOUT_FILENO);
  if (ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) == 0) execlp("date", "date", "+%s", nullptr);
  _exit(127);
}

// What `date` prints when its clock is a week late. Its output is read from `read_end`.
std::string printed_by_date(pid_t date, int read_end) {
  int status = 0;
  if (date < 0) throw std::runtime_error("cannot start a process; raise ulimit -u");
  if (waitpid(date, &status, 0) != date || !WIFSTOPPED(status))
    throw std::runtime_error(
        "cannot trace `date`; install coreutils, and allow tracing of child processes: sudo sysctl -w "
        "kernel.yama.ptrace_scope=1");
  ClockSetting late;
  late.wall.offset = -a_week;
  control_clocks(date, late);
  ptrace(PTRACE_DETACH, date, nullptr, nullptr);
  std::array<char, 100> text{};
  std::size_t length = 0;
  for (ssize_t more = 1; more > 0 && length < text.size() - 1; length += static_cast<std::size_t>(std::max(more, 0L)))
    more = read(read_end, text.data() + length, text.size() - 1 - length);
  return text.data();
}

}  // namespace

std::string why_no_clock_control() {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0)
    return fmt::format("cannot create a pipe: {}; raise ulimit -n", std::strerror(errno));
  const pid_t date = fork();
  if (date == 0) become_date(ends[1]);
  close(ends[1]);
  std::string why;
  try {
    const std::int64_t off = std::atoll(printed_by_date(date, ends[0]).c_str()) * one_second - real_time().wall;
    if (std::abs(off + a_week) > 3600 * one_second)
      why = "a test program did not see the skewed clock; check whether another tool modifies or bypasses the vDSO";
  } catch (const std::exception& error) {
    why = error.what();
  }
  close(ends[0]);
  if (date > 0) kill(date, SIGKILL), waitpid(date, nullptr, 0);
  return why;
}

}  // namespace ordeal::nemesis
