#include "nemesis/inject/disk/outside_watch.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fnmatch.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <array>
#include <utility>

#include "nemesis/inject/disk/call_memory.h"
#include "nemesis/inject/disk/call_paths.h"
#include "nemesis/inject/disk/mapped_parts.h"
#include "nemesis/inject/disk/node_call.h"

namespace ordeal::nemesis {
namespace {

constexpr std::size_t max_reported_files = 32;  // of each use
constexpr std::size_t max_remembered_files = 1 << 16;

// Interfaces of the kernel, and what language runtimes write on their own.
constexpr std::array files_of_the_platform{"/proc/*",     "/sys/*", "/dev/fd/*", "*__pycache__/*", "*hsperfdata_*",
                                           "*/go-build*", "*.gcda", "*.profraw", "*/tsan.rodata.*"};

}  // namespace

OutsideWatch::OutsideWatch(std::string node, const std::filesystem::path& data, std::vector<std::string> ignored,
                           std::function<void(const OutsideFile&)> report)
    : node_(std::move(node)),
      data_(std::filesystem::weakly_canonical(data)),
      ignored_(std::move(ignored)),
      report_(std::move(report)),
      run_began_(status_of(data_).value_or(Status{}).modified) {}

bool OutsideWatch::begin_life() {
  const std::lock_guard lock(mutex_);
  for (auto& [identity, file] : written_) {
    file.before_restart = file.last = std::min(file.last, Clock::now());
    file.unsynced_at_restart = file.unsynced_as;
  }
  reported_.erase(OutsideFile::Use::read_back);
  return !written_.empty();
}

void OutsideWatch::observe(pid_t thread, const seccomp_data& call) {
  if (call.arch != native) return;
  const std::lock_guard lock(mutex_);
  const std::string link = proc_descriptor(thread, descriptor_of(call));
  switch (kind_of(call)) {
    case CallKind::foreign:  // an open that neither creates nor truncates has no rule
    case CallKind::open:
    case CallKind::rename:
      return observe_name(thread, call);
    case CallKind::read:
      return observe_read(link);
    case CallKind::write:
    case CallKind::transfer:
      return observe_write(link, Clock::now(),
                           [&] { return extent_of(thread, call).value_or(Extent{}).durable.has_value(); });
    case CallKind::resize:
      return observe_write(link, Clock::now());
    case CallKind::map:
      observe_read(link);
      return observe_write(link, Clock::time_point::max(), [] { return true; });  // UndoLog tracks mapped writes
    case CallKind::submit:
      for (const Submission& one : submissions_of(thread, call)) {
        const std::string file = proc_descriptor(thread, one.descriptor);
        observe_write(file, Clock::now(), [&] { return one.write && one.write->durable; });
        if (one.sync) observe_sync(file);
      }
      return;
    case CallKind::sync:
      return observe_sync(link);
    case CallKind::sync_all:
      for (auto& [identity, file] : written_) file.unsynced_as.reset();
      return;
    case CallKind::sync_mapping:
      return observe_mapping_sync(thread, call);
    default:
      return;
  }
}

std::optional<OutsideWatch::Status> OutsideWatch::status_of(const std::string& path, int flags) {
  struct statx found{};
  if (::statx(AT_FDCWD, path.c_str(), flags, STATX_BASIC_STATS | STATX_BTIME, &found) != 0) return std::nullopt;
  const auto since_1970 = [](const statx_timestamp& time) {
    return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
  };
  return Status{
      .identity = {makedev(found.stx_dev_major, found.stx_dev_minor), found.stx_ino, since_1970(found.stx_btime)},
      .is_file = S_ISREG(found.stx_mode),
      .has_name = found.stx_nlink > 0,
      .is_empty = found.stx_size == 0,
      .modified = since_1970(found.stx_mtime)};
}

std::optional<std::string> OutsideWatch::name_if_outside(const std::string& path) const {
  if (!path.starts_with('/') || is_within(path, data_)) return std::nullopt;
  const std::filesystem::path directory = data_.parent_path();
  std::string name =
      is_within(path, directory) ? std::filesystem::path(path).lexically_relative(directory).native() : path;
  const auto matches = [&](const std::string& pattern) { return ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0; };
  if (std::ranges::any_of(ignored_, matches) || std::ranges::any_of(files_of_the_platform, matches))
    return std::nullopt;
  return name;
}

void OutsideWatch::observe_name(pid_t thread, const seccomp_data& call) {
  const std::optional<Paths> paths = paths_of(thread, call);
  if (!paths) return;
  const std::optional<std::string> name = name_if_outside(paths->path);
  if (!name) return;
  const std::string root = fmt::format("/proc/{}/root", thread);
  if (!paths->from.empty() && !status_of(root + paths->from.native(), AT_SYMLINK_NOFOLLOW)) return;  // it will fail
  const auto status = status_of(root + paths->path.native(), AT_SYMLINK_NOFOLLOW);
  if (status ? status->is_file : paths->may_create) report_write(*name, status);
}

void OutsideWatch::observe_write(const std::string& link, Clock::time_point time,
                                 const std::function<bool()>& is_durable) {
  const std::optional<std::string> name = name_if_outside(link_target(link).value_or(""));
  if (!name) return;
  const std::optional<Status> status = status_of(link);
  if (!status || !status->is_file) return;
  if (status->has_name) report_write(*name, status);  // another file matters only if it is linked in later
  if (written_.size() >= max_remembered_files && !written_.contains(status->identity)) written_.erase(written_.begin());
  Written& file = written_[status->identity];
  file.last = std::max(file.last, time);
  if (status->is_empty) file.before_restart.reset();
  if (!file.unsynced_as && !(is_durable && is_durable())) file.unsynced_as = name;  // asking reads from /proc
}

void OutsideWatch::observe_sync(const std::string& link) {
  if (written_.empty()) return;
  const std::optional<Status> status = status_of(link);
  if (status && written_.contains(status->identity)) written_.at(status->identity).unsynced_as.reset();
}

// If the mapping cannot be identified, every mapped file counts as synced.
void OutsideWatch::observe_mapping_sync(pid_t thread, const seccomp_data& call) {
  const auto is_at_risk = [](const auto& entry) {
    return entry.second.unsynced_as && entry.second.last == Clock::time_point::max();
  };
  if (std::ranges::none_of(written_, is_at_risk)) return;
  const auto parts = mapped_parts(thread, call);
  for (auto& entry : written_) {
    if (is_at_risk(entry) && (!parts || std::ranges::count(*parts, std::get<1>(entry.first), &MappedPart::inode) > 0))
      entry.second.unsynced_as.reset();
  }
}

void OutsideWatch::observe_read(const std::string& link) {
  const std::optional<Status> status = status_of(link);
  if (!status || !status->has_name || status->is_empty || !written_.contains(status->identity)) return;
  Written& file = written_.at(status->identity);
  const auto last_write = std::exchange(file.before_restart, std::nullopt);
  if (!last_write) return;
  const std::string path = link_target(link).value_or("");
  if (const auto name = is_within(path, data_) ? file.unsynced_at_restart : name_if_outside(path))
    report_once({node_, *name, OutsideFile::Use::read_back, Clock::now() - *last_write});
}

void OutsideWatch::report_write(const std::string& name, const std::optional<Status>& status) {
  const bool is_older = status && !status->is_empty && status->modified < run_began_ && name.starts_with('/');
  report_once({node_, name, is_older ? OutsideFile::Use::left_over : OutsideFile::Use::written});
}

void OutsideWatch::report_once(const OutsideFile& file) {
  std::set<std::string>& paths = reported_[file.use];
  if (paths.size() < max_reported_files && paths.insert(file.path).second) report_(file);
}

}  // namespace ordeal::nemesis
