// A client's byte stream to one address, over TCP or TLS. It connects when needed and stays open between requests. Must
// be used only by the thread that runs its io_context, with at most one write and one receive() pending.
//
// A failure closes the connection and reports how far the request got, which decides whether it may still take effect.
// If the server has closed an idle connection, a new one is opened before a byte is sent. If the server closes it while
// the request is being sent, the request counts as sent and is not repeated, since that could apply it twice.

#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "harness/transport/http_message.h"

namespace ordeal::harness {

class TlsContext;

// Whether the text is an IP address with a port: "10.77.0.1:8100", "[::1]:8100".
bool is_socket_address(const std::string& text);

// When a Transport of this process last connected from this local port, since 1970; zero: never. Any thread.
std::chrono::nanoseconds last_connected_from(std::uint16_t port);

class Transport {
 public:
  using Failure = std::optional<HttpResult>;  // with `reach` and `transport_error`; nullopt: success

  // Without `tls`, uses plain TCP. Throws std::invalid_argument if the address is not of the form ADDRESS:PORT.
  Transport(const std::string& address, const boost::asio::any_io_executor& executor,
            std::shared_ptr<const TlsContext> tls = {});
  ~Transport();
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;

  const std::string& address() const;
  std::shared_ptr<const TlsContext> tls() const;
  bool is_open() const;

  // Whether send() would use the present connection. Unread input means that responses no longer match requests.
  bool is_reusable();

  // `timeout` covers connecting, the handshake, sending, and each receive() until the next send(). With
  // `discard_on_failure`, a failure makes the kernel drop what it has not delivered. `bytes` must live until the
  // return.
  boost::asio::awaitable<Failure> send(std::string_view bytes, std::chrono::nanoseconds timeout,
                                       bool discard_on_failure = false);
  // The two halves of send(). write() never connects, so it can add a request to those that await a response.
  boost::asio::awaitable<Failure> open(std::chrono::nanoseconds timeout);
  boost::asio::awaitable<Failure> write(std::string_view bytes);

  // Appends at least one byte to input(). The end of the stream is the failure "closed".
  boost::asio::awaitable<Failure> receive();
  // After "closed": whether the stream broke or the server died, so that the server may have had more to send.
  boost::asio::awaitable<bool> ended_abruptly();
  // The caller erases what it has parsed. The rest remains until the next send(), even after a failure.
  std::string& input();

  // Makes receive() time out after `wait` from now, or with the timeout of send() if that is earlier.
  void limit_wait(std::chrono::nanoseconds wait);
  void close();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::harness
