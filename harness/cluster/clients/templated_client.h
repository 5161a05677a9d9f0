// Sends the requests that the target file describes (spec/target/client_templates.h) to one node, in any of the
// protocols of cluster/protocols/connection.h. Must be used only by the thread that runs its io_context.
//
// If the target compares versions instead of values, a cas consists of a read and a conditional change:
//
//   answer to the read                    what follows
//   another value than the expected one   fail mismatch; nothing more is sent
//   the expected value, with a version    the change, on condition that the version is still the same:
//     this is refused as a mismatch       fail changed-meanwhile: the value at that moment is unknown
//
// Operations on sets are made of reads and writes (key_value_client.h). template_response.h explains the answers.

#pragma once

#include <memory>
#include <string>

#include "harness/cluster/clients/key_value_client.h"
#include "harness/cluster/protocols/connection.h"
#include "harness/spec/target/client_templates.h"

namespace ordeal::harness {

class TemplatedClient final : public KeyValueClient {
 public:
  // There must be a template for reads in the wanted mode (client_abilities.h).
  TemplatedClient(const ClientOptions& options, boost::asio::io_context& io);

  std::string leader_hint() const override { return leader_hint_; }
  void redirected_by(const std::string& hint) override;

 private:
  struct Values;

  boost::asio::awaitable<Outcome> request(const workloads::Operation& operation,
                                          std::chrono::nanoseconds timeout) override;
  boost::asio::awaitable<Outcome> cas_of_version(const workloads::Operation& operation, Values& values,
                                                 std::chrono::nanoseconds timeout);
  boost::asio::awaitable<Outcome> send(const workloads::Operation& operation, const OperationTemplate& request,
                                       const Values& values, std::chrono::nanoseconds timeout);
  boost::asio::awaitable<HttpResult> exchange(const ProtocolRequest& request, bool follows_ask,
                                              std::chrono::steady_clock::time_point deadline);

  const ClientOptions options_;
  const ClientTemplates& templates_ = options_.client.templates;
  const std::unique_ptr<ProtocolConnection> connection_;
  const boost::asio::any_io_executor executor_;
  std::unique_ptr<ProtocolConnection> ask_connection_;  // never pipelined: ASKING applies to the next command only
  bool follows_ask_ = false;                            // the next operation follows an ASK redirect of Redis Cluster
  HttpResult response_;                                 // the last one
  std::string leader_hint_;
};

}  // namespace ordeal::harness
