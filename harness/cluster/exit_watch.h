// Waits on an event loop for a child process to exit. Construct it on any thread; wait on the executor's thread.
//
// Boost.Process has the same, but its interface and linkage differ between the Boost versions that distributions ship.

#pragma once

#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace ordeal::harness {

class ExitWatch {
 public:
  // Throws boost::system::system_error if no file descriptor is left.
  ExitWatch(const boost::asio::any_io_executor& executor, pid_t child)
      : child_(child), pidfd_(executor, static_cast<int>(::syscall(SYS_pidfd_open, child, 0))) {}

  pid_t pid() const { return child_; }

  // Reaps the child and returns its wait status.
  boost::asio::awaitable<int> wait() {
    co_await pidfd_.async_wait(boost::asio::posix::descriptor_base::wait_read, boost::asio::use_awaitable);
    int status = 0;
    ::waitpid(child_, &status, 0);
    co_return status;
  }

 private:
  pid_t child_;
  boost::asio::posix::stream_descriptor pidfd_;
};

}  // namespace ordeal::harness
