// A client for targets that may answer only at their leader. If a node says that another one leads, it certainly has
// not done the request. So the request is sent to the other node, at most a few times:
//
//   write 7 --> n3: 503, ask 10.77.0.1:8100   fail "not-leader", and a hint
//           --> n1: 200                       ok
//
// The leader is the only other node whose name or address occurs in the hint. Otherwise it is the node that claims to
// lead, or is inferred to (ClusterGuide). If neither helps, as during an election, the fail is the answer. Must be used
// only by the thread that runs its io_context.

#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "harness/cluster/clients/client.h"
#include "harness/cluster/clients/key_value_client.h"

namespace ordeal::harness {

class RedirectedClient final : public KeyValueClient {
 public:
  // `options` must have a guide; the first request goes to its node. `make` creates a client without redirection.
  using Make = std::unique_ptr<Client> (*)(const ClientOptions& options, boost::asio::io_context& io);
  RedirectedClient(ClientOptions options, boost::asio::io_context& io, Make make);

  std::string asked_last() const override { return asked_; }

 private:
  bool does_itself(const std::string& f) const override;
  boost::asio::awaitable<Outcome> request(const workloads::Operation& operation,
                                          std::chrono::nanoseconds timeout) override;
  Client& client_of(const NodePlace& node);
  void report(const Client& client, const workloads::Operation& operation, const Outcome& outcome) const;
  const NodePlace* leader_by(const std::string& hint, const std::string& asked) const;

  std::string asked_;
  const ClientOptions options_;
  boost::asio::io_context& io_;
  const Make make_;
  std::map<std::string, std::unique_ptr<Client>> clients_;  // by the name of the node
};

// The only node, except `asked`, whose endpoint, address or name occurs in the text, tried in this order. It must stand
// by itself: 10.77.0.1 does not occur in "10.77.0.12:8100". nullptr: there is none, or there are several. Pure.
const NodePlace* node_named_in(std::string_view text, const std::vector<NodePlace>& nodes, const std::string& asked);

}  // namespace ordeal::harness
