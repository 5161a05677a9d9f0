// Decides what happens to a system call of the node. The log notes what the call will change; then the call is let
// through, fails, or waits for a sync (node_disk.h).

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>
#include <system_error>

#include "nemesis/inject/disk/call_memory.h"
#include "nemesis/inject/disk/call_paths.h"
#include "nemesis/inject/disk/mapped_parts.h"
#include "nemesis/inject/disk/node_call.h"
#include "nemesis/inject/disk/node_disk_state.h"
#include "os/open_file_limit.h"

namespace ordeal::nemesis {
namespace {

namespace fs = std::filesystem;

// The file that `path` means, which may be a link in /proc/.../fd; nullopt: it does not lie within `folder`.
std::optional<std::string> real_path_within(const std::string& path, const fs::path& folder) {
  const std::string real = link_target(path).value_or(path);
  return is_within(real, folder) ? std::optional(real) : std::nullopt;
}

// A node may remove its data directory, so the parent stands in for it.
bool shares_file_system(const struct stat& file, const fs::path& folder) {
  struct stat ours{};
  return (stat(folder.c_str(), &ours) == 0 || stat(folder.parent_path().c_str(), &ours) == 0) &&
         ours.st_dev == file.st_dev;
}

DiskStep durable_write(const UndoLog::Inode& inode, const Extent& extent) {
  return {.kind = DiskStep::Kind::write,
          .inode = inode,
          .sync = *extent.durable,
          .offset = extent.offset,
          .length = extent.length,
          .at_end = extent.at_end};
}

}  // namespace

CallOutcome NodeDisk::State::decide(pid_t thread, const seccomp_data& call) {
  switch (kind_of(call)) {
    case CallKind::read:
      return decide_read(thread, call);
    case CallKind::write:
    case CallKind::transfer:
      return decide_write(thread, call);
    case CallKind::resize:
      return decide_resize(thread, call);
    case CallKind::open:
      return decide_open(thread, call);
    case CallKind::create:
    case CallKind::remove:
    case CallKind::rename:
      return decide_name(thread, call);
    case CallKind::sync:
      return decide_sync(thread, call);
    case CallKind::sync_all:
      return decide_sync_all(thread, call);
    case CallKind::sync_mapping:
      return decide_sync_mapping(thread, call);
    case CallKind::submit:
      return decide_submit(thread, call);
    case CallKind::map:
      note_mapping(thread, call);
      return {};
    case CallKind::foreign:
      blind = true;
      note_trouble("unsynced writes cannot be discarded: the system calls of 32-bit programs are not supported");
      return {};
    case CallKind::refused:
      return refuse(call);
    case CallKind::harmless:
      return {};
  }
  return {};
}

CallOutcome NodeDisk::State::refuse(const seccomp_data& call) {
  const WatchedCall& refused = *rule_of(call);
  note_trouble(fmt::format("ordeal blocked the use of {} ({})", refused.why, strerrorname_np(refused.error)));
  return {.error = refused.error};
}

// Makes the log track a file within the folder. Also returns an outside file that it tracks. `path` may lie in
// /proc/.../fd.
std::optional<UndoLog::Inode> NodeDisk::State::track(const std::string& path) {
  struct stat status{};
  if (stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return std::nullopt;
  const UndoLog::Inode inode{status.st_dev, status.st_ino};
  if (log.tracks(inode) && !log.is_outside(inode)) return inode;
  const std::optional<std::string> real = real_path_within(path, log.folder());
  if (!real) return log.tracks(inode) ? std::optional(inode) : std::nullopt;
  os::Descriptor file = os::open_file(path, O_RDWR | O_NONBLOCK);
  const int error = errno;
  if (file.is_open() && os::is_within_open_file_limit(file.get(), 0.5)) {
    log.track(inode, file.release());
    return inode;
  }
  note_trouble(file.is_open() ? "the nodes have too many unsynced files to track; raise `ulimit -n`"
                              : fmt::format("unsynced writes to {} cannot be discarded: cannot open the file: {}",
                                            name_below(log.folder().native(), *real), std::strerror(error)));
  missed_files.insert(inode);
  log.synced(inode, log.mark(), UndoLog::Sync::all);  // the write may be synchronous, and so commit the journal
  return std::nullopt;
}

CallOutcome NodeDisk::State::decide_read(pid_t thread, const seccomp_data& call) {
  const std::string file = proc_descriptor(thread, descriptor_of(call));
  std::error_code ignored;
  if (faults.empty() || !real_path_within(file, log.folder()) || !fs::is_regular_file(file, ignored)) return {};
  return {.error = error_for(DiskCall::read)};
}

CallOutcome NodeDisk::State::decide_write(pid_t thread, const seccomp_data& call) {
  const auto inode = track(proc_descriptor(thread, descriptor_of(call)));
  if (!inode) return {};
  if (const int error = error_for(DiskCall::write, *inode)) return {.error = error};
  std::optional<Extent> extent = extent_of(thread, call);
  if (!extent) return {};
  const std::uint64_t size = log.size_of(*inode);
  if (extent->at_end) extent->offset = size;
  if (const int error = error_if_full(extent->offset + extent->length > size, *inode)) return {.error = error};
  if (!extent->durable) {
    log.before_write(*inode, extent->offset, extent->length);
    return {};
  }
  if (const int error = error_for(DiskCall::fsync, *inode)) return {.error = error};
  std::vector<DiskStep> steps;
  steps.push_back(durable_write(*inode, *extent));
  return let_through_after(std::move(steps));
}

CallOutcome NodeDisk::State::decide_resize(pid_t thread, const seccomp_data& call) {
  fs::path path = proc_descriptor(thread, descriptor_of(call));
  if (descriptor_of(call) < 0) {
    const auto named = paths_of(thread, call);
    if (!named) return {};
    path = named->path;
  }
  const auto inode = track(path);
  if (!inode) return {};
  if (const int error = error_for(DiskCall::write, *inode)) return {.error = error};
  const std::uint64_t size = log.size_of(*inode);
  const Resize resize = resize_of(call, size);
  if (const int error = error_if_full(resize.size > size, *inode)) return {.error = error};
  if (resize.kind == Resize::Kind::zeros) log.before_zeros(*inode, resize.from, resize.length);
  if (resize.kind == Resize::Kind::rest) log.before_resize(*inode, resize.from);
  return {};
}

CallOutcome NodeDisk::State::decide_open(pid_t thread, const seccomp_data& call) {
  const auto paths = paths_of(thread, call);
  if (!paths || !is_within(paths->path, log.folder())) return {};
  std::error_code error;
  if (!fs::exists(fs::symlink_status(paths->path, error))) {
    if (!paths->may_create) return {};
    if (const int refused = error_if_full(true)) return {.error = refused};
    log.before_create(paths->path);
  } else if (paths->empties) {
    const auto inode = track(fs::weakly_canonical(paths->path, error));
    if (inode && log.size_of(*inode) > 0) log.before_resize(*inode, 0);
  }
  return {};
}

CallOutcome NodeDisk::State::decide_name(pid_t thread, const seccomp_data& call) {
  auto paths = paths_of(thread, call);
  if (!paths) return {};
  if (paths->exchange && !is_within(paths->path, log.folder())) std::swap(paths->from, paths->path);
  std::error_code ignored;
  const auto exists = [&] { return fs::exists(fs::symlink_status(paths->path, ignored)); };
  if (!is_within(paths->path, log.folder())) {
    if (is_within(paths->from, log.folder()) && (paths->replaces || !exists()))
      log.before_move_out(paths->from, paths->path);
    return {};
  }
  switch (kind_of(call)) {
    case CallKind::rename:
      if (const int error = error_for(DiskCall::rename)) return {.error = error};
      if (paths->leaves_whiteout) return {.error = EINVAL};  // as on a file system without whiteouts
      if (!paths->replaces && exists()) return {};           // the call will fail
      log.before_rename(paths->from, paths->path, paths->exchange);
      break;
    case CallKind::remove:
      if (const int error = error_for(DiskCall::unlink)) return {.error = error};
      log.before_remove(paths->path);
      break;
    default:
      if (exists()) return {};  // the call will fail
      if (const int error = error_if_full(true)) return {.error = error};
      log.before_create(paths->path);
  }
  return {};
}

// For a file or folder within the node's data folder; nullopt: it lies elsewhere.
std::optional<DiskStep> NodeDisk::State::sync_of(const std::string& path, UndoLog::Sync sync) {
  struct stat status{};
  if (stat(path.c_str(), &status) != 0) return std::nullopt;
  const UndoLog::Inode inode{status.st_dev, status.st_ino};
  if (log.is_outside(inode)) track(path);  // it may have been moved in
  if (!log.tracks(inode) && !real_path_within(path, log.folder())) return std::nullopt;
  os::Descriptor file = log.tracks(inode) ? os::Descriptor(fcntl(log.descriptor(inode), F_DUPFD_CLOEXEC, 0))
                                          : os::open_file(path, O_RDONLY | O_NONBLOCK);  // enough for a sync
  if (!file.is_open()) throw std::system_error(errno, std::generic_category(), "cannot open a file to sync it");
  return DiskStep{.kind = S_ISDIR(status.st_mode) ? DiskStep::Kind::names : DiskStep::Kind::file,
                  .inode = inode,
                  .sync = sync,
                  .file = std::move(file)};
}

// The data directory's parent, the directory from which a file was moved in, or anything that shares the journal can
// make a change durable. No fault applies to such a sync, and its end is not seen.
void NodeDisk::State::note_outside_sync(const std::string& path) {
  struct stat status{};
  if (stat(path.c_str(), &status) == 0 && shares_file_system(status, log.folder()))
    log.before_outside_sync({status.st_dev, status.st_ino}, S_ISDIR(status.st_mode));
}

// Linux reports a failure once to each open file. A sync by someone who has not seen the failure would fail as well, so
// if it succeeds here, it must save the data. That includes the successor of a process that exited at the failure.
void NodeDisk::State::drop_if_repeated(pid_t thread, int descriptor, const UndoLog::Inode& inode) {
  const auto entry = failed_syncs.extract(inode);
  if (entry.empty() || bypasses_cache(thread, descriptor)) return;
  const FailedSync& failed = entry.mapped();
  if (failed.thread == thread || (failed.descriptor == descriptor && failed.process == process_of(thread)))
    log.drop_pages(inode, failed.mark);
}

CallOutcome NodeDisk::State::decide_sync(pid_t thread, const seccomp_data& call) {
  const std::string file = proc_descriptor(thread, descriptor_of(call));
  std::optional<DiskStep> step = sync_of(file, call.nr == __NR_fdatasync ? UndoLog::Sync::data : UndoLog::Sync::all);
  if (!step) {
    note_outside_sync(file);
    return {};
  }
  if (const int error = error_for(DiskCall::fsync, step->inode)) {
    failed_syncs[step->inode] = {process_of(thread), thread, descriptor_of(call), log.mark()};
    return {.error = error};
  }
  drop_if_repeated(thread, descriptor_of(call), step->inode);
  DiskJob job;
  job.steps.push_back(std::move(*step));
  return {.job = std::move(job)};
}

CallOutcome NodeDisk::State::decide_sync_all(pid_t thread, const seccomp_data& call) {
  DiskStep step{.kind = DiskStep::Kind::everything};
  step.file = os::Descriptor(open(log.folder().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (call.nr == __NR_syncfs) {
    struct stat asked{};
    struct stat ours{};
    if (stat(proc_descriptor(thread, descriptor_of(call)).c_str(), &asked) != 0) return {};
    if (fstat(step.file.get(), &ours) == 0 && asked.st_dev != ours.st_dev) return {};  // another file system
  }
  if (const int error = error_for(DiskCall::fsync)) return {.error = error};
  DiskJob job;
  job.steps.push_back(std::move(step));
  return {.job = std::move(job)};
}

// If it is unknown to which file a mapping belongs, everything counts as synced. Then a power failure loses too little,
// but no target is blamed wrongly.
CallOutcome NodeDisk::State::decide_sync_mapping(pid_t thread, const seccomp_data& call) {
  const auto parts = mapped_parts(thread, call);
  if (!parts) {
    note_trouble("an msync of an unknown file counted as a sync of all files");
    log.all_synced(log.mark());
    return {};
  }
  std::vector<DiskStep> steps;
  for (const MappedPart& part : *parts) {
    std::string path = part.path;
    if (!part.has_name) {
      // The device is not compared, because btrfs and overlayfs report another one for a mapping than for its file.
      if (const auto inode = log.tracked_with_number(part.inode)) {
        path = fmt::format("/proc/self/fd/{}", log.descriptor(*inode));
      } else if (is_within(path, log.folder())) {
        log.synced({0, part.inode}, log.mark(), UndoLog::Sync::data);  // it may write the journal
      }
    }
    std::optional<DiskStep> step = sync_of(path, UndoLog::Sync::data);
    if (!step) continue;
    step->kind = DiskStep::Kind::part;
    step->offset = part.offset;
    step->length = part.length;
    steps.push_back(std::move(*step));
  }
  if (steps.empty()) return {};
  if (const int error = error_for(DiskCall::fsync, steps.front().inode)) return {.error = error};
  return let_through_after(std::move(steps));
}

void NodeDisk::State::note_mapping(pid_t thread, const seccomp_data& call) {
  if ((call.args[3] & MAP_ANONYMOUS) != 0) return;
  const std::string path = proc_descriptor(thread, descriptor_of(call));
  std::optional<UndoLog::Inode> inode = track(path);
  if (!inode && !real_path_within(path, log.folder())) inode = track_outside(path);
  if (inode) log.before_mapping(*inode);
}

// A file on the folder's file system may be moved in later, and no call announces the writes through its mapping.
std::optional<UndoLog::Inode> NodeDisk::State::track_outside(const std::string& path) {
  struct stat status{};
  if (stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return std::nullopt;
  if (!shares_file_system(status, log.folder())) return std::nullopt;
  os::Descriptor file = os::open_file(path, O_RDONLY);  // a file that is open for writing cannot be executed
  if (!file.is_open() || !os::is_within_open_file_limit(file.get(), 0.125)) return std::nullopt;
  const UndoLog::Inode inode{status.st_dev, status.st_ino};
  log.track_outside(inode, file.release());
  return inode;
}

// The syncs are done before the call is let through, so that they are over before the node can learn of it. No errors
// are injected here, since they would have to come out of the queue later.
CallOutcome NodeDisk::State::decide_submit(pid_t thread, const seccomp_data& call) {
  std::vector<DiskStep> steps;
  for (Submission& submission : submissions_of(thread, call)) {
    const fs::path file = proc_descriptor(thread, submission.descriptor);
    if (submission.sync) {
      if (std::optional<DiskStep> step = sync_of(file, *submission.sync)) steps.push_back(std::move(*step));
      continue;
    }
    const auto inode = track(file);
    if (!inode) continue;
    Extent& extent = *submission.write;
    if (extent.durable) {
      steps.push_back(durable_write(*inode, extent));
    } else {
      log.before_write(*inode, extent.at_end ? log.size_of(*inode) : extent.offset, extent.length);
    }
  }
  return let_through_after(std::move(steps));
}

CallOutcome NodeDisk::State::let_through_after(std::vector<DiskStep> steps) {
  for (DiskStep& step : steps)  // since the log may drop the file meanwhile
    if (step.kind == DiskStep::Kind::write)
      step.file = os::Descriptor(fcntl(log.descriptor(step.inode), F_DUPFD_CLOEXEC, 0));
  return {.job = DiskJob{.steps = std::move(steps), .let_through = true}};
}

}  // namespace ordeal::nemesis
