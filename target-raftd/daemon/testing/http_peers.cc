#include "target-raftd/daemon/testing/http_peers.h"

#include <gtest/gtest.h>
#include <poll.h>

#include <boost/asio/post.hpp>
#include <cerrno>
#include <cstring>
#include <memory>
#include <utility>

namespace raftd::daemon {
namespace {

using namespace std::chrono_literals;

HttpResponse echo(const HttpRequest& request) {
  return {.body = fmt::format("{} {} {} {} {}", request.method, request.target, request.session.value_or("-"),
                              request.serial.value_or("-"), request.body)};
}

}  // namespace

HttpServer::Limits patient() {
  return {.request_time = 10min,
          .answer_time = 10min,
          .idle_time = 10min,
          .in_use_time = 10min,
          .crowded_time = 10min,
          .farewell_time = 10min,
          .sweep_period = 5ms};
}

Server::Server(HttpServer::Limits limits)
    : server_(std::in_place, loop_, net::Address{"127.0.0.1", 0}, limits,
              [this](const HttpRequest& request, HttpServer::Respond respond) { handle(request, respond); }),
      port_(server_->port()),
      thread_([this] { loop_.run(); }) {}

Server::~Server() {
  loop_.stop();
  thread_.join();
}

void Server::run(std::function<void()> what) {
  boost::asio::post(loop_, std::move(what));
}

ClientConnections Server::connections() {
  std::promise<ClientConnections> promise;
  run([&] { promise.set_value(server_->connections()); });
  return promise.get_future().get();
}

void Server::handle(const HttpRequest& request, const HttpServer::Respond& respond) {
  ++handled_;
  if (request.target == "/huge") return respond({.body = std::string(huge, 'x')});
  if (request.target == "/text") return respond({.body = "words", .content_type = "text/plain"});
  if (request.target == "/kept") return kept_.set_value(respond);
  if (request.target == "/pieces") {
    return respond(
        {.body = {}, .pieces = std::make_shared<const HttpResponse::Pieces>([this, n = 0](auto take) mutable {
                       run([take, piece = n++ < 2 ? std::to_string(n) : std::string()] { take(piece); });
                     })});
  }
  if (request.target == "/later") {
    return run([respond, response = echo(request)] { respond(response); });
  }
  respond(echo(request));
}

Client::Client(const Server& server, int receive_buffer) {
  if (receive_buffer > 0) socket_.set(SO_RCVBUF, receive_buffer);
  EXPECT_TRUE(socket_.connect(server.port())) << strerror(errno);
}

bool Client::has_something(std::chrono::milliseconds within) {
  pollfd one{.fd = socket_.descriptor(), .events = POLLIN, .revents = 0};
  return !unread_.empty() || ::poll(&one, 1, static_cast<int>(within.count())) > 0;
}

Response Client::receive(bool head_only) {
  Response response;
  std::size_t end = 0;
  while ((end = unread_.find("\r\n\r\n")) == std::string::npos) {
    if (!more()) return {};
  }
  response.header = take(end + 4);
  const auto length = response.header.find("Content-Length: ");
  if (head_only || length == std::string::npos) return response;
  const std::size_t size = std::stoul(response.header.substr(length + 16));
  while (unread_.size() < size) {
    if (!more()) break;
  }
  response.body = take(size);
  return response;
}

std::string Client::rest() {
  while (more()) {
  }
  return take(unread_.size());
}

std::size_t Client::read_some() {
  more();
  return unread_.size();
}

bool Client::more() {
  errno = 0;
  if (socket_.receive_more(unread_)) return true;
  EXPECT_FALSE(errno == EAGAIN) << "waited for a minute in vain";
  return false;
}

std::string Client::take(std::size_t size) {
  std::string taken = unread_.substr(0, size);
  unread_.erase(0, size);
  return taken;
}

}  // namespace raftd::daemon
