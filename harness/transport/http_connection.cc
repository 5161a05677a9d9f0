#include "harness/transport/http_connection.h"

#include <algorithm>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/json/parse.hpp>
#include <limits>
#include <optional>
#include <utility>

#include "harness/transport/content_encoding.h"
#include "harness/transport/message_io.h"
#include "harness/transport/pipelines.h"

namespace ordeal::harness {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using ResponseParser = http::response_parser<http::string_body>;

constexpr std::size_t raw_response_limit = 1 << 20;      // such a response has no end of its own
constexpr std::uint32_t response_header_limit = 65'000;  // Beast throws at a field of 64 KiB

// Receives until the parser has advanced, which may need less than the input that has already arrived.
asio::awaitable<Transport::Failure> advance_parser(Transport& transport, ResponseParser& parser) {
  std::string& input = transport.input();
  boost::system::error_code error = http::error::need_more;
  while (true) {
    if (!input.empty()) input.erase(0, parser.put(asio::const_buffer(input.data(), input.size()), error));
    if (error != http::error::need_more) break;
    Transport::Failure failure = co_await transport.receive();
    if (!failure) continue;
    if (failure->transport_error == "closed" && parser.got_some()) parser.put_eof(error);  // this may end the body
    if (error) co_return failure;
    break;
  }
  if (!error) co_return std::nullopt;
  transport.close();
  co_return HttpResult{.reach = Reach::sent, .transport_error = "bad-answer"};
}

HttpResult take_response(ResponseParser& parser) {
  auto& response = parser.get();
  return {.reach = Reach::answered,
          .status = static_cast<int>(response.result_int()),
          .body = std::move(response.body()),
          .location = std::string(response[http::field::location])};
}

// Skips interim responses, such as 103 Early Hints. A parser handles only one message, so each gets a new one.
asio::awaitable<Transport::Failure> read_final_header(Transport& transport, std::optional<ResponseParser>& slot,
                                                      std::uint64_t body_limit) {
  while (true) {
    ResponseParser& parser = slot.emplace();
    parser.header_limit(response_header_limit);
    parser.body_limit(body_limit);
    Transport::Failure failure;
    while (!failure && !parser.is_header_done()) failure = co_await advance_parser(transport, parser);
    if (failure || parser.get().result_int() / 100 != 1) co_return failure;
  }
}

// Unlike a number or a word, such a body cannot be the beginning of a longer one.
bool is_json_document(const std::string& body) {
  boost::system::error_code malformed;
  return boost::json::parse(body, malformed).is_structured();
}

asio::awaitable<HttpResult> read_http_response(Transport& transport) {
  std::optional<ResponseParser> slot;
  Transport::Failure failure = co_await read_final_header(transport, slot, response_limit);
  ResponseParser& parser = slot.value();
  parser.eager(true);
  while (!failure && !parser.is_done()) failure = co_await advance_parser(transport, parser);
  if (failure) co_return failure.value();
  if (!parser.keep_alive()) transport.close();
  HttpResult response = take_response(parser);
  if (parser.need_eof() && !is_json_document(response.body)) {
    const bool is_truncated = co_await transport.ended_abruptly();
    if (is_truncated) co_return HttpResult{.reach = Reach::sent, .transport_error = "closed"};
  }
  std::optional<std::string> body =
      decoded_body(std::move(response.body), std::string(parser.get()[http::field::content_encoding]));
  if (!body) co_return HttpResult{.reach = Reach::sent, .transport_error = "bad-content-encoding"};
  response.body = std::move(*body);
  co_return response;
}

}  // namespace

HttpConnection::HttpConnection(const std::string& address, const asio::any_io_executor& executor,
                               ConnectionOptions options)
    : transport_(address, executor, std::move(options.tls)),
      headers_(std::move(options.headers)),
      pipelines_(std::move(options.pipelines)) {}

std::string HttpConnection::serialize(const HttpRequest& request) const {
  http::request<http::empty_body> header(http::string_to_verb(request.method), request.target, 11);
  header.set(http::field::host, transport_.address());
  header.set(http::field::accept_encoding, "identity");  // without the header, any compression is acceptable
  if (request.one_shot) header.keep_alive(false);
  if (!request.body.empty()) header.set(http::field::content_type, "application/json");
  const auto set_all = [&](HttpHeaders fields) {
    for (auto& [name, value] : fields) {
      std::erase_if(value, [](char c) { return c == '\r' || c == '\n'; });  // a captured value must not add a header
      header.set(name, value);
    }
  };
  if (headers_) set_all(headers_());
  set_all(request.headers);
  header.prepare_payload();
  if (!request.body.empty()) header.content_length(request.body.size());
  return text_of<true>(header) + request.body;
}

asio::awaitable<HttpResult> HttpConnection::exchange(const HttpRequest& request, std::chrono::nanoseconds timeout) {
  std::string bytes = serialize(request);
  if (pipelines_ && !request.one_shot) {
    co_return co_await pipelines_->exchange(transport_, std::move(bytes), timeout, &read_http_response);
  }
  Transport::Failure failure = co_await transport_.send(bytes, timeout, request.one_shot);
  if (failure) co_return failure.value();
  HttpResult response = co_await read_http_response(transport_);
  if (request.one_shot) transport_.close();
  co_return response;
}

asio::awaitable<HttpResult> HttpConnection::listen(const HttpRequest& request, std::chrono::nanoseconds timeout,
                                                   std::chrono::nanoseconds listening, const IsEnough& is_enough) {
  const std::string bytes = serialize(request);
  Transport::Failure failure = co_await transport_.send(bytes, timeout, request.one_shot);
  std::optional<ResponseParser> slot;
  if (!failure) failure = co_await read_final_header(transport_, slot, std::numeric_limits<std::uint64_t>::max());
  if (failure) co_return failure.value();
  ResponseParser& parser = slot.value();
  transport_.limit_wait(listening);
  while (!failure && !parser.is_done() && !is_enough(parser.get().body())) {
    failure = co_await advance_parser(transport_, parser);
  }
  transport_.close();
  co_return take_response(parser);
}

asio::awaitable<HttpResult> HttpConnection::exchange_raw(const std::string& bytes, std::chrono::nanoseconds timeout) {
  Transport::Failure failure = co_await transport_.send(bytes, timeout);
  if (failure) co_return failure.value();
  std::string& input = transport_.input();
  while (!failure && !bytes.empty() && input.size() < raw_response_limit) {
    failure = co_await transport_.receive();
    transport_.limit_wait(std::chrono::milliseconds(100));
  }
  if (failure && input.empty()) co_return failure.value();
  transport_.close();
  co_return HttpResult{.reach = Reach::answered, .status = 200, .body = std::exchange(input, {})};
}

}  // namespace ordeal::harness
