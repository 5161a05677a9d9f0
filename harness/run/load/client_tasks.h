// Runs coroutines of clients on one loop until all have ended. One thread.

#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <exception>
#include <utility>

namespace ordeal::harness {

class ClientTasks {
 public:
  boost::asio::io_context& io() { return io_; }

  void add(boost::asio::awaitable<void> task) {
    boost::asio::co_spawn(io_, std::move(task), [this](std::exception_ptr reason) {
      if (reason && !failure_) failure_ = std::move(reason);
    });
  }

  // If a task throws, the others still finish, and then the first exception is rethrown. May be called again.
  void run() {
    io_.restart();
    io_.run();
    if (failure_) std::rethrow_exception(failure_);
  }

 private:
  boost::asio::io_context io_{1};
  std::exception_ptr failure_;
};

}  // namespace ordeal::harness
