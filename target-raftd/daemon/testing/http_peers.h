// A server and clients over loopback, for tests of the HTTP server. The clients are raw sockets, so the tests show
// exactly what they send. One thread uses a client; any may use the server.
//
// Where time matters, the tests only check that something does not happen too early, which works on a machine of any
// speed. They wait for everything else; a client that waits in vain for a minute fails.

#pragma once

#include <fmt/format.h>

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <future>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

#include "target-raftd/daemon/http_server.h"
#include "target-raftd/daemon/testing/loopback_socket.h"

namespace raftd::daemon {

HttpServer::Limits patient();  // limits that no test reaches unless it sets its own

constexpr std::size_t huge = 32 << 20;  // more than the kernel takes for a client that does not read

// "/huge" answers with many bytes, "/pieces" with the pieces 1 and 2, "/text" with another content type, "/later" in a
// later turn of the loop; any other target is echoed.
class Server {
 public:
  explicit Server(HttpServer::Limits limits = patient());
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  std::uint16_t port() const { return port_; }
  int handled() const { return handled_; }

  // Returns the function that answers the request for "/kept", which waits until the test calls it.
  HttpServer::Respond kept() { return kept_.get_future().get(); }
  void run(std::function<void()> what);
  ClientConnections connections();

 private:
  void handle(const HttpRequest& request, const HttpServer::Respond& respond);

  std::atomic<int> handled_ = 0;
  std::promise<HttpServer::Respond> kept_;
  boost::asio::io_context loop_{1};
  std::optional<HttpServer> server_;
  std::uint16_t port_;
  std::thread thread_;
};

struct Response {
  std::string header;
  std::string body;
};

class Client {
 public:
  explicit Client(const Server& server, int receive_buffer = 0);

  bool send(std::string_view bytes) { return socket_.send(bytes); }  // false: the server has closed the connection
  void end_of_sending() { ::shutdown(socket_.descriptor(), SHUT_WR); }
  void reset_when_closed() { socket_.set(SO_LINGER, linger{.l_onoff = 1, .l_linger = 0}); }
  bool has_something(std::chrono::milliseconds within);

  // Reads the next header, and unless `head_only` the body by its Content-Length. Empty: the server has closed.
  Response receive(bool head_only = false);
  Response ask(std::string_view request) { return send(request) ? receive() : Response{}; }
  std::string rest();       // everything that arrives until the server closes the connection
  std::size_t read_some();  // how much there is to read after that

 private:
  bool more();
  std::string take(std::size_t size);

  LoopbackSocket socket_;
  std::string unread_;
};

inline const std::string get_a = "GET /a HTTP/1.1\r\nHost: h\r\n\r\n";
inline const std::string put_a = "PUT /a HTTP/1.1\r\nSession: s\r\nSerial: 4\r\nContent-Length: 5\r\n\r\nhello";

inline std::string get_of(std::string_view target) {
  return fmt::format("GET {} HTTP/1.1\r\n\r\n", target);
}

}  // namespace raftd::daemon
