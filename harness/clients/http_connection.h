// An HTTP/1.1 connection to one address. It is opened when needed and kept between requests. One request at a time.
// Must be used only by the thread that runs its io_context.
//
// It tells honestly how far a request got, since that decides whether the request may still take effect. If the server
// has closed a kept connection, that is noticed before a byte is sent, and a new one is opened. If the server closes it
// just when the request is being sent, the request counts as sent and is not repeated, since that could apply it twice.

#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/clients/classify.h"

namespace boost::asio {
class io_context;
}

namespace ordeal::harness {

enum class HttpMethod : std::uint8_t { get, put, post, delete_ };

struct HttpRequest {
  HttpMethod method = HttpMethod::get;
  std::string target;  // path and query, already percent-encoded
  std::string body{};  // empty: none
  // In addition to those that every request has. The type of a body is application/json unless this says otherwise.
  std::vector<std::pair<std::string, std::string>> headers = {};
};

struct HttpAnswer {
  Reach reach = Reach::not_connected;
  // Unless it was answered: "refused", "connect-timeout", "timeout", "reset", "closed", "bad-answer", ...
  std::string transport_error;
  int status = 0;  // if it was answered
  std::string body;
  std::string location{};  // the target of a redirection
};

class HttpConnection {
 public:
  // Throws std::invalid_argument, naming the address, if it is not of the form ADDRESS:PORT.
  HttpConnection(const std::string& address, boost::asio::io_context& io);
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

 private:
  struct State;
  boost::asio::awaitable<HttpAnswer> send(const HttpRequest& request, std::chrono::nanoseconds timeout);

  std::unique_ptr<State> state_;
};

}  // namespace ordeal::harness
