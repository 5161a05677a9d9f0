#include "harness/run/machine/disk_probe.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <condition_variable>
#include <utility>

#include "os/descriptor.h"

namespace ordeal::harness {

using namespace std::chrono_literals;

DiskProbe::DiskProbe(std::filesystem::path folder)
    : folder_(std::move(folder)), thread_([this](const std::stop_token& stop) { probe(stop); }) {}

std::chrono::nanoseconds DiskProbe::longest_sync() {
  const std::lock_guard lock(mutex_);
  if (syncing_since_) longest_ = std::max<std::chrono::nanoseconds>(longest_, Clock::now() - *syncing_since_);
  return std::exchange(longest_, {});
}

void DiskProbe::probe(const std::stop_token& stop) {
  const os::Descriptor file(::open(folder_.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600));
  std::condition_variable_any stopped;
  std::unique_lock lock(mutex_);
  for (bool works = true; works && !stop.stop_requested();) {
    syncing_since_ = Clock::now();
    lock.unlock();
    // Appends, as to a log: only that makes the file system write its journal, too.
    works = ::write(file.get(), "x", 1) == 1 && ::fdatasync(file.get()) == 0;
    lock.lock();
    const std::chrono::nanoseconds took = Clock::now() - *std::exchange(syncing_since_, {});
    longest_ = std::max(longest_, took);
    // A disk that stalls now and then is looked at more often, or most of its stalls would be missed.
    stopped.wait_for(lock, stop, took > 50ms ? 100ms : 1000ms, [] { return false; });
  }
}

}  // namespace ordeal::harness
