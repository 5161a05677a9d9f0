// For tests: a client with the event loop that it needs, which is asked for one operation after the other.

#pragma once

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <chrono>
#include <future>
#include <memory>
#include <string>

#include "harness/cluster/clients/client.h"

namespace ordeal::harness {

class Asker {
 public:
  static constexpr std::chrono::seconds patient{20};  // never reached; only ends a test that hangs

  explicit Asker(const ClientOptions& options) : client_(make_client(options, io_)) {}

  Outcome ask(const workloads::Operation& operation, std::chrono::nanoseconds timeout = patient) {
    io_.restart();
    std::future<Outcome> outcome =
        boost::asio::co_spawn(io_, client_->invoke(operation, timeout), boost::asio::use_future);
    io_.run();
    return outcome.get();
  }
  std::string asked_last() const { return client_->asked_last(); }
  Revisions revisions() const { return client_->revisions(); }

 private:
  boost::asio::io_context io_;
  std::unique_ptr<Client> client_;
};

// "ok", "fail refused", "info timeout"
inline std::string ended(const Outcome& outcome) {
  if (outcome.type == checker::EventType::ok) return "ok";
  return (outcome.type == checker::EventType::fail ? "fail " : "info ") + outcome.error;
}

}  // namespace ordeal::harness
