// Sends bytes and receives HTTP requests on a TCP connection. These functions do what Beast's http::async_read and
// http::async_write do. But those are templates, which a compiler needs ten seconds for in each source that calls them,
// while these are compiled once.
//
// The stream's own deadline (expires_after) ends them with beast::error::timeout. Must be called by the thread that
// runs the stream's io_context. All arguments must live until the return.

#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/system/error_code.hpp>
#include <cstddef>
#include <string>
#include <string_view>

namespace ordeal::harness {

struct Sent {
  boost::system::error_code error;
  std::size_t bytes = 0;  // how many the kernel has taken, also after an error
};

boost::asio::awaitable<Sent> send_bytes(boost::beast::tcp_stream& stream, std::string_view bytes);

// The first line and the fields, with the empty line that ends them.
template <bool is_request>
std::string text_of(const boost::beast::http::header<is_request>& header);

// Reads until the parser has the whole header, and nothing beyond it.
boost::asio::awaitable<boost::system::error_code> read_header(boost::beast::tcp_stream& stream,
                                                              boost::beast::flat_buffer& buffer,
                                                              boost::beast::http::basic_parser<true>& parser);

// Reads until the parser has the whole message.
boost::asio::awaitable<boost::system::error_code> read_message(boost::beast::tcp_stream& stream,
                                                               boost::beast::flat_buffer& buffer,
                                                               boost::beast::http::basic_parser<true>& parser);

}  // namespace ordeal::harness
