#include "nemesis/inject/disk/node_disk.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <stdexcept>

#include <linux/magic.h>
#include <sys/vfs.h>
#include "nemesis/inject/disk/node_call.h"
#include "nemesis/inject/disk/node_disk_state.h"
#include "os/open_file_limit.h"

namespace ordeal::nemesis {

namespace fs = std::filesystem;
using std::chrono::nanoseconds;

NodeDisk::NodeDisk(fs::path folder, fs::path stash, std::function<void()> before_error, bool journaled)
    : state_(std::make_unique<State>(fs::weakly_canonical(folder), stash, std::move(before_error), journaled)) {
  os::raise_open_file_limit(16384);  // each unsynced file stays open
}

NodeDisk::~NodeDisk() {
  state_->end_life();
  {
    const std::lock_guard lock(state_->mutex);
    state_->closing = true;
  }
  state_->wake.notify_all();
  state_->job_added.notify_all();
  for (std::thread& worker : state_->workers) worker.join();
}

int NodeDisk::begin_life(CallListener::Handlers others) {
  state_->end_life();
  auto life = std::make_shared<NodeLife>();
  struct statfs file_system{};
  life->in_memory = statfs(state_->log.folder().c_str(), &file_system) == 0 && file_system.f_type == TMPFS_MAGIC;
  // The state owns the life until end_life() has stopped the listener.
  others.disk_call = [state = state_.get(), weak = std::weak_ptr(life)](const seccomp_notif& call) {
    state->receive(weak.lock(), call);
  };
  const std::lock_guard lock(state_->mutex);
  life->listener.emplace(std::move(others));
  state_->failed_syncs.clear();
  state_->life = life;
  return life->listener->release_socket();
}

void NodeDisk::State::end_life() {
  const std::shared_ptr<NodeLife> old = [&] {
    const std::lock_guard lock(mutex);
    if (life) life->cut = true;
    return std::exchange(life, nullptr);
  }();
  if (!old) return;
  wake.notify_all();
  old->listener->stop();
}

void NodeDisk::State::handle(std::unique_lock<std::mutex>& lock, const std::shared_ptr<NodeLife>& of,
                             const seccomp_notif& call) {
  if (const CallKind kind = kind_of(call.data); !is_tracking && kind != CallKind::refused)
    return answer(*of, call.id, 0, /*let_through=*/kind != CallKind::sync);
  CallOutcome outcome;
  try {
    outcome = decide(static_cast<pid_t>(call.pid), call.data);
  } catch (const std::exception& error) {
    note_trouble(fmt::format("unsynced writes can no longer be discarded: {}", error.what()));
    blind = true;
  }
  if (outcome.job) {
    outcome.job->life = of;
    outcome.job->id = call.id;
    dispatch(lock, std::move(*outcome.job));
  } else {
    answer(*of, call.id, outcome.error, outcome.error == 0);
  }
}

// The mutex must be held, since no call may be answered after the power was cut.
void NodeDisk::State::answer(const NodeLife& of, std::uint64_t id, int error, bool let_through) {
  if (of.cut) return;
  if (!of.listener->respond(id, error, let_through) && errno != ENOENT)
    note_trouble(fmt::format("cannot respond to an intercepted system call: {}", std::strerror(errno)));
}

void NodeDisk::State::note_trouble(const std::string& what) {
  constexpr std::size_t max_troubles = 5;
  if (std::ranges::find(troubles, what) != troubles.end()) return;
  if (troubles.size() == max_troubles) troubles.pop_back();  // the newest may be the one that explains a verdict
  troubles.push_back(what);
}

// --- faults

int NodeDisk::State::error_for(DiskCall call, const UndoLog::Inode& file) {
  if (log.is_outside(file)) return 0;
  for (auto& [id, active] : faults) {
    if (active.fault.kind != DiskFault::Kind::fail || active.fault.call != call) continue;
    if (active.fault.once && active.struck > 0) continue;
    ++active.struck;
    before_error();
    return active.fault.error;
  }
  return 0;
}

int NodeDisk::State::error_if_full(bool grows, const UndoLog::Inode& file) {
  if (!grows || log.is_outside(file)) return 0;
  for (auto& [id, active] : faults) {
    if (active.fault.kind != DiskFault::Kind::full) continue;
    ++active.struck;
    before_error();
    return ENOSPC;
  }
  return 0;
}

nanoseconds NodeDisk::State::delay() {
  nanoseconds longest{0};
  for (auto& [id, active] : faults) {
    if (active.fault.kind != DiskFault::Kind::slow) continue;
    ++active.struck;
    longest = std::max(longest, active.fault.delay);
  }
  return longest;
}

// --- what the nemesis does

void NodeDisk::forget() {
  const std::lock_guard lock(state_->mutex);
  state_->log.forget();
  state_->damaged = false;
  state_->blind = false;
  state_->missed_files.clear();
  state_->troubles.clear();
}

void NodeDisk::stop_tracking() {
  const std::lock_guard lock(state_->mutex);
  state_->is_tracking = false;
}

void NodeDisk::begin(std::uint64_t id, const DiskFault& fault) {
  const std::lock_guard lock(state_->mutex);
  state_->faults[id] = {.fault = fault};
}

std::int64_t NodeDisk::end(std::uint64_t id) {
  const std::lock_guard lock(state_->mutex);
  const auto ended = state_->faults.extract(id);
  return ended.empty() ? 0 : ended.mapped().struck;
}

std::int64_t NodeDisk::struck(std::uint64_t id) const {
  const std::lock_guard lock(state_->mutex);
  const auto found = state_->faults.find(id);
  return found == state_->faults.end() ? 0 : found->second.struck;
}

void NodeDisk::cut_power() {
  const std::lock_guard lock(state_->mutex);
  if (state_->life) state_->life->cut = true;
  state_->power_failed = UndoLog::Clock::now();
  state_->wake.notify_all();
}

UndoLog::Losses NodeDisk::lose(bool torn, std::uint64_t draw) {
  const std::lock_guard lock(state_->mutex);
  if (state_->blind) state_->log.forget();
  UndoLog::Losses losses = state_->log.lose(torn, draw, state_->power_failed);
  losses.is_untracked = state_->blind || !state_->missed_files.empty();
  state_->missed_files.clear();
  return losses;
}

void NodeDisk::damage() {
  const std::lock_guard lock(state_->mutex);
  state_->damaged = true;
}

bool NodeDisk::damaged() const {
  const std::lock_guard lock(state_->mutex);
  return state_->damaged;
}

std::string NodeDisk::trouble() const {
  const std::lock_guard lock(state_->mutex);
  return fmt::format("{}", fmt::join(state_->troubles, "; "));
}

}  // namespace ordeal::nemesis
