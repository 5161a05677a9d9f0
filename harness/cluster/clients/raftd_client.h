// Talks to one raftd node over HTTP. Must be used only by the thread that runs its io_context.
//
//   read   GET  /kv/K?read=MODE                           200 {"key":"K","value":"41","index":9}, 404 not_found: nil
//   write  PUT  /kv/K      {"value":"41"}                 200 {"index":10}
//          of nil: DELETE /kv/K
//   cas    POST /kv/K/cas  {"expected":"41","value":"42"} 200, or 409 {"code":"mismatch","definite":true,...}
//
//   txn    POST /txn       {"then":[{"get":{"key":"3"}},{"put":{"key":"4","value":"17"}}]}
//                                                         200
//                                                         {"succeeded":true,"index":11,"results":[{"value":"2"},null]}
//
//   change POST /txn       {"then":[{"put":{"key":"3","value":"17"}},{"delete":{"key":"4"}}]}      200: its index
//   watch  GET  /watch?from=812                           200, a stream (watch_response.h)
//
// Operations on sets are made of these requests (key_value_client.h).
//
// A counter that does not exist counts as 0.
//   increment  POST /kv/K/add  {"delta":1}                200 {"index":11,"value":"17"}
//
// The headers Session and Serial make it safe to repeat a change. An increment always has them, other changes if the
// client has a session. A change without a definite answer is then sent again, to one node after the other, until there
// is an answer or the time is over. Deduplication is also tested without any fault:
//   - one in sixteen answers to changes is treated as lost, and the change is sent again;
//   - an ok increment with "again" is sent a second time, to another node, and its answer is recorded beside the first
//     one, unless it is missing or a refusal. After that, the previous increment is sent once more, as if it had been
//     delayed for long. It must do nothing, whatever the answer is.
//
// Errors are {"code":...,"message":...,"definite":bool}; classify.h decides what they mean. Values are integers in the
// history and decimal strings in requests; a key that does not exist is nil. A value that is no decimal integer is
// passed on as a string. No client wrote it, which the checker will report.

#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/cluster/clients/key_value_client.h"
#include "harness/cluster/clients/traced_http.h"

namespace ordeal::harness {

class RaftdClient final : public KeyValueClient {
 public:
  RaftdClient(const ClientOptions& options, boost::asio::io_context& io);

  boost::asio::awaitable<Outcome> invoke(const workloads::Operation& operation,
                                         std::chrono::nanoseconds timeout) override;
  std::string asked_last() const override { return acknowledged_by_; }
  Revisions revisions() const override { return revisions_; }
  boost::asio::awaitable<std::optional<KeyRange>> read_many(const std::vector<std::string>& keys, bool is_state_small,
                                                            std::chrono::nanoseconds timeout) override;

 private:
  boost::asio::awaitable<Outcome> request(const workloads::Operation& operation,
                                          std::chrono::nanoseconds timeout) override;
  boost::asio::awaitable<Outcome> watch(const workloads::Operation& operation, std::chrono::nanoseconds timeout);
  boost::asio::awaitable<Outcome> increment(const workloads::Operation& operation, std::chrono::nanoseconds timeout);
  boost::asio::awaitable<Outcome> change_in_session(const workloads::Operation& operation,
                                                    std::chrono::nanoseconds timeout);
  // Sends request_, which must be safe to repeat, until there is a definite answer.
  boost::asio::awaitable<Outcome> repeated(const workloads::Operation& operation, std::chrono::nanoseconds timeout,
                                           bool loses_first_answer);
  boost::asio::awaitable<void> send_again(const workloads::Operation& operation, std::chrono::nanoseconds timeout,
                                          Outcome& outcome);
  HttpRequest request_for(const workloads::Operation& operation) const;
  TracedHttp& next_connection();

  std::vector<std::unique_ptr<TracedHttp>> connections_;  // that to the client's own node, then those for repeating
  std::size_t at_ = 0;                                    // index of the connection that is used for repeating now
  std::string read_mode_;
  std::uint64_t value_bytes_;
  HttpRequest request_;  // of the present operation
  std::string session_;  // empty: there is none
  bool session_per_request_;
  std::uint64_t sessions_ = 0, serial_ = 0, changes_ = 0;
  std::optional<HttpRequest> overtaken_;  // the last increment that returned ok
  Revisions revisions_;
  std::string acknowledged_by_;  // the other node at which a retry of the last operation succeeded
};

}  // namespace ordeal::harness
