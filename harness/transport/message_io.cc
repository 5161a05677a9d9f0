#include "harness/transport/message_io.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/http/error.hpp>

namespace ordeal::harness {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using boost::beast::flat_buffer;
using boost::beast::tcp_stream;
using boost::system::error_code;

constexpr auto no_throw = asio::as_tuple(asio::use_awaitable);
constexpr std::size_t most_at_once = 64 * 1024;  // bytes that one read may take

std::string_view view(const boost::beast::string_view& text) {
  return {text.data(), text.size()};
}

std::string first_line(const http::header<true>& request) {
  return fmt::format("{} {} HTTP/{}.{}\r\n", view(request.method_string()), view(request.target()),
                     request.version() / 10, request.version() % 10);
}

std::string first_line(const http::header<false>& response) {
  return fmt::format("HTTP/{}.{} {} {}\r\n", response.version() / 10, response.version() % 10, response.result_int(),
                     view(response.reason()));
}

// Reads until the parser has advanced, which may need less than what is in the buffer.
asio::awaitable<error_code> read_some(tcp_stream& stream, flat_buffer& buffer, http::basic_parser<true>& parser) {
  while (true) {
    if (buffer.size() > 0) {
      error_code error;
      buffer.consume(parser.put(buffer.cdata(), error));
      if (error != http::error::need_more) co_return error;
    }
    const std::size_t room = std::min(most_at_once, buffer.max_size() - buffer.size());
    const auto [error, read] = co_await stream.async_read_some(buffer.prepare(room), no_throw);
    buffer.commit(read);
    if (error == asio::error::eof) {
      if (!parser.got_some()) co_return http::error::end_of_stream;
      error_code unfinished;
      parser.put_eof(unfinished);
      co_return unfinished;
    }
    if (error) co_return error;
  }
}

}  // namespace

template <bool is_request>
std::string text_of(const http::header<is_request>& header) {
  std::string text = first_line(header);
  for (const auto& field : header) {
    text.append(view(field.name_string())).append(": ").append(view(field.value())).append("\r\n");
  }
  return text.append("\r\n");
}

asio::awaitable<Sent> send_bytes(tcp_stream& stream, std::string_view bytes) {
  const auto [error, sent] = co_await asio::async_write(stream, asio::buffer(bytes.data(), bytes.size()), no_throw);
  co_return Sent{error, sent};
}

asio::awaitable<error_code> read_header(tcp_stream& stream, flat_buffer& buffer, http::basic_parser<true>& parser) {
  parser.eager(false);
  error_code error;
  while (!error && !parser.is_header_done()) error = co_await read_some(stream, buffer, parser);
  co_return error;
}

asio::awaitable<error_code> read_message(tcp_stream& stream, flat_buffer& buffer, http::basic_parser<true>& parser) {
  parser.eager(true);
  error_code error;
  while (!error && !parser.is_done()) error = co_await read_some(stream, buffer, parser);
  co_return error;
}

template std::string text_of(const http::header<true>&);
template std::string text_of(const http::header<false>&);

}  // namespace ordeal::harness
