// Talks to one etcd node through its JSON gateway. Must be used only by the thread that runs its io_context. Keys and
// values are encoded in base64, and every request is a POST:
//
//   read   /v3/kv/range  {"key":K}                                                    the value, or nil
//          local: with "serializable":true; any node answers that from its own data, however old
//   write  /v3/kv/put    {"key":K,"value":V}
//          of nil: /v3/kv/deleterange {"key":K}
//   cas    /v3/kv/txn    {"compare":[K has the value E],"success":[put K, V]}         mismatch if the comparison fails
//          from nil: compares with version 0, which a key has that does not exist
//
//   change /v3/kv/txn    {"success":[put K, V; delete L]}                            the revision that it made
//   watch  /v3/watch     {"create_request":{all keys, "start_revision":N}}           a stream (watch_response.h)
//
//   grant, renew, revoke   /v3/lease/grant, keepalive and revoke; attach is a put with the lease
//
// Any node of etcd answers linearizable reads, so they are also used as reads at followers. Operations on sets are made
// of these requests (key_value_client.h). etcd_response.h explains the answers.

#pragma once

#include "harness/cluster/clients/key_value_client.h"
#include "harness/cluster/clients/traced_http.h"

namespace ordeal::harness {

class EtcdClient final : public KeyValueClient {
 public:
  EtcdClient(const ClientOptions& options, boost::asio::io_context& io);
  Revisions revisions() const override { return revisions_; }
  boost::asio::awaitable<std::optional<KeyRange>> read_many(const std::vector<std::string>& keys, bool is_state_small,
                                                            std::chrono::nanoseconds timeout) override;

 private:
  boost::asio::awaitable<Outcome> request(const workloads::Operation& operation,
                                          std::chrono::nanoseconds timeout) override;

  TracedHttp connection_;
  bool serializable_;
  std::uint64_t value_bytes_;
  Revisions revisions_;
};

}  // namespace ordeal::harness
