#include "harness/run/process/guarded_sandbox.h"

#include <dlfcn.h>
#include <fmt/format.h>
#include <signal.h>
#include <string.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <fstream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "harness/record/redaction/printable.h"
#include "harness/record/results/exit_code.h"
#include "harness/run/process/failure.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

constexpr std::size_t reason_bytes = 1024;

// The C library keeps the message of a failed assertion or heap check in `__abort_msg` for crash reporters: a pointer
// to an unsigned size that is followed by the text. nullptr: this library does not.
const char* const* abort_message = nullptr;

// Async-signal-safe. The first reason stays, since std::terminate ends in abort().
void keep_reason(const char* text) {
  static bool is_kept = false;
  if (!std::exchange(is_kept, true)) set_failure(text, /*is_crash=*/true);
}

void on_abort(int signal) {
  if (abort_message != nullptr && *abort_message != nullptr) keep_reason(*abort_message + sizeof(unsigned));
  ::raise(signal);  // the default action is back, and is taken when this handler returns
}

[[noreturn]] void on_terminate() {
  try {
    if (const std::exception_ptr uncaught = std::current_exception()) std::rethrow_exception(uncaught);
    keep_reason("std::terminate was called");
  } catch (const std::exception& error) {
    keep_reason(fmt::format("uncaught exception: {}", error.what()).c_str());
  } catch (...) {
    keep_reason("uncaught exception of an unknown type");
  }
  std::abort();
}

void collect_crash_reason() {
  abort_message = static_cast<const char* const*>(::dlsym(RTLD_DEFAULT, "__abort_msg"));
  struct sigaction action{};
  action.sa_handler = on_abort;
  action.sa_flags = static_cast<int>(SA_RESETHAND);
  ::sigaction(SIGABRT, &action, nullptr);
  std::set_terminate(on_terminate);
}

std::string printable_reason(std::string_view reason) {
  if (constexpr std::string_view program = "ordeal: "; reason.starts_with(program))
    reason.remove_prefix(program.size());
  while (reason.ends_with('\n') || reason.ends_with('.')) reason.remove_suffix(1);
  return printable(reason, reason_bytes);
}

std::string crash_message(int signal, const std::string& reason) {
  const char* const name = ::sigabbrev_np(signal);
  return fmt::format("ordeal crashed: signal {}{}{}{}. {}", signal,
                     name == nullptr ? "" : fmt::format(" (SIG{})", name), reason.empty() ? "" : ": ", reason,
                     signal == SIGKILL ? "Another process killed it, or the machine ran out of memory (see dmesg)"
                                       : "This is a bug in ordeal, not in the target: please report it");
}

}  // namespace

int run_in_guarded_sandbox(const std::function<int()>& inside, SandboxNetwork network,
                           const std::filesystem::path& log) {
  set_failure("");
  const auto guarded = [&] {
    collect_crash_reason();
    return report_failure(inside);
  };
  const int code = run_in_sandbox(guarded, network);
  const int signal = code - 128;
  if (signal <= 0 || signal >= NSIG || signal == SIGINT || signal == SIGTERM || signal == SIGHUP) return code;
  const std::string message = crash_message(signal, printable_reason(last_failure().message));
  set_failure(message, /*is_crash=*/true);
  if (!log.empty()) std::ofstream(log, std::ios::app) << message << '\n';
  os::log_error("{}", message);
  return static_cast<int>(ExitCode::harness_failure);
}

}  // namespace ordeal::harness
