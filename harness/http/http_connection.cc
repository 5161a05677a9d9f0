#include "harness/http/http_connection.h"

#include <fmt/format.h>
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <charconv>
#include <optional>
#include <stdexcept>

#include "harness/http/message_io.h"

namespace ordeal::harness {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;
using boost::system::error_code;
using tcp = asio::ip::tcp;

constexpr auto as_result = asio::as_tuple(asio::use_awaitable);
constexpr std::uint64_t body_limit = 1 << 20;  // no valid answer about a single key is longer

std::optional<tcp::endpoint> parse_address(const std::string& text) {
  std::size_t colon = text.rfind(':');
  std::string host = text.substr(0, colon == std::string::npos ? 0 : colon);
  if (host.size() > 2 && host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  error_code not_an_address;
  asio::ip::address address = asio::ip::make_address(host, not_an_address);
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
  if (error == asio::error::eof || error == http::error::end_of_stream || error == http::error::partial_message) {
    return "closed";
  }
  if (error == asio::error::host_unreachable || error == asio::error::network_unreachable) return "unreachable";
  if (error.category() == make_error_code(http::error::bad_version).category()) return "bad-answer";
  return error.message();
}

}  // namespace

bool is_socket_address(const std::string& text) {
  return parse_address(text).has_value();
}

struct HttpConnection::State {
  State(const tcp::endpoint& to, std::string at, const asio::any_io_executor& executor)
      : endpoint(to), host(std::move(at)), stream(executor) {}

  // Whether the kept connection can be used for another request. An idle one must have nothing to read. An end of file
  // means that the server has closed it; unexpected bytes mean that answers no longer match requests.
  bool is_usable() {
    if (!stream.socket().is_open() || buffer.size() > 0) return false;
    char byte = 0;
    ssize_t got = recv(stream.socket().native_handle(), &byte, 1, MSG_PEEK | MSG_DONTWAIT);
    return got < 0 && (errno == EAGAIN || errno == EWOULDBLOCK);
  }

  void close() {
    error_code ignored;
    stream.socket().close(ignored);
    buffer.clear();
  }

  HttpAnswer fail(Reach reach, const error_code& error) {
    close();
    const bool connect_timeout = reach == Reach::not_connected && error == beast::error::timeout;
    return {.reach = reach, .transport_error = connect_timeout ? "connect-timeout" : name_of(error)};
  }

  void discard_on_close(bool discard) {
    error_code ignored;
    stream.socket().set_option(asio::socket_base::linger(discard, 0), ignored);
  }

  std::string serialize(const HttpRequest& request) const {
    http::request<http::empty_body> header(http::string_to_verb(request.method), request.target, 11);
    header.set(http::field::host, host);
    if (request.one_shot) header.keep_alive(false);
    if (!request.body.empty()) header.set(http::field::content_type, "application/json");
    for (const auto& [name, value] : request.headers) header.set(name, value);
    header.prepare_payload();
    if (!request.body.empty()) header.content_length(request.body.size());
    return text_of<true>(header) + request.body;
  }

  // Connects if necessary, and sends the bytes. Returns the failure, if any. The timeout also covers later reads.
  asio::awaitable<std::optional<HttpAnswer>> send(std::string_view bytes, std::chrono::nanoseconds timeout,
                                                  bool one_shot) {
    stream.expires_after(timeout);
    error_code error;
    if (!is_usable()) {
      close();
      const auto [not_connected] = co_await stream.async_connect(endpoint, as_result);
      if (not_connected) co_return fail(Reach::not_connected, not_connected);
      stream.socket().set_option(tcp::no_delay(true), error);
      stream.socket().non_blocking(true);
    }
    if (one_shot) discard_on_close(true);
    // The kernel nearly always takes the whole request, which saves a timer and a round through the event loop.
    bytes.remove_prefix(stream.socket().write_some(asio::buffer(bytes), error));
    if (error && error != asio::error::would_block) co_return fail(Reach::unsent, error);
    if (!bytes.empty()) {
      const Sent rest = co_await send_bytes(stream, bytes);
      if (rest.error) co_return fail(Reach::sent, rest.error);
    }
    co_return std::nullopt;
  }

  static HttpAnswer take(http::response<http::string_body>& response) {
    return {.reach = Reach::answered,
            .status = static_cast<int>(response.result_int()),
            .body = std::move(response.body()),
            .location = std::string(response[http::field::location])};
  }

  tcp::endpoint endpoint;
  std::string host;
  beast::tcp_stream stream;
  beast::flat_buffer buffer;
};

HttpConnection::HttpConnection(const std::string& address, const asio::any_io_executor& executor) {
  const std::optional<tcp::endpoint> endpoint = parse_address(address);
  if (!endpoint) {
    throw std::invalid_argument(
        fmt::format("endpoint '{}': expected an IP address and a port, such as 10.77.0.1:8100 or [::1]:8100", address));
  }
  state_ = std::make_unique<State>(*endpoint, address, executor);
}

HttpConnection::~HttpConnection() = default;

asio::awaitable<HttpAnswer> HttpConnection::exchange(const HttpRequest& request, std::chrono::nanoseconds timeout) {
  State& state = *state_;
  const std::string bytes = state.serialize(request);
  const std::optional<HttpAnswer> failure = co_await state.send(bytes, timeout, request.one_shot);
  if (failure) co_return failure.value();
  http::response_parser<http::string_body> parser;
  parser.body_limit(body_limit);
  const error_code error = co_await read_message(state.stream, state.buffer, parser);
  if (error) co_return state.fail(Reach::sent, error);
  if (request.one_shot) state.discard_on_close(false);
  if (request.one_shot || !parser.keep_alive()) state.close();
  co_return State::take(parser.get());
}

asio::awaitable<HttpAnswer> HttpConnection::listen(const HttpRequest& request, std::chrono::nanoseconds timeout,
                                                   std::chrono::nanoseconds listening, const IsEnough& is_enough) {
  State& state = *state_;
  const auto give_up = std::chrono::steady_clock::now() + timeout;
  const std::string bytes = state.serialize(request);
  const std::optional<HttpAnswer> failure = co_await state.send(bytes, timeout, request.one_shot);
  if (failure) co_return failure.value();
  http::response_parser<http::string_body> parser;
  parser.body_limit(boost::none);
  error_code error = co_await read_header(state.stream, state.buffer, parser);
  if (error) co_return state.fail(Reach::sent, error);
  state.stream.expires_at(std::min(give_up, std::chrono::steady_clock::now() + listening));
  while (!error && !parser.is_done() && !is_enough(parser.get().body())) {
    error = co_await read_some(state.stream, state.buffer, parser);
  }
  state.close();
  co_return State::take(parser.get());
}

asio::awaitable<HttpAnswer> HttpConnection::exchange_raw(const std::string& bytes, std::chrono::nanoseconds timeout) {
  State& state = *state_;
  const auto give_up = std::chrono::steady_clock::now() + timeout;
  const std::optional<HttpAnswer> failure = co_await state.send(bytes, timeout, /*one_shot=*/false);
  if (failure) co_return failure.value();
  HttpAnswer answer{.reach = Reach::answered, .status = 200};
  while (!bytes.empty() && answer.body.size() < body_limit) {
    const asio::mutable_buffer block = state.buffer.prepare(4096);
    const auto [error, size] = co_await state.stream.async_read_some(block, as_result);
    answer.body.append(static_cast<const char*>(block.data()), size);
    if (error && answer.body.empty()) co_return state.fail(Reach::sent, error);
    if (error) break;
    state.stream.expires_at(std::min(give_up, std::chrono::steady_clock::now() + std::chrono::milliseconds(100)));
  }
  state.close();
  co_return answer;
}

}  // namespace ordeal::harness
