// An HTTP/1.1 connection to one address. It is opened when needed and kept between requests. One request at a time.
// Must be used only by the thread that runs its io_context.
//
// It tells honestly how far a request got, since that decides whether the request may still take effect. If the server
// has closed a kept connection, that is noticed before a byte is sent, and a new one is opened. If the server closes it
// just when the request is being sent, the request counts as sent and is not repeated, since that could apply it twice.

#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "harness/http/http_message.h"

namespace ordeal::harness {

// Whether the text is an IP address with a port: "10.77.0.1:8100", "[::1]:8100".
bool is_socket_address(const std::string& text);

class HttpConnection {
 public:
  // Throws std::invalid_argument, naming the address, if it is not of the form ADDRESS:PORT.
  HttpConnection(const std::string& address, const boost::asio::any_io_executor& executor);
  ~HttpConnection();
  HttpConnection(const HttpConnection&) = delete;
  HttpConnection& operator=(const HttpConnection&) = delete;

  // `timeout` covers connecting, sending and receiving. `request` must live until the return.
  boost::asio::awaitable<HttpAnswer> exchange(const HttpRequest& request, std::chrono::nanoseconds timeout);

  // The same for an endless answer. Takes what arrives of its body within `listening` and within `timeout`, or until
  // `is_enough` is true for it. Then closes the connection.
  using IsEnough = std::function<bool(const std::string& body)>;
  boost::asio::awaitable<HttpAnswer> listen(const HttpRequest& request, std::chrono::nanoseconds timeout,
                                            std::chrono::nanoseconds listening, const IsEnough& is_enough);

  // For a server without HTTP: sends `bytes`, and reads until the server closes the connection or pauses for 100 ms.
  // Any response has the status 200. Without `bytes`, it is enough to connect. Then closes the connection.
  boost::asio::awaitable<HttpAnswer> exchange_raw(const std::string& bytes, std::chrono::nanoseconds timeout);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::harness
