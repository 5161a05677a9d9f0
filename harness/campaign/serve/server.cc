#include "harness/campaign/serve/server.h"

#include <fmt/format.h>

#include <array>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>
#include <stdexcept>

#include "harness/spec/schema/config_error.h"
#include "harness/transport/message_io.h"
#include "harness/transport/url.h"

namespace ordeal::harness {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using tcp = asio::ip::tcp;
using boost::beast::tcp_stream;
using Header = http::response<http::empty_body>;

constexpr auto as_result = asio::as_tuple(asio::use_awaitable);
constexpr std::chrono::seconds patience{30};   // how long a client may send nothing, or accept nothing
constexpr std::chrono::seconds lingering{10};  // how long a client may go on sending after the last answer
constexpr std::size_t piece = 256 * 1024;

// Did the client send something that is not HTTP? Otherwise the connection just ended.
bool is_nonsense(const boost::system::error_code& error) {
  const boost::system::error_code end = http::error::end_of_stream;
  return error.category() == end.category() && error != end && error != http::error::partial_message;
}

class Server {
 public:
  Server(Site& site, const ListenAddress& address, const std::string& token)
      : site_(site), acceptor_(io_), address_(address) {
    const tcp::endpoint endpoint(asio::ip::make_address(address.host), address.port);
    boost::system::error_code error;
    acceptor_.open(endpoint.protocol(), error);
    if (!error) acceptor_.set_option(asio::socket_base::reuse_address(true), error);
    if (!error) acceptor_.bind(endpoint, error);
    if (!error) acceptor_.listen(asio::socket_base::max_listen_connections, error);
    if (error) {
      throw ConfigError(fmt::format(
          "--listen {}: {}; specify an address of this machine and a free port (port 0 chooses a free port)",
          to_string(address), error.message()));
    }
    address_.port = acceptor_.local_endpoint().port();
    entrance_ = {.token = token, .cookie = fmt::format("ordeal-{}", address_.port)};
  }

  const ListenAddress& address() const { return address_; }

  [[noreturn]] void run() {
    asio::co_spawn(io_, accept(), asio::detached);
    read_on();  // so that the first page has less to wait for
    io_.run();
    throw std::runtime_error("the server stopped unexpectedly");
  }

 private:
  asio::awaitable<void> accept() {
    while (true) {
      auto [error, socket] = co_await acceptor_.async_accept(as_result);
      if (!error) {
        asio::co_spawn(io_, converse(tcp_stream(std::move(socket))), asio::detached);
        continue;
      }
      asio::steady_timer pause(io_, std::chrono::milliseconds(100));  // for example, too many files are open
      co_await pause.async_wait(as_result);
    }
  }

  // Reads what no page knows yet, in steps between which requests are answered.
  void read_on() {
    if (is_reading_) return;
    is_reading_ = true;
    asio::co_spawn(io_, read_all(), asio::detached);
  }

  asio::awaitable<void> read_all() {
    while (site_.has_unread()) {
      site_.read_on();
      co_await asio::post(io_, asio::use_awaitable);
    }
    is_reading_ = false;
  }

  asio::awaitable<void> converse(tcp_stream stream) {
    boost::beast::flat_buffer buffer;
    bool goes_on = true;
    while (goes_on) {
      http::request_parser<http::empty_body> parser;
      stream.expires_after(patience);
      const boost::system::error_code error = co_await read_header(stream, buffer, parser);
      if (is_nonsense(error)) {
        SiteResponse refused = refusal(400, "Bad request", "The HTTP request is malformed or too large.");
        co_await send(stream, parser.get(), refused, /*keep_alive=*/false);
      }
      if (error) break;
      const auto& request = parser.get();
      goes_on = request.keep_alive() && parser.is_done();
      SiteResponse answer = answer_to(request);
      if (site_.has_unread()) read_on();
      goes_on = co_await send(stream, request, answer, goes_on);
    }
    co_await linger(stream);
  }

  // Closing a socket with unread bytes resets the connection, and the client may lose the answer (RFC 9112, 9.6).
  static asio::awaitable<void> linger(tcp_stream& stream) {
    boost::system::error_code error;
    stream.socket().shutdown(tcp::socket::shutdown_send, error);
    stream.expires_after(lingering);
    std::array<char, 16 * 1024> unread{};
    while (!error) error = std::get<0>(co_await stream.async_read_some(asio::buffer(unread), as_result));
  }

  SiteResponse answer_to(const http::request<http::empty_body>& request) {
    if (request.method() != http::verb::get && request.method() != http::verb::head) {
      return refusal(405, "Method not allowed", "This server is read-only. Use GET or HEAD.");
    }
    std::optional<WebAddress> address = parse_address(std::string_view(request.target()));
    if (!address) return refusal(400, "Bad request", "The URL is malformed.");
    switch (admit(entrance_, request[http::field::host], request[http::field::cookie], address->asked("token"))) {
      case Admission::granted:
        break;
      case Admission::granted_by_address: {
        address->query.erase("token");
        return {.status = 303, .location = to_string(*address), .sets_cookie = true};
      }
      case Admission::needs_token:
        return refusal(403, "Token required",
                       "Open the URL that `ordeal serve` printed at startup. It includes the token.");
      case Admission::foreign_host:
        return refusal(403, "Host name not allowed",
                       fmt::format("Without a token, this server accepts only requests for localhost. Open "
                                   "http://localhost:{}/, or restart the server with --token.",
                                   address_.port));
    }
    try {
      return site_.answer(*address);
    } catch (const std::exception& failure) {
      return refusal(500, "Internal server error", failure.what());
    }
  }

  // Returns whether the connection can serve further requests.
  asio::awaitable<bool> send(tcp_stream& stream, const http::request<http::empty_body>& request, SiteResponse& answer,
                             bool keep_alive) {
    Header header(static_cast<http::status>(answer.status), request.version());
    header.set(http::field::content_type, answer.type);
    header.set("Content-Security-Policy", answer.policy);
    header.set("X-Content-Type-Options", "nosniff");
    header.set("Referrer-Policy", "same-origin");
    header.set("Cross-Origin-Resource-Policy", "same-origin");
    header.set(http::field::cache_control, "no-cache, private");
    if (answer.status == 405) header.set(http::field::allow, "GET, HEAD");
    if (!answer.location.empty()) header.set(http::field::location, answer.location);
    if (answer.sets_cookie) {
      // Lax: browsers treat links in reports, which are isolated (served_file.h), as links from another site.
      header.set(http::field::set_cookie,
                 fmt::format("{}={}; Path=/; HttpOnly; SameSite=Lax", entrance_.cookie, entrance_.token));
    }
    if (!answer.saved_as.empty()) {
      header.set(http::field::content_disposition,
                 fmt::format("attachment; filename*=UTF-8''{}", percent_encoded(answer.saved_as)));
    }
    const bool is_archive = std::holds_alternative<std::unique_ptr<Archive>>(answer.body);
    const bool chunked = is_archive && request.version() == 11;
    header.keep_alive(keep_alive && (!is_archive || chunked));
    if (chunked) header.chunked(true);
    if (const auto* text = std::get_if<std::string>(&answer.body)) header.content_length(text->size());
    if (const auto* file = std::get_if<StoreFile>(&answer.body)) header.content_length(file->size);
    if (!co_await send_piece(stream, text_of<false>(header))) co_return false;
    const bool sent = request.method() == http::verb::head || co_await send_body(stream, answer, chunked);
    co_return sent&& header.keep_alive();
  }

  asio::awaitable<bool> send_body(tcp_stream& stream, SiteResponse& answer, bool chunked) {
    if (const auto* text = std::get_if<std::string>(&answer.body)) co_return co_await send_piece(stream, *text);
    if (const auto* file = std::get_if<StoreFile>(&answer.body)) co_return co_await send_file(stream, *file);
    Archive& archive = *std::get<std::unique_ptr<Archive>>(answer.body);
    for (std::string bytes = archive.next(); !bytes.empty(); bytes = archive.next()) {
      if (chunked) bytes = fmt::format("{:x}\r\n", bytes.size()) + bytes + "\r\n";
      if (!co_await send_piece(stream, bytes)) co_return false;
    }
    co_return !chunked || co_await send_piece(stream, "0\r\n\r\n");
  }

  // Sends no more than the header promised, since a log may grow meanwhile.
  asio::awaitable<bool> send_file(tcp_stream& stream, const StoreFile& file) {
    std::string bytes;
    for (std::uint64_t left = file.size; left > 0; left -= bytes.size()) {
      bytes.resize(std::min<std::uint64_t>(piece, left));
      const ssize_t got = ::read(file.descriptor.get(), bytes.data(), bytes.size());
      if (got <= 0) co_return false;  // closes the connection, by which the client notices that bytes are missing
      bytes.resize(static_cast<std::size_t>(got));
      if (!co_await send_piece(stream, bytes)) co_return false;
    }
    co_return true;
  }

  asio::awaitable<bool> send_piece(tcp_stream& stream, std::string_view bytes) {
    stream.expires_after(patience);
    const Sent sent = co_await send_bytes(stream, bytes);
    co_return !sent.error;
  }

  Site& site_;
  asio::io_context io_{1};
  tcp::acceptor acceptor_;
  ListenAddress address_;
  Entrance entrance_;
  bool is_reading_ = false;  // read_all() goes on
};

}  // namespace

void serve(Site& site, const ListenAddress& address, const std::string& token,
           const std::function<void(const ListenAddress& address)>& ready) {
  Server server(site, address, token);
  ready(server.address());
  server.run();
}

}  // namespace ordeal::harness
