// RESP and lines: protocols in which only the order on a byte stream relates a response to its request.

#include <re2/re2.h>

#include <functional>
#include <optional>
#include <utility>

#include "harness/cluster/protocols/connection.h"
#include "harness/cluster/protocols/resp.h"
#include "harness/text/json_field.h"
#include "harness/transport/pipelines.h"
#include "harness/transport/transport.h"

namespace ordeal::harness {
namespace {

// Removes the first response from the input. nullopt: it is incomplete.
using TakeResponse = std::function<std::optional<HttpResult>(std::string& input)>;

// The end of the stream does not end a response: a server that is killed could turn "VALUE 123" into "VALUE 12".
boost::asio::awaitable<HttpResult> read_stream_response(Transport& transport, TakeResponse take) {
  std::optional<HttpResult> result = take(transport.input());
  while (!result && transport.input().size() <= response_limit) {
    result = co_await transport.receive();
    if (result) {
      result->body = transport.input();  // shows the user a response whose end was not recognized
    } else {
      result = take(transport.input());
    }
  }
  if (!result) result = HttpResult{.reach = Reach::sent, .transport_error = "bad-answer"};
  co_return std::move(result).value();
}

std::optional<HttpResult> take_lines(std::string& input, const re2::RE2& until) {
  re2::StringPiece rest(input);
  if (!re2::RE2::FindAndConsume(&rest, until)) return std::nullopt;
  const std::size_t length = input.size() - rest.size();
  HttpResult response{.reach = Reach::answered, .body = without_final_newlines(input.substr(0, length))};
  input.erase(0, length);
  return response;
}

class StreamConnection : public ProtocolConnection {
 public:
  StreamConnection(const std::string& address, const boost::asio::any_io_executor& executor,
                   std::shared_ptr<const TlsContext> tls, std::shared_ptr<Pipelines> pipelines,
                   const TakeResponse& take)
      : transport_(address, executor, std::move(tls)),
        pipelines_(std::move(pipelines)),
        read_([take](Transport& transport) { return read_stream_response(transport, take); }) {}

  boost::asio::awaitable<HttpResult> exchange(const ProtocolRequest& request, std::chrono::nanoseconds timeout) final {
    std::string bytes = encode(request);
    if (pipelines_ && !request.message.one_shot) {
      co_return co_await pipelines_->exchange(transport_, std::move(bytes), timeout, read_);
    }
    std::optional<HttpResult> result = co_await transport_.send(bytes, timeout, request.message.one_shot);
    if (!result) result = co_await read_(transport_);
    if (result->reach != Reach::answered || request.message.one_shot) close();
    co_return std::move(result).value();
  }

 protected:
  void close() { transport_.close(); }

 private:
  virtual std::string encode(const ProtocolRequest& request) const = 0;

  Transport transport_;
  const std::shared_ptr<Pipelines> pipelines_;
  const Pipelines::ReadResponse read_;
};

class RespConnection final : public StreamConnection {
 public:
  using StreamConnection::StreamConnection;

 private:
  std::string encode(const ProtocolRequest& request) const override { return encode_resp(request.arguments); }
};

class LineConnection final : public StreamConnection {
 public:
  using StreamConnection::StreamConnection;

  void resynchronize() override { close(); }

 private:
  std::string encode(const ProtocolRequest& request) const override {
    const std::string& line = request.message.body;
    return line.ends_with('\n') ? line : line + '\n';
  }
};

}  // namespace

std::unique_ptr<ProtocolConnection> resp_connection(const std::string& address,
                                                    const boost::asio::any_io_executor& executor,
                                                    std::shared_ptr<const TlsContext> tls,
                                                    std::shared_ptr<Pipelines> pipelines) {
  return std::make_unique<RespConnection>(address, executor, std::move(tls), std::move(pipelines), &take_resp_reply);
}

std::unique_ptr<ProtocolConnection> line_connection(const std::string& address,
                                                    const boost::asio::any_io_executor& executor,
                                                    std::shared_ptr<const TlsContext> tls, const std::string& until,
                                                    std::shared_ptr<Pipelines> pipelines) {
  const auto take = [pattern = &compiled_pattern(until)](std::string& input) { return take_lines(input, *pattern); };
  return std::make_unique<LineConnection>(address, executor, std::move(tls), std::move(pipelines), take);
}

}  // namespace ordeal::harness
