#include "harness/run/machine/machine_watch.h"

#include <unistd.h>

#include <algorithm>
#include <condition_variable>
#include <deque>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

#include "harness/run/machine/disk_probe.h"
#include "harness/run/record/run_events.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr auto look_interval = 1s;
constexpr auto nap = 50ms;
constexpr std::size_t remembered = 10;  // looks, one a second

bool is_number(const std::string& name) {
  return !name.empty() && name.find_first_not_of("0123456789") == std::string::npos;
}

// Tolerates that processes and threads end while they are being looked at.
template <typename Look>
void for_each_number_in(const fs::path& folder, const Look& look) {
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    if (const std::string name = at->path().filename().string(); is_number(name)) look(std::stoi(name), at->path());
  }
}

ProcessorShares shares_of_threads() {
  ProcessorShares shares;
  for_each_number_in("/proc", [&](pid_t process, const fs::path& folder) {
    if (process == 1) return;
    for_each_number_in(folder / "task", [&](pid_t thread, const fs::path& of_thread) {
      std::ifstream in(of_thread / "schedstat");
      std::int64_t ran = 0, waited = 0;
      std::uint64_t turns = 0;
      if (!(in >> ran >> waited >> turns)) return;
      shares[thread] = {
          .waited = std::chrono::nanoseconds(waited), .turns = turns, .of_harness = process == ::getpid()};
    });
  });
  return shares;
}

}  // namespace

struct MachineWatch::State {
  explicit State(Recorder& written_to) : recorder(written_to) {}

  // False: the watch has ended. `late`: how late this thread woke up; the harness' other threads are as late.
  bool sleep_until(Clock::time_point when, std::chrono::nanoseconds& late) {
    while (Clock::now() < when) {
      const Clock::time_point wake_at = Clock::now() + nap;
      std::unique_lock lock(mutex);
      if (wake.wait_until(lock, wake_at, [this] { return stopping; })) return false;
      late = std::max<std::chrono::nanoseconds>(late, Clock::now() - wake_at);
    }
    return true;
  }

  void watch() {
    bool was_too_much = false;
    ProcessorShares before = shares_of_threads();
    for (Clock::time_point next = Clock::now() + look_interval;; next = Clock::now() + look_interval) {
      std::chrono::nanoseconds late{0};
      if (!sleep_until(next, late)) return;
      ProcessorShares now = shares_of_threads();
      Strain strain = strain_between(before, now, late);
      if (disk) strain.sync = disk->longest_sync();
      before = std::move(now);
      const bool too_much = is_too_much(strain);
      if (too_much || was_too_much) recorder.record(machine_event(strain));
      was_too_much = too_much;
      const std::lock_guard lock(mutex);
      last.push_back(strain);
      if (last.size() > remembered) last.pop_front();
    }
  }

  Recorder& recorder;
  std::optional<DiskProbe> disk;
  mutable std::mutex mutex;  // guards everything below
  std::condition_variable wake;
  bool stopping = false;
  std::deque<Strain> last;
  std::exception_ptr failure;
  std::thread thread;  // used only by the thread that stops the watch
};

MachineWatch::MachineWatch(Recorder& recorder, const std::optional<fs::path>& disk) : state_(new State(recorder)) {
  if (disk) state_->disk.emplace(*disk);
  state_->thread = std::thread([state = state_.get()] {
    try {
      state->watch();
    } catch (...) {
      const std::lock_guard lock(state->mutex);
      state->failure = std::current_exception();
    }
  });
}

MachineWatch::~MachineWatch() {
  stop();
}

void MachineWatch::stop() {
  {
    const std::lock_guard lock(state_->mutex);
    state_->stopping = true;
  }
  state_->wake.notify_all();
  if (state_->thread.joinable()) state_->thread.join();
  state_->disk.reset();
}

std::optional<Strain> MachineWatch::overload() const {
  const std::lock_guard lock(state_->mutex);
  std::optional<Strain> worst;
  for (const Strain& strain : state_->last) {
    if (is_too_much(strain) && (!worst || strain.wait > worst->wait)) worst = strain;
  }
  return worst;
}

std::exception_ptr MachineWatch::failure() const {
  const std::lock_guard lock(state_->mutex);
  return state_->failure;
}

}  // namespace ordeal::harness
