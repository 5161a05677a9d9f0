// A node whose disk is watched: a child process under the filter that does what a test wants.

#pragma once

#include <fcntl.h>
#include <gtest/gtest.h>
#include <linux/aio_abi.h>
#include <signal.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <thread>

#include "nemesis/inject/disk/disk_filter.h"
#include "nemesis/inject/disk/node_disk.h"
#include "nemesis/inject/testing/machine_needs.h"
#include "nemesis/inject/testing/temporary_directory.h"
#include "os/procfs.h"

namespace ordeal::nemesis {

namespace fs = std::filesystem;

// Unlike glibc, GCC 12's AddressSanitizer does not lock its allocator around fork(). If another thread is allocating
// at that moment, as a new one does, the child inherits a held lock and hangs when it allocates.
inline pid_t fork_when_other_threads_sleep() {
  for (const pid_t thread : os::ids_in("/proc/self/task")) {
    const auto is_awake = [&] {
      const auto task = os::read_stat("/proc/self/task/" + std::to_string(thread) + "/stat");
      return task && task->state != 'S';
    };
    while (thread != gettid() && is_awake()) std::this_thread::yield();
  }
  return fork();
}

class WatchedNodeTest : public ::testing::Test {
 protected:
  WatchedNodeTest() {
    fs::create_directory(root_ / "data");
    disk_.emplace(root_ / "data", root_ / "stash", [this] { ++errors_; });
  }
  ~WatchedNodeTest() override {
    if (child_ > 0) end();
  }
  void SetUp() override { ORDEAL_SKIP_UNLESS_POSSIBLE(why_no_disk_filter()); }

  // Starts a node that runs `body` in its data folder, and then waits to be killed.
  void spawn(const std::function<void()>& body) {
    const int socket = disk_->begin_life(handlers_);
    child_ = fork_when_other_threads_sleep();
    if (child_ == 0) {
      if (chdir((root_ / "data").c_str()) != 0 || install_disk_filter(socket) != 0) _exit(99);
      body();
      for (;;) pause();
    }
    close(socket);
  }
  // The same, but returns only when `body` is done.
  void start(const std::function<void()>& body) {
    std::array<int, 2> done{};
    ASSERT_EQ(pipe2(done.data(), O_CLOEXEC), 0);
    spawn([&] {
      body();
      close(done[1]);
    });
    close(done[1]);
    char byte = 0;
    EXPECT_EQ(read(done[0], &byte, 1), 0);  // the child has closed its end, or died
    close(done[0]);
  }
  void begin_anew() {
    fs::remove_all(root_ / "data");
    fs::create_directory(root_ / "data");
    disk_->forget();
  }
  void end() {
    kill(child_, SIGKILL);
    waitpid(child_, nullptr, 0);
    child_ = 0;
  }
  UndoLog::Losses power_failure() {
    disk_->cut_power();
    end();
    return disk_->lose(false, 0);
  }

  std::string text(const std::string& name) const {
    const fs::path file = root_ / "data" / name;
    return fs::exists(file) ? content_of(file) : "(none)";
  }

  // "a=text b=other", in the order of the names.
  std::string contents() const {
    std::map<std::string, std::string> files;
    for (const auto& entry : fs::directory_iterator(root_ / "data")) {
      const std::string name = entry.path().filename();
      files[name] = entry.is_directory() ? "(folder)" : text(name);
    }
    std::string all;
    for (const auto& [name, bytes] : files) all += (all.empty() ? "" : " ") + name + "=" + bytes;
    return all;
  }

  const TemporaryDirectory temporary_;
  const fs::path root_ = fs::canonical(temporary_.path());
  std::atomic<int> errors_ = 0;
  CallListener::Handlers handlers_;  // for the next start
  std::optional<NodeDisk> disk_;
  pid_t child_ = 0;
};

inline void put(int file, const char* bytes) {
  if (write(file, bytes, strlen(bytes)) != static_cast<ssize_t>(strlen(bytes))) _exit(98);
}
inline int make(const char* name, int flags = 0) {
  return open(name, O_RDWR | O_CREAT | flags, 0644);
}
inline void sync_folder() {
  const int folder = open(".", O_RDONLY | O_DIRECTORY);
  if (fsync(folder) != 0) _exit(97);
  close(folder);
}

// A write or a sync through Linux AIO, for which libc has no functions. Returns the result of the operation.
inline long submit(int operation, int file, const char* bytes = nullptr, std::size_t length = 0, long long offset = 0,
                   int flags = 0) {
  aio_context_t queue = 0;
  if (syscall(SYS_io_setup, 1, &queue) != 0) return -errno;
  iocb control{};
  control.aio_lio_opcode = static_cast<std::uint16_t>(operation);
  control.aio_fildes = static_cast<std::uint32_t>(file);
  control.aio_buf = reinterpret_cast<std::uint64_t>(bytes);
  control.aio_nbytes = length;
  control.aio_offset = offset;
  control.aio_rw_flags = flags;
  iocb* list[] = {&control};
  if (syscall(SYS_io_submit, queue, 1, list) != 1) return -errno;
  io_event event{};
  syscall(SYS_io_getevents, queue, 1, 1, &event, nullptr);
  syscall(SYS_io_destroy, queue);
  return event.res;
}

}  // namespace ordeal::nemesis
