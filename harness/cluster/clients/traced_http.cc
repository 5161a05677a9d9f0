#include "harness/cluster/clients/traced_http.h"

#include <fmt/format.h>

#include <utility>

#include "harness/cluster/clients/client_access.h"
#include "harness/cluster/clients/template_response.h"

namespace ordeal::harness {
namespace {

std::string node_at_address(const std::string& address, const ClientOptions& options) {
  if (address == options.address) return options.node;
  if (!options.client.guide) return address;
  for (const NodePlace& place : options.client.guide->nodes) {
    if (place.endpoint == address) return place.node;
  }
  return address;
}

}  // namespace

std::string headers_and_body(const HttpRequest& request) {
  std::string text;
  for (const auto& [name, value] : request.headers) text += fmt::format(" ({}: {})", name, value);
  if (!request.body.empty()) text.append(" ").append(request.body);
  return text;
}

TracedHttp::TracedHttp(const ClientOptions& options, const std::string& address,
                       const boost::asio::any_io_executor& executor)
    : http_(address, executor, connection_options(options)),
      trace_(options.trace),
      address_(address),
      node_(node_at_address(address, options)) {}

boost::asio::awaitable<HttpResult> TracedHttp::traced(const HttpRequest& request,
                                                      boost::asio::awaitable<HttpResult> sending) {
  const auto sent = unix_now();
  HttpResult response = co_await std::move(sending);
  if (trace_) {
    trace_({node_, sent, unix_now(),
            fmt::format("{} {}{}{}", request.method, address_, request.target, headers_and_body(request)),
            response_text(Protocol::http, response)});
  }
  co_return response;
}

}  // namespace ordeal::harness
