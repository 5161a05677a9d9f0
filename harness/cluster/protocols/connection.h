// Sends requests to one node in any protocol that a target file can describe. Must be used only by the thread that runs
// its executor, for one request at a time.
//
// Every protocol reports its result as an HttpResult, with a status of its own (spec/target/protocol.h), and
// guarantees:
//
// - `reach` is below `sent` only if the request can never arrive.
// - A status comes from the target. A timeout or a lost connection never has one.
// - A request is sent at most once.
// - A request without a complete response ends its connection, so a late response is never taken for the next one.
//   With `pipelines`, a late response is discarded by its position instead (transport/pipelines.h).

#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "harness/transport/http_message.h"

namespace ordeal::harness {

class Pipelines;
class TlsContext;

struct ProtocolRequest {
  HttpRequest message{.target = {}};
  std::vector<std::string> arguments{};
};

class ProtocolConnection {
 public:
  virtual ~ProtocolConnection() = default;

  // `timeout` covers connecting, sending and receiving. `request` must live until the return. Throws ClusterError if a
  // program that the protocol needs on this machine cannot run.
  virtual boost::asio::awaitable<HttpResult> exchange(const ProtocolRequest& request,
                                                      std::chrono::nanoseconds timeout) = 0;

  // Call this if the last response was not understood, and so may not be the last that the server sends.
  virtual void resynchronize() {}
};

// These connect at the first request. They throw std::invalid_argument if the address is invalid.

// Sends `arguments` as a Redis command. The body is described in resp.h.
std::unique_ptr<ProtocolConnection> resp_connection(const std::string& address,
                                                    const boost::asio::any_io_executor& executor,
                                                    std::shared_ptr<const TlsContext> tls,
                                                    std::shared_ptr<Pipelines> pipelines = {});

// Sends the message's body as a line. The response ends with the first match of the regular expression `until`.
std::unique_ptr<ProtocolConnection> line_connection(const std::string& address,
                                                    const boost::asio::any_io_executor& executor,
                                                    std::shared_ptr<const TlsContext> tls, const std::string& until,
                                                    std::shared_ptr<Pipelines> pipelines = {});

// Calls the method in the message's target, with its JSON body and its headers as metadata. The response is JSON, or
// the error message and the trailers. Without `proto`, uses server reflection. The first call blocks while it starts
// grpc_gateway.py, and throws ClusterError if that fails.
std::unique_ptr<ProtocolConnection> grpc_connection(const std::string& address,
                                                    const boost::asio::any_io_executor& executor, const TlsContext* tls,
                                                    const std::string& proto);

// Runs `arguments` with the message's body as standard input. The response is the standard output, followed by the
// standard error if the exit status is not 0.
std::unique_ptr<ProtocolConnection> command_connection(const boost::asio::any_io_executor& executor);

// Makes `$` in a pattern match at the end of the last line.
inline std::string without_final_newlines(std::string text) {
  text.erase(text.find_last_not_of("\r\n") + 1);
  return text;
}

}  // namespace ordeal::harness
