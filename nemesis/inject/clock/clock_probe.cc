#include <fmt/format.h>

#include <cstdlib>

#include <system_error>
#include "nemesis/inject/clock/clock_control.h"
#include "nemesis/inject/clock/clock_patch.h"
#include "os/process.h"

namespace ordeal::nemesis {
namespace {

constexpr std::int64_t one_second = 1'000'000'000;
constexpr std::int64_t a_week = 7 * 24 * 3600 * one_second;

}  // namespace

std::string why_no_clock_control() {
  ClockSetting late;
  late.wall.offset = -a_week;
  try {
    const os::Command date{.arguments = {"date", "+%s"},
                           .at_first_instruction = [&](pid_t stopped) { control_clocks(stopped, late); }};
    const std::string printed = os::run(date, std::chrono::minutes(1)).output;
    const char* seconds =
        printed.c_str() + (printed.find_last_not_of("0123456789", printed.size() - 2) + 1);  // after any warnings
    if (std::abs(std::atoll(seconds) * one_second - real_time().wall + a_week) <= 3600 * one_second) return "";
    return "a test program did not see the skewed clock; check whether another tool modifies or bypasses the vDSO";
  } catch (const std::system_error& error) {
    return fmt::format(
        "{}; install coreutils, and allow tracing of child processes: sudo sysctl -w kernel.yama.ptrace_scope=1",
        error.what());
  } catch (const std::exception& error) {
    return error.what();
  }
}

}  // namespace ordeal::nemesis
