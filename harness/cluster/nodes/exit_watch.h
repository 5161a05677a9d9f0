// Waits on an event loop for a child process to exit. Construct it on any thread; wait on the executor's thread.

#pragma once

#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>
#include "os/process.h"

namespace ordeal::harness {

class ExitWatch {
 public:
  // Throws boost::system::system_error if no file descriptor is left.
  ExitWatch(const boost::asio::any_io_executor& executor, os::Process child)
      : child_(std::move(child)), pidfd_(executor, ::fcntl(child_.pollable(), F_DUPFD_CLOEXEC, 0)) {}

  const os::Process& child() const { return child_; }

  // Reaps the child and returns its wait status.
  boost::asio::awaitable<int> wait() {
    co_await pidfd_.async_wait(boost::asio::posix::descriptor_base::wait_read, boost::asio::use_awaitable);
    co_return child_.wait();
  }

 private:
  os::Process child_;
  boost::asio::posix::stream_descriptor pidfd_;
};

}  // namespace ordeal::harness
