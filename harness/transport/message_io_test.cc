#include "harness/transport/message_io.h"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/beast/http/parser.hpp>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::harness {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using boost::beast::tcp_stream;
using boost::system::error_code;
using Response = http::response<http::string_body>;

// Two ends of a connection: what is given to `write` arrives at the stream.
class Connection {
 public:
  Connection() {
    std::array<int, 2> ends{};
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()), 0);
    stream.socket().assign(asio::ip::tcp::v4(), ends[0]);
    other = ends[1];
  }
  ~Connection() { finish(); }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  void write(std::string_view bytes) const {
    EXPECT_EQ(::send(other, bytes.data(), bytes.size(), 0), static_cast<ssize_t>(bytes.size()));
  }
  std::string read() const {
    std::string bytes(1 << 16, '\0');
    const ssize_t got = ::recv(other, bytes.data(), bytes.size(), 0);
    bytes.resize(got > 0 ? static_cast<std::size_t>(got) : 0);
    return bytes;
  }
  void finish() {
    if (other >= 0) ::close(std::exchange(other, -1));
  }

  template <class Result>
  Result run(asio::awaitable<Result> work) {
    std::optional<Result> result;
    asio::co_spawn(io, [&]() -> asio::awaitable<void> { result = co_await std::move(work); }, asio::detached);
    io.restart();
    while (!result && io.run_one() > 0) {
      if (more && !result) std::exchange(more, {})();
    }
    return result.value();
  }

  asio::io_context io{1};
  tcp_stream stream{io};
  boost::beast::flat_buffer buffer;
  std::function<void()> more;  // called once while something waits
  int other = -1;
};

constexpr std::string_view put_request = "PUT /x HTTP/1.1\r\nContent-Length: 5\r\n\r\nhello";

TEST(MessageIo, ReadsAMessageWholeWhereverItIsCutInTwo) {
  for (std::size_t cut = 0; cut <= put_request.size(); ++cut) {
    Connection connection;
    http::request_parser<http::string_body> parser;
    connection.write(put_request.substr(0, cut));
    connection.more = [&] { connection.write(put_request.substr(cut)); };
    if (cut == put_request.size()) connection.more = {};
    EXPECT_EQ(connection.run(read_message(connection.stream, connection.buffer, parser)), error_code()) << cut;
    EXPECT_EQ(parser.get().body(), "hello") << cut;
  }
}

TEST(MessageIo, ReadsWhatFollowsAHeaderOnlyWhenAsked) {
  Connection connection;
  http::request_parser<http::string_body> parser;
  connection.write(put_request);
  EXPECT_EQ(connection.run(read_header(connection.stream, connection.buffer, parser)), error_code());
  EXPECT_EQ(parser.get().target(), "/x");
  EXPECT_EQ(parser.get().body(), "");
  EXPECT_EQ(connection.run(read_message(connection.stream, connection.buffer, parser)), error_code());
  EXPECT_EQ(parser.get().body(), "hello");
}

TEST(MessageIo, SaysHowAConnectionEndedTooEarly) {
  const std::vector<std::pair<std::string_view, error_code>> cases = {
      {"", http::error::end_of_stream},
      {"PUT /x HTTP/1.1\r\nContent-", http::error::partial_message},
      {put_request.substr(0, put_request.size() - 1), http::error::partial_message},
      {"SSH-2.0\r\n\r\n", http::error::bad_method}};
  for (const auto& [bytes, expected] : cases) {
    Connection connection;
    http::request_parser<http::string_body> parser;
    if (!bytes.empty()) connection.write(bytes);
    connection.finish();
    EXPECT_EQ(connection.run(read_message(connection.stream, connection.buffer, parser)), expected) << bytes;
  }
}

TEST(MessageIo, SendsTheFirstLineTheFieldsAndTheBody) {
  Connection connection;
  http::request<http::string_body> request(http::verb::put, "/kv/x", 11);
  request.set("X-Trace", "a: b");
  request.body() = "41";
  request.prepare_payload();
  const std::string text = "PUT /kv/x HTTP/1.1\r\nX-Trace: a: b\r\nContent-Length: 2\r\n\r\n41";
  const Sent sent = connection.run(send_bytes(connection.stream, text_of(request.base()) + request.body()));
  EXPECT_EQ(sent.error, error_code());
  EXPECT_EQ(sent.bytes, text.size());
  EXPECT_EQ(connection.read(), text);

  Response response(http::status::not_found, 10);
  EXPECT_EQ(text_of<false>(response), "HTTP/1.0 404 Not Found\r\n\r\n");
}

}  // namespace
}  // namespace ordeal::harness
