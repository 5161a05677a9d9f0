// Does the syncs in separate threads, so that it is known when each one is over (node_disk.h).

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>

#include "nemesis/inject/cluster.h"
#include "nemesis/inject/disk/node_disk_state.h"

namespace ordeal::nemesis {

namespace fs = std::filesystem;
using std::chrono::nanoseconds;

// A job that cannot block is done at once, which saves two context switches.
void NodeDisk::State::dispatch(std::unique_lock<std::mutex>& lock, DiskJob job) {
  const auto is_slow = [](const auto& entry) { return entry.second.fault.kind == DiskFault::Kind::slow; };
  const auto is_write = [](const DiskStep& step) { return step.kind == DiskStep::Kind::write; };
  if (watches.empty() && std::ranges::none_of(faults, is_slow) &&
      (job.life->in_memory || std::ranges::all_of(job.steps, is_write)))
    return perform(lock, std::move(job));
  jobs.push_back(std::move(job));
  if (idle < jobs.size()) workers.emplace_back([this] { work(); });
  lock.unlock();
  job_added.notify_one();
}

void NodeDisk::State::work() {
  std::unique_lock lock(mutex);
  for (;;) {
    ++idle;
    job_added.wait(lock, [&] { return closing || !jobs.empty(); });
    --idle;
    if (jobs.empty()) return;
    DiskJob job = std::move(jobs.front());
    jobs.pop_front();
    perform(lock, std::move(job));
  }
}

void NodeDisk::State::perform(std::unique_lock<std::mutex>& lock, DiskJob job) {
  int error = 0;
  for (DiskStep& step : job.steps)
    if (!perform(lock, *job.life, step, error)) return;
  answer(*job.life, job.id, error, error == 0 && job.let_through);
}

// False: the power was cut.
bool NodeDisk::State::perform(std::unique_lock<std::mutex>& lock, const NodeLife& of, DiskStep& step, int& error) {
  const bool has_faults = !log.is_outside(step.inode);
  if (const nanoseconds longer = has_faults ? delay() : nanoseconds(0); longer > nanoseconds(0)) {
    const auto until = std::chrono::steady_clock::now() + longer;
    wake.wait_until(lock, until, [&] { return closing || of.cut; });
  }
  if (has_faults) hold_if_watched(lock, of, step.file, /*done=*/false);
  if (of.cut) return false;
  if (step.kind == DiskStep::Kind::write) {
    tell_durable(step);
    return true;
  }
  const UndoLog::Mark mark = log.mark();
  if (!of.in_memory) lock.unlock();  // else a watch could begin meanwhile, and hold up the receiver
  const int file = step.file.get();
  const bool data_only = step.sync == UndoLog::Sync::data;
  const int result = step.kind == DiskStep::Kind::everything ? syncfs(file) : data_only ? fdatasync(file) : fsync(file);
  if (result != 0) error = errno;
  if (!of.in_memory) lock.lock();
  if (of.cut) return false;
  if (result == 0) tell_synced(step, mark);
  if (has_faults) hold_if_watched(lock, of, step.file, /*done=*/true);
  return true;
}

void NodeDisk::State::tell_synced(const DiskStep& step, UndoLog::Mark mark) {
  switch (step.kind) {
    case DiskStep::Kind::file:
      missed_files.erase(step.inode);
      return log.synced(step.inode, mark, step.sync);
    case DiskStep::Kind::names:
      return log.names_synced(step.inode, mark);
    case DiskStep::Kind::everything:
      missed_files.clear();
      return log.all_synced(mark);
    case DiskStep::Kind::part:
      if (!log.tracks(step.inode)) return log.synced(step.inode, mark, step.sync);
      return log.range_synced(step.inode, step.offset, step.length);
    case DiskStep::Kind::write:
      return;
  }
}

// The kernel does the write itself as soon as the call is let through.
void NodeDisk::State::tell_durable(DiskStep& step) {
  if (!log.tracks(step.inode)) log.track(step.inode, step.file.release());
  const std::uint64_t offset = step.at_end ? log.size_of(step.inode) : step.offset;
  log.before_durable_write(step.inode, offset, step.length, step.sync);
}

// If a fault waits for this sync, holds it up until the fault was injected.
void NodeDisk::State::hold_if_watched(std::unique_lock<std::mutex>& lock, const NodeLife& of,
                                      const os::Descriptor& file, bool done) {
  for (auto& [id, watched] : watches) {
    if (watched.watch.done != done || watched.seen) continue;
    if (!watched.watch.file.empty()) {
      std::error_code error;
      const fs::path path = fs::read_symlink(fmt::format("/proc/self/fd/{}", file.get()), error);
      if (path.lexically_relative(log.folder()).native().find(watched.watch.file) == std::string::npos) continue;
    }
    if (++watched.passed < watched.watch.count) continue;
    watched.seen = true;
    watched.on_seen();
    const auto until = std::chrono::steady_clock::now() + watched.watch.longest;
    wake.wait_until(lock, until, [&, held = id] {
      const auto found = watches.find(held);
      return closing || of.cut || found == watches.end() || found->second.let_go;
    });
    return;  // the list may have changed while waiting
  }
}

void NodeDisk::watch_syncs(std::uint64_t id, SyncWatch watch, std::function<void()> seen) {
  const std::lock_guard lock(state_->mutex);
  state_->watches[id] = {.watch = std::move(watch), .on_seen = std::move(seen)};
}

void NodeDisk::unwatch(std::uint64_t id) {
  const std::lock_guard lock(state_->mutex);
  state_->watches.erase(id);
  state_->listeners.erase(id);
  state_->wake.notify_all();
}

void NodeDisk::let_syncs_go() {
  const std::lock_guard lock(state_->mutex);
  for (auto& [id, watched] : state_->watches) watched.let_go = watched.seen;
  state_->wake.notify_all();
}

void Cluster::watch_syncs(const Node& node, std::uint64_t id, const Event& event, std::function<void()> seen) {
  NodeDisk* const watched = disk(node);
  if (watched == nullptr) return;
  watched->watch_syncs(id, {.count = event.count, .file = event.text, .done = event.kind == EventKind::synced},
                       std::move(seen));
}

void Cluster::unwatch_syncs(const Node& node, std::uint64_t id) {
  if (NodeDisk* const watched = disk(node)) watched->unwatch(id);
}

}  // namespace ordeal::nemesis
