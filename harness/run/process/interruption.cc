#include "harness/run/process/interruption.h"

#include <signal.h>
#include <time.h>
#include <unistd.h>

#include <atomic>
#include <cstdint>

#include "harness/record/results/exit_code.h"

namespace ordeal::harness {
namespace {

constexpr std::int64_t at_once = 500'000'000;

std::atomic<std::int64_t> interrupted_at{0};  // nanoseconds of the monotonic clock; 0: there was no signal

void on_signal(int) {
  if (record_interruption()) ::_exit(static_cast<int>(ExitCode::harness_failure));
}

}  // namespace

bool record_interruption() {
  timespec time{};
  ::clock_gettime(CLOCK_MONOTONIC, &time);
  const std::int64_t now = std::int64_t{time.tv_sec} * 1'000'000'000 + time.tv_nsec;
  std::int64_t first = 0;
  return !interrupted_at.compare_exchange_strong(first, now) && now - first > at_once;
}

void remember_interruptions() {
  struct sigaction action = {};
  action.sa_handler = on_signal;
  action.sa_flags = SA_RESTART;
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) {
    struct sigaction before = {};
    ::sigaction(signal, nullptr, &before);
    if (before.sa_handler != SIG_IGN) ::sigaction(signal, &action, nullptr);
  }
}

bool interrupted() {
  return interrupted_at != 0;
}

}  // namespace ordeal::harness
