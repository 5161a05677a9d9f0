#include "harness/clients/http_connection.h"

#include <fmt/format.h>
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <cassert>
#include <optional>
#include <stdexcept>

#include "harness/config/units.h"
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

tcp::endpoint parse_address(const std::string& text) {
  std::size_t colon = text.rfind(':');
  std::string host = text.substr(0, colon == std::string::npos ? 0 : colon);
  if (host.size() > 2 && host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  error_code not_an_address;
  asio::ip::address address = asio::ip::make_address(host, not_an_address);
  const std::uint16_t port = parse_decimal<std::uint16_t>(text.substr(colon + 1)).value_or(0);
  if (not_an_address || port == 0) {
    throw std::invalid_argument(
        fmt::format("endpoint '{}': expected an IP address and a port, such as 10.77.0.1:8100 or [::1]:8100", text));
  }
  return {address, port};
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

http::verb verb_of(HttpMethod method) {
  switch (method) {
    case HttpMethod::get:
      return http::verb::get;
    case HttpMethod::put:
      return http::verb::put;
    case HttpMethod::post:
      return http::verb::post;
    case HttpMethod::delete_:
      return http::verb::delete_;
  }
  assert(false);
  return http::verb::unknown;
}

}  // namespace

struct HttpConnection::State {
  State(const tcp::endpoint& to, std::string at, asio::io_context& io) : endpoint(to), host(std::move(at)), stream(io) {
    request.version(11);
  }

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

  void prepare(const HttpRequest& asked) {
    request.clear();  // clears only the headers
    request.method(verb_of(asked.method));
    request.target(asked.target);
    request.body().assign(asked.body);
    request.set(http::field::host, host);
    if (!asked.body.empty()) request.set(http::field::content_type, "application/json");
    for (const auto& [name, value] : asked.headers) request.set(name, value);
    request.prepare_payload();
  }

  asio::awaitable<error_code> connect() {
    close();
    auto [error] = co_await stream.async_connect(endpoint, as_result);
    if (!error) {
      error_code ignored;
      stream.socket().set_option(tcp::no_delay(true), ignored);
    }
    co_return error;
  }

  tcp::endpoint endpoint;
  std::string host;
  beast::tcp_stream stream;
  beast::flat_buffer buffer;
  http::request<http::string_body> request;
  std::optional<http::response_parser<http::string_body>> parser;
};

HttpConnection::HttpConnection(const std::string& address, asio::io_context& io)
    : state_(std::make_unique<State>(parse_address(address), address, io)) {}

HttpConnection::~HttpConnection() = default;

// Connects if necessary, and sends the request. The returned answer says only how far this got.
asio::awaitable<HttpAnswer> HttpConnection::send(const HttpRequest& request, std::chrono::nanoseconds timeout) {
  State& state = *state_;
  HttpAnswer answer;
  state.stream.expires_after(timeout);  // one deadline for all steps that follow
  if (!state.is_usable()) {
    error_code not_connected = co_await state.connect();
    if (not_connected) {
      state.close();
      answer.transport_error = not_connected == beast::error::timeout ? "connect-timeout" : name_of(not_connected);
      co_return answer;
    }
  }
  state.prepare(request);
  const auto [not_written, written] = co_await send_message(state.stream, state.request);
  answer.reach = Reach::sent;
  if (not_written) {
    state.close();
    // Only an error before the first byte proves that nothing was sent; a timeout does not, as it comes from a timer.
    bool nothing_left = written == 0 && not_written != beast::error::timeout;
    if (nothing_left) answer.reach = Reach::unsent;
    answer.transport_error = name_of(not_written);
  }
  state.parser.emplace();
  state.parser->body_limit(body_limit);
  co_return answer;
}

asio::awaitable<HttpAnswer> HttpConnection::exchange(const HttpRequest& request, std::chrono::nanoseconds timeout) {
  State& state = *state_;
  HttpAnswer answer = co_await send(request, timeout);
  if (!answer.transport_error.empty()) co_return answer;
  const error_code not_read = co_await read_message(state.stream, state.buffer, *state.parser);
  if (not_read) {
    state.close();
    answer.transport_error = name_of(not_read);
    co_return answer;
  }
  answer.reach = Reach::answered;
  answer.status = static_cast<int>(state.parser->get().result_int());
  answer.location = std::string(state.parser->get()[http::field::location]);
  answer.body = std::move(state.parser->get().body());
  if (!state.parser->keep_alive()) state.close();
  co_return answer;
}

asio::awaitable<HttpAnswer> HttpConnection::listen(const HttpRequest& request, std::chrono::nanoseconds timeout,
                                                   std::chrono::nanoseconds listening, const IsEnough& is_enough) {
  State& state = *state_;
  const auto give_up = std::chrono::steady_clock::now() + timeout;
  HttpAnswer answer = co_await send(request, timeout);
  if (!answer.transport_error.empty()) co_return answer;
  state.parser->body_limit(boost::none);
  const error_code no_header = co_await read_header(state.stream, state.buffer, *state.parser);
  if (no_header) {
    state.close();
    answer.transport_error = name_of(no_header);
    co_return answer;
  }
  answer.reach = Reach::answered;
  answer.status = static_cast<int>(state.parser->get().result_int());
  state.stream.expires_at(std::min(give_up, std::chrono::steady_clock::now() + listening));
  std::string& body = state.parser->get().body();
  while (!state.parser->is_done() && !is_enough(body)) {
    if (co_await read_some(state.stream, state.buffer, *state.parser)) break;
  }
  answer.body = std::move(body);
  state.close();
  co_return answer;
}

}  // namespace ordeal::harness
