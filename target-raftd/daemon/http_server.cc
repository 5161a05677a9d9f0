#include "target-raftd/daemon/http_server.h"

#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <cerrno>
#include <optional>
#include <unordered_set>
#include <vector>

#include "target-raftd/daemon/http_messages.h"
#include "target-raftd/net/listen.h"

namespace raftd::daemon {

namespace asio = boost::asio;
using asio::ip::tcp;
using Clock = std::chrono::steady_clock;
using Error = boost::system::error_code;

namespace {
constexpr std::size_t read_size = 8 << 10;
}

struct HttpServer::State : std::enable_shared_from_this<HttpServer::State> {
  State(asio::io_context& loop, const net::Address& address, Limits l, Handle h)
      : limits(l), handle(std::move(h)), acceptor(net::listen(loop.get_executor(), address)), pause(loop), tick(loop) {}

  void accept();
  void sweep();
  bool is_crowded() const { return connections.size() > limits.connections; }
  bool close_an_idle_one(const Connection* newcomer);

  Limits limits;
  std::uint64_t refused = 0;
  std::uint64_t closed_idle = 0;
  Handle handle;
  tcp::acceptor acceptor;
  asio::steady_timer pause;
  asio::steady_timer tick;
  std::unordered_set<Connection*> connections;
  std::array<char, 16 << 10> unread;  // for bytes that clients send but nobody reads any more
  bool stopped = false;
};

// Reads a request, passes it to the handler, writes the answer, and so on until one side ends the connection. Pipelined
// requests wait in the reader, at most as many as one read has brought.
//
//   idle -first byte-> reading -last byte-> handling -answer-> answering -taken-> idle, or leaving
//                                              ^------- more pieces -------'
//
// It lives as long as an operation refers to it: a read from the socket, or a handler that has not answered yet.
class HttpServer::Connection : public std::enable_shared_from_this<HttpServer::Connection> {
 public:
  Connection(std::shared_ptr<State> state, tcp::socket socket)
      : state_(std::move(state)),
        socket_(std::move(socket)),
        reader_(state_->limits.header_bytes, state_->limits.body_bytes) {
    state_->connections.insert(this);
    Error ignored;
    socket_.set_option(tcp::no_delay(true), ignored);
  }
  ~Connection() { state_->connections.erase(this); }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  void start() {
    crowded_ = state_->is_crowded() && !state_->close_an_idle_one(this);
    enter(Phase::idle, crowded_ ? state_->limits.crowded_time : state_->limits.idle_time);
    go_on();
  }

  // Since when the connection has been idle; nullopt: it is in use.
  std::optional<Clock::time_point> idle_since(Clock::time_point now) const {
    if (phase_ != Phase::idle || crowded_) return std::nullopt;
    const Clock::time_point since = deadline_ - state_->limits.idle_time;
    return served_ && now - since < state_->limits.in_use_time ? std::nullopt : std::optional(since);
  }

  void close() {
    Error ignored;
    socket_.close(ignored);
    phase_ = Phase::leaving;
  }

  void close_if_late(Clock::time_point now) {
    if (now < deadline_) return;
    Error ignored;
    if (phase_ == Phase::reading || (phase_ == Phase::idle && crowded_)) {
      late_ = true;
      socket_.cancel(ignored);  // stops reading while the refusal is written
    } else {
      socket_.close(ignored);
    }
  }

 private:
  enum class Phase { idle, reading, handling, answering, leaving };

  void enter(Phase phase, Clock::duration time) {
    phase_ = phase;
    deadline_ = Clock::now() + time;
  }

  // Serves all requests that the reader has. A loop, since a handler that answers at once would otherwise call this
  // function recursively, once for each pipelined request.
  void go_on() {
    if (going_on_) return;
    going_on_ = true;
    while (phase_ == Phase::idle || phase_ == Phase::reading) {
      auto next = reader_.next();
      if (auto* request = std::get_if<HttpReader::Request>(&next)) {
        handle(std::move(*request));
      } else if (const auto* refusal = std::get_if<HttpResponse>(&next)) {
        refuse_and_leave(*refusal);
      } else {
        read(std::get<HttpReader::NeedMore>(next));
        break;
      }
    }
    going_on_ = false;
  }

  void read(HttpReader::NeedMore need) {
    if (phase_ == Phase::idle && need.begun) enter(Phase::reading, state_->limits.request_time);
    if (need.continues && !send_continue()) return;
    const auto room = reader_.prepare(read_size);
    socket_.async_read_some(asio::buffer(room.data(), room.size()),
                            [self = shared_from_this()](const Error& error, std::size_t size) {
                              if (!self->state_->stopped) self->take(error, size);
                            });
  }

  void take(const Error& error, std::size_t size) {
    if (late_ && crowded_) return refuse_crowded();
    if (late_) return refuse_and_leave(refuse(408, "slow", "the request did not arrive in time"));
    if (error) return;  // this releases the last reference, and with it the connection
    reader_.commit(size);
    go_on();
  }

  // If the client's socket has no room for these few bytes, they are left out: half of them would corrupt the stream.
  bool send_continue() {
    constexpr std::string_view text = "HTTP/1.1 100 Continue\r\n\r\n";
    const ssize_t sent = ::send(socket_.native_handle(), text.data(), text.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    return sent == static_cast<ssize_t>(text.size()) || (sent < 0 && errno == EAGAIN);
  }

  void handle(HttpReader::Request request) {
    manners_ = request.manners;
    phase_ = Phase::handling;
    deadline_ = Clock::time_point::max();
    if (state_->stopped) return;
    if (crowded_) {
      if (!is_for_operators(request.request)) return refuse_crowded();
      manners_.keep_alive = false;
    }
    served_ = true;
    state_->handle(request.request,
                   [self = shared_from_this()](const HttpResponse& response) { self->answer(response); });
  }

  void refuse_crowded() {
    ++state_->refused;
    refuse_and_leave(refuse(503, "overloaded", "too many connections are in use; close some, or try another server"));
  }

  void refuse_and_leave(const HttpResponse& refusal) {
    manners_ = {.keep_alive = false};
    answer(refusal);
  }

  // Nearly always the socket takes the whole answer at once.
  void answer(const HttpResponse& response) {
    if (state_->stopped) return;
    if (response.pieces && manners_.http_1_0) manners_.keep_alive = false;
    pieces_ = manners_.head_only ? nullptr : response.pieces;
    send(encode(response, manners_));
  }

  void take_piece(const std::string& piece) {
    if (state_->stopped) return;
    if (piece.empty()) pieces_ = nullptr;
    send(encode_piece(piece, manners_));
  }

  void send(std::string text) {
    text_ = std::move(text);
    enter(Phase::answering, state_->limits.answer_time);
    const ssize_t sent = ::send(socket_.native_handle(), text_.data(), text_.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent == static_cast<ssize_t>(text_.size())) return answered();
    if (sent < 0 && errno != EAGAIN && errno != EINTR) return;
    const auto rest = asio::buffer(text_) + static_cast<std::size_t>(std::max<ssize_t>(sent, 0));
    asio::async_write(socket_, rest, [self = shared_from_this()](const Error& error, std::size_t) {
      if (!error && !self->state_->stopped) self->answered();
    });
  }

  void answered() {
    text_.clear();
    if (pieces_) {
      phase_ = Phase::handling;
      deadline_ = Clock::time_point::max();
      return (*pieces_)([self = shared_from_this()](const std::string& piece) { self->take_piece(piece); });
    }
    if (!manners_.keep_alive) return leave();
    enter(Phase::idle, state_->limits.idle_time);
    go_on();
  }

  // If we just closed, a client that still sends would get a reset and might lose the answer. So reads a little longer.
  void leave() {
    Error ignored;
    socket_.shutdown(tcp::socket::shutdown_send, ignored);
    enter(Phase::leaving, state_->limits.farewell_time);
    discard();
  }

  void discard() {
    socket_.async_read_some(asio::buffer(state_->unread), [self = shared_from_this()](const Error& error, std::size_t) {
      if (!error && !self->state_->stopped) self->discard();
    });
  }

  std::shared_ptr<State> state_;
  tcp::socket socket_;
  HttpReader reader_;
  HttpManners manners_;                                 // of the request that is being handled
  std::string text_;                                    // the answer
  std::shared_ptr<const HttpResponse::Pieces> pieces_;  // what follows the answer; nullptr: nothing
  Phase phase_ = Phase::idle;
  Clock::time_point deadline_ = Clock::time_point::max();
  bool crowded_ = false;  // came when the limit was reached, and uses a place that is kept for operators
  bool served_ = false;   // it has served at least one request
  bool late_ = false;
  bool going_on_ = false;
};

// Searches all connections. That is rare, while keeping a list in the order of use would cost every request.
bool HttpServer::State::close_an_idle_one(const Connection* newcomer) {
  const auto now = Clock::now();
  Connection* oldest = nullptr;
  for (Connection* one : connections) {
    const auto since = one == newcomer ? std::nullopt : one->idle_since(now);
    if (since && (oldest == nullptr || *since < *oldest->idle_since(now))) oldest = one;
  }
  if (oldest == nullptr) return false;
  oldest->close();
  ++closed_idle;
  return true;
}

void HttpServer::State::accept() {
  acceptor.async_accept([self = shared_from_this()](const Error& error, tcp::socket socket) {
    if (self->stopped) return;
    if (!error) {
      const std::size_t kept_for_operators = std::max<std::size_t>(self->limits.connections / 4, 1);
      if (self->connections.size() < self->limits.connections + kept_for_operators) {
        std::make_shared<Connection>(self, std::move(socket))->start();
      } else {
        ++self->refused;
      }
      return self->accept();
    }
    // Most likely there are no file descriptors left, so wait until some connections have ended.
    self->pause.expires_after(std::chrono::milliseconds(50));
    self->pause.async_wait([self](const Error&) {
      if (!self->stopped) self->accept();
    });
  });
}

// One timer for all connections, since a timer for each request would cost more than the request. Closing only cancels
// pending operations, so no connection is destroyed in this loop.
void HttpServer::State::sweep() {
  tick.expires_after(limits.sweep_period);
  tick.async_wait([self = shared_from_this()](const Error& error) {
    if (error || self->stopped) return;
    const auto now = Clock::now();
    for (Connection* connection : self->connections) connection->close_if_late(now);
    self->sweep();
  });
}

HttpServer::HttpServer(asio::io_context& loop, const net::Address& address, Limits limits, Handle handle)
    : state_(std::make_shared<State>(loop, address, limits, std::move(handle))) {
  state_->accept();
  state_->sweep();
}

HttpServer::~HttpServer() {
  state_->stopped = true;
  state_->handle = {};
  Error ignored;
  state_->acceptor.close(ignored);
  state_->tick.cancel();
}

ClientConnections HttpServer::connections() const {
  return {.open = state_->connections.size(),
          .most = state_->limits.connections,
          .refused = state_->refused,
          .closed_idle = state_->closed_idle};
}

std::uint16_t HttpServer::port() const {
  return state_->acceptor.local_endpoint().port();
}

}  // namespace raftd::daemon
