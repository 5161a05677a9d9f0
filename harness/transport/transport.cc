#include "harness/transport/transport.h"

#include <fmt/format.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <charconv>
#include <stdexcept>

#include <atomic>
#include "harness/transport/message_io.h"
#include "harness/transport/tls.h"

namespace ordeal::harness {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
using boost::system::error_code;
using tcp = asio::ip::tcp;

constexpr auto as_result = asio::as_tuple(asio::use_awaitable);

std::array<std::atomic<std::int64_t>, 1 << 16> connection_times;  // by local port

std::optional<tcp::endpoint> parse_socket_address(const std::string& text) {
  std::size_t colon = text.rfind(':');
  std::string host = text.substr(0, colon == std::string::npos ? 0 : colon);
  if (host.size() > 2 && host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  error_code not_an_address;
  asio::ip::address address = asio::ip::make_address(host == "localhost" ? "127.0.0.1" : host, not_an_address);
  std::uint16_t port = 0;
  const char* const end = text.data() + text.size();
  if (not_an_address || std::from_chars(text.data() + colon + 1, end, port).ptr != end || port == 0)
    return std::nullopt;
  return tcp::endpoint(address, port);
}

// Our own name for each way in which a connection can fail, so that histories from all machines look the same.
std::string name_of(const error_code& error) {
  if (error == beast::error::timeout) return "timeout";
  if (error == asio::error::connection_refused) return "refused";
  if (error == asio::error::connection_reset || error == asio::error::broken_pipe) return "reset";
  if (error == asio::error::connection_aborted) return "reset";
  if (error == asio::error::eof) return "closed";
  if (error == asio::error::host_unreachable || error == asio::error::network_unreachable) return "unreachable";
  return error.message();
}

}  // namespace

bool is_socket_address(const std::string& text) {
  return parse_socket_address(text).has_value();
}

std::chrono::nanoseconds last_connected_from(std::uint16_t port) {
  return std::chrono::nanoseconds(connection_times[port]);
}

struct Transport::State {
  State(const tcp::endpoint& to, const asio::any_io_executor& executor, std::shared_ptr<const TlsContext> tls)
      : endpoint(to), context(std::move(tls)), stream(executor) {}

  void close() {
    error_code ignored;
    stream.socket().close(ignored);
    session.reset();
  }

  HttpResult fail(Reach reach, std::string error) {
    error_code ignored;
    got_close_notify = session && session->error() == "closed";
    if (got_close_notify) context->note_close_notify();
    if (discard_on_failure) stream.socket().set_option(asio::socket_base::linger(true, 0), ignored);
    close();
    if (reach == Reach::not_connected && error == "timeout") error.insert(0, "connect-");
    return {.reach = reach, .transport_error = std::move(error)};
  }

  bool tls_has_ended() const { return session && !session->error().empty(); }

  // Reads once from the socket. With TLS, that may add nothing to the input.
  asio::awaitable<error_code> read() {
    const auto [error, size] =
        co_await stream.async_read_some(asio::mutable_buffer(block.data(), block.size()), as_result);
    if (session) {
      session->decrypt({block.data(), size}, input);
    } else {
      input.append(block.data(), size);
    }
    co_return error;
  }

  asio::awaitable<Failure> connect() {
    close();
    input.clear();
    const auto [not_connected] = co_await stream.async_connect(endpoint, as_result);
    error_code error = not_connected;
    if (!error)
      connection_times[stream.socket().local_endpoint(error).port()] =
          std::chrono::system_clock::now().time_since_epoch().count();
    if (!error) stream.socket().set_option(tcp::no_delay(true), error);
    if (!error) stream.socket().non_blocking(true, error);
    if (!error && context) session.emplace(*context, endpoint.address().to_string());
    while (!error && session) {
      const std::string flight = session->encrypt({});
      const Sent sent = co_await send_bytes(stream, flight);
      if (tls_has_ended()) co_return fail(Reach::not_connected, session->error());
      error = sent.error;
      if (error || !session || session->is_established()) break;
      error = co_await read();
    }
    if (error) co_return fail(Reach::not_connected, name_of(error));
    co_return std::nullopt;
  }

  std::string address;
  const tcp::endpoint endpoint;
  const std::shared_ptr<const TlsContext> context;
  beast::tcp_stream stream;
  std::optional<TlsSession> session;
  std::string input;
  std::chrono::steady_clock::time_point deadline;
  bool discard_on_failure = false;
  bool got_close_notify = false;  // before the last failure
  std::array<char, 16384> block;
};

Transport::Transport(const std::string& address, const asio::any_io_executor& executor,
                     std::shared_ptr<const TlsContext> tls) {
  const std::optional<tcp::endpoint> endpoint = parse_socket_address(address);
  if (!endpoint) {
    throw std::invalid_argument(
        fmt::format("endpoint '{}': expected an IP address and a port, such as 10.77.0.1:8100 or [::1]:8100", address));
  }
  state_ = std::make_unique<State>(*endpoint, executor, std::move(tls));
  state_->address = address;
}

Transport::~Transport() = default;

const std::string& Transport::address() const {
  return state_->address;
}

std::shared_ptr<const TlsContext> Transport::tls() const {
  return state_->context;
}

bool Transport::is_open() const {
  return state_->stream.socket().is_open();
}

bool Transport::is_reusable() {
  if (!is_open() || !state_->input.empty() || state_->tls_has_ended()) return false;
  char byte = 0;
  const ssize_t got = recv(state_->stream.socket().native_handle(), &byte, 1, MSG_PEEK | MSG_DONTWAIT);
  return got < 0 && (errno == EAGAIN || errno == EWOULDBLOCK);
}

asio::awaitable<Transport::Failure> Transport::send(std::string_view bytes, std::chrono::nanoseconds timeout,
                                                    bool discard_on_failure) {
  state_->discard_on_failure = discard_on_failure;
  Failure failure = co_await open(timeout);
  if (!failure) failure = co_await write(bytes);
  co_return failure;
}

asio::awaitable<Transport::Failure> Transport::open(std::chrono::nanoseconds timeout) {
  State& state = *state_;
  state.deadline = std::chrono::steady_clock::now() + timeout;
  state.stream.expires_at(state.deadline);
  if (is_reusable()) co_return std::nullopt;
  co_return co_await state.connect();
}

asio::awaitable<Transport::Failure> Transport::write(std::string_view bytes) {
  State& state = *state_;
  std::string encrypted;
  if (state.session) bytes = encrypted = state.session->encrypt(bytes);
  // The kernel nearly always takes the whole request, which saves a timer and a round through the event loop.
  error_code error;
  bytes.remove_prefix(state.stream.socket().write_some(asio::buffer(bytes), error));
  if (error && error != asio::error::would_block) co_return state.fail(Reach::unsent, name_of(error));
  if (!bytes.empty()) {
    const Sent rest = co_await send_bytes(state.stream, bytes);
    if (rest.error) co_return state.fail(Reach::sent, name_of(rest.error));
  }
  co_return std::nullopt;
}

asio::awaitable<Transport::Failure> Transport::receive() {
  State& state = *state_;
  const std::size_t before = state.input.size();
  while (state.input.size() == before) {
    if (state.tls_has_ended()) co_return state.fail(Reach::sent, state.session->error());
    const error_code error = co_await state.read();
    if (error) co_return state.fail(Reach::sent, name_of(error));
  }
  co_return std::nullopt;
}

// TCP ends the connections of a killed process as if it had closed them. An empty second connection shows the
// difference: a live server accepts and closes it, but the kernel refuses or resets it for a dead one.
//
// TLS marks an intended end with close_notify. Some servers never send it, and are treated like those without TLS.
asio::awaitable<bool> Transport::ended_abruptly() {
  const State& state = *state_;
  if (state.context && state.context->has_seen_close_notify()) co_return !state.got_close_notify;
  const auto probe = std::make_unique<State>(state.endpoint, state_->stream.get_executor(), nullptr);
  probe->stream.expires_at(std::min(state.deadline, std::chrono::steady_clock::now() + std::chrono::milliseconds(200)));
  const auto [not_connected] = co_await probe->stream.async_connect(state.endpoint, as_result);
  error_code error = not_connected;
  if (!error) probe->stream.socket().shutdown(tcp::socket::shutdown_send, error);
  while (!error) error = co_await probe->read();
  // A paused or busy server keeps the connection open. That is no evidence if the request's timeout cut the wait short.
  if (error == beast::error::timeout) co_return std::chrono::steady_clock::now() >= state.deadline;
  co_return error != asio::error::eof;
}

std::string& Transport::input() {
  return state_->input;
}

void Transport::limit_wait(std::chrono::nanoseconds wait) {
  state_->stream.expires_at(std::min(state_->deadline, std::chrono::steady_clock::now() + wait));
}

void Transport::close() {
  state_->close();
}

}  // namespace ordeal::harness
