// An HTTP/1.1 connection to one address, with the guarantees of transport.h. One request at a time. Must be used only
// by the thread that runs its io_context.

#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/transport/http_message.h"
#include "harness/transport/transport.h"

namespace ordeal::harness {

class Pipelines;

using HttpHeaders = std::vector<std::pair<std::string, std::string>>;

struct ConnectionOptions {
  std::shared_ptr<const TlsContext> tls{};  // nullptr: plain TCP
  std::function<HttpHeaders()> headers{};   // called for each request, whose own headers take precedence
  std::shared_ptr<Pipelines> pipelines{};   // if set, exchange() uses them, except for one-shot requests
};

class HttpConnection {
 public:
  // Throws std::invalid_argument, naming the address, if it is not of the form ADDRESS:PORT.
  HttpConnection(const std::string& address, const boost::asio::any_io_executor& executor,
                 ConnectionOptions options = {});

  // `timeout` covers connecting, sending and receiving. `request` must live until the return.
  boost::asio::awaitable<HttpResult> exchange(const HttpRequest& request, std::chrono::nanoseconds timeout);

  // The same for an endless answer. Takes what arrives of its body within `listening` and within `timeout`, or until
  // `is_enough` is true for it. Then closes the connection.
  using IsEnough = std::function<bool(const std::string& body)>;
  boost::asio::awaitable<HttpResult> listen(const HttpRequest& request, std::chrono::nanoseconds timeout,
                                            std::chrono::nanoseconds listening, const IsEnough& is_enough);

  // For a server without HTTP: sends `bytes`, and reads until the server closes the connection or pauses for 100 ms.
  // Any response has the status 200. Without `bytes`, it is enough to connect. Then closes the connection.
  boost::asio::awaitable<HttpResult> exchange_raw(const std::string& bytes, std::chrono::nanoseconds timeout);

 private:
  std::string serialize(const HttpRequest& request) const;

  Transport transport_;
  std::function<HttpHeaders()> headers_;
  std::shared_ptr<Pipelines> pipelines_;
};

}  // namespace ordeal::harness
