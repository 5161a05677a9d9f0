// The connection of a built-in HTTP client, which passes every request to ClientOptions::trace. Must be used only by
// the thread that runs its io_context.

#pragma once

#include <string>

#include "harness/cluster/clients/client.h"
#include "harness/transport/http_connection.h"

namespace ordeal::harness {

// " (Serial: 3) {"value":"41"}": what follows the URL in a trace. Headers that every request has are left out.
std::string headers_and_body(const HttpRequest& request);

// The functions are those of HttpConnection.
class TracedHttp {
 public:
  TracedHttp(const ClientOptions& options, const std::string& address, const boost::asio::any_io_executor& executor);

  boost::asio::awaitable<HttpResult> exchange(const HttpRequest& request, std::chrono::nanoseconds timeout) {
    return traced(request, http_.exchange(request, timeout));
  }
  boost::asio::awaitable<HttpResult> listen(const HttpRequest& request, std::chrono::nanoseconds timeout,
                                            std::chrono::nanoseconds listening,
                                            const HttpConnection::IsEnough& is_enough) {
    return traced(request, http_.listen(request, timeout, listening, is_enough));
  }
  const std::string& node() const { return node_; }  // its address, if the name is unknown

 private:
  boost::asio::awaitable<HttpResult> traced(const HttpRequest& request, boost::asio::awaitable<HttpResult> sending);

  HttpConnection http_;
  const RequestTrace trace_;
  const std::string address_, node_;
};

}  // namespace ordeal::harness
