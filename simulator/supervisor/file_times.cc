#include "simulator/supervisor/file_times.h"

#include <sys/inotify.h>

#include <cstring>
#include <system_error>

#include "simulator/supervisor/calls.h"

namespace ordeal::simulator {
namespace {

int require_inotify(int result) {
  if (result >= 0) return result;
  throw std::system_error(errno, std::generic_category(),
                          "the simulator cannot watch files; raise the limits in /proc/sys/fs/inotify");
}

}  // namespace

FileTimes::FileTimes(Agenda& agenda, Poller& poller)
    : agenda_(agenda),
      changes_(poller, os::Descriptor(require_inotify(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC))), EPOLLIN,
               [this](std::uint32_t) { read_changes(); }) {
  // The sandbox has mounted /proc before it created any other file.
  struct stat root{};
  ::stat("/proc", &root);
  real_start_ = from_timespec(root.st_mtim);
}

Time* FileTimes::follow(const std::string& path, const Host& host) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0 || !(S_ISREG(status.st_mode) || S_ISDIR(status.st_mode))) return nullptr;
  read_changes();
  const std::pair identity(status.st_dev, status.st_ino);
  if (!files_.contains(identity)) {
    const std::uint32_t events = S_ISDIR(status.st_mode) ? IN_CREATE | IN_DELETE | IN_MOVE : IN_MODIFY;
    const int watch = ::inotify_add_watch(changes_.descriptor(), path.c_str(), events);
    if (watch < 0 && errno != ENOSPC) return nullptr;
    watches_[require_inotify(watch)] = identity;
    const Time real = from_timespec(status.st_mtim);
    files_[identity] = {real < real_start_ ? real : now_at(host), &host};
  }
  return &files_.at(identity).modified;
}

Time FileTimes::modified(const struct stat& file) {
  read_changes();
  if (const auto found = files_.find({file.st_dev, file.st_ino}); found != files_.end()) return found->second.modified;
  const Time real = from_timespec(file.st_mtim);
  return real < real_start_ ? real : boot_time + wall_clock_offset;
}

void FileTimes::read_changes() {
  std::array<char, 4096> bytes;
  for (ssize_t size = 0; (size = ::read(changes_.descriptor(), bytes.data(), bytes.size())) > 0;) {
    inotify_event event{};
    for (const char* at = bytes.data(); at < bytes.data() + size; at += sizeof event + event.len) {
      std::memcpy(&event, at, sizeof event);
      const auto watch = watches_.find(event.wd);
      if (watch == watches_.end()) continue;
      File& file = files_.at(watch->second);
      file.modified = now_at(*file.host);
      if ((event.mask & IN_IGNORED) != 0) files_.erase(watches_.extract(watch).mapped());  // it was deleted
    }
  }
}

}  // namespace ordeal::simulator
