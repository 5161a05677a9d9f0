// A client of a target that stores values under keys. A read, write or cas of one key is one request; all other
// operations of a workload are built from these (workloads/generator.h). Only for the thread that runs its io_context.

#pragma once

#include <string>

#include "harness/cluster/clients/client.h"

namespace ordeal::harness {

class KeyValueClient : public Client {
 public:
  boost::asio::awaitable<Outcome> invoke(const workloads::Operation& operation,
                                         std::chrono::nanoseconds timeout) override;

 protected:
  // Whether the target has this operation itself, so that it need not be built from several requests.
  virtual bool does_itself(const std::string& /*f*/) const { return false; }

  // Does a read, write or cas of operation.key, or an operation that the target has itself.
  virtual boost::asio::awaitable<Outcome> request(const workloads::Operation& operation,
                                                  std::chrono::nanoseconds timeout) = 0;

 private:
  boost::asio::awaitable<Outcome> watch_past_backlog(workloads::Operation watch, std::chrono::nanoseconds timeout);
};

}  // namespace ordeal::harness
