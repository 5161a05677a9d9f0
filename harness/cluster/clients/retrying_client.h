// A client that fails over, as most client libraries do. Must be used only by the thread that runs its io_context.
//
// It repeats only a request that ended as `fail`: a read, or a change that certainly had no effect. At most one attempt
// can then take effect, so the history can record all of them as one operation, with the outcome of the last:
//
//   write 7 --> n1: connection refused
//           --> n2: no leader
//           --> n3: timeout               info; another attempt could write 7 a second time

#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "harness/cluster/clients/key_value_client.h"

namespace ordeal::harness {

class RetryingClient final : public KeyValueClient {
 public:
  // One entry per attempt, in order. Their sessions must differ. The attempts share the timeout of the request.
  RetryingClient(const std::vector<ClientOptions>& attempts, boost::asio::io_context& io);

  std::string asked_last() const override;

 private:
  struct Route {
    std::string node;
    std::unique_ptr<Client> client;
  };

  bool does_itself(const std::string& f) const override;
  boost::asio::awaitable<Outcome> request(const workloads::Operation& operation,
                                          std::chrono::nanoseconds timeout) override;

  const std::shared_ptr<Adapter> adapter_;  // nullptr for other kinds of client
  std::vector<Route> routes_;
  std::size_t last_ = 0;
};

}  // namespace ordeal::harness
