#include "harness/cluster/clients/templated_client.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/asio/io_context.hpp>
#include <cassert>
#include <optional>
#include <string_view>
#include <utility>

#include "harness/cluster/clients/classify.h"
#include "harness/cluster/clients/client_access.h"
#include "harness/cluster/clients/key_mapping.h"
#include "harness/cluster/clients/template_response.h"
#include "harness/cluster/clients/traced_http.h"
#include "harness/cluster/clients/wire_value.h"
#include "harness/transport/base64.h"
#include "harness/transport/http_connection.h"
#include "harness/transport/url.h"
#include "workloads/lease.h"

namespace ordeal::harness {
namespace {

using checker::EventType;
using checker::List;
using checker::Nil;
using workloads::Operation;

const List& pair_of(const Operation& cas) {
  const List* pair = cas.value.get_if<List>();
  assert(pair != nullptr && pair->size() == 2);
  return *pair;
}

class HttpProtocolConnection final : public ProtocolConnection {
 public:
  HttpProtocolConnection(const ClientOptions& options, const boost::asio::any_io_executor& executor)
      : http_(options.address, executor, connection_options(options)) {}

  boost::asio::awaitable<HttpResult> exchange(const ProtocolRequest& request,
                                              std::chrono::nanoseconds timeout) override {
    return http_.exchange(request.message, timeout);
  }

 private:
  HttpConnection http_;
};

TlsSpec client_tls(const ClientOptions& options) {
  return options.client.access ? options.client.access->tls() : TlsSpec();
}

std::unique_ptr<ProtocolConnection> connection_for(const ClientOptions& options,
                                                   const boost::asio::any_io_executor& executor) {
  const ClientTemplates& templates = options.client.templates;
  const std::shared_ptr<const TlsContext> tls = connection_options(options).tls;
  switch (templates.protocol) {
    case Protocol::resp:
      return resp_connection(options.address, executor, tls, options.pipelines);
    case Protocol::lines:
      return line_connection(options.address, executor, tls, templates.until, options.pipelines);
    case Protocol::grpc:
      return grpc_connection(options.address, executor, tls.get(), templates.proto);
    case Protocol::cli:
      return command_connection(executor);
    case Protocol::http:
      break;
  }
  return std::make_unique<HttpProtocolConnection>(options, executor);
}

// A variable that does not depend on the operation.
std::string client_variable(std::string_view name, const ClientOptions& options) {
  if (name.starts_with(captured_prefix)) return captured_value(options, name);
  if (name == "node") return options.node;
  if (name == "ip") return options.address.substr(0, options.address.rfind(':'));
  if (name == "port") return options.address.substr(options.address.rfind(':') + 1);
  if (name == "tls.ca") return client_tls(options).files.ca;
  if (name == "tls.cert") return client_tls(options).files.cert;
  if (name == "tls.key") return client_tls(options).files.key;
  assert(name == "endpoint" || name == "endpoints");
  std::string endpoints = options.address;
  if (name == "endpoint" || !options.client.guide) return endpoints;
  for (const NodePlace& other : options.client.guide->nodes) {
    if (other.node != options.node) endpoints += "," + other.endpoint;
  }
  return endpoints;
}

std::string request_text(const ClientOptions& options, const ProtocolRequest& request) {
  const HttpRequest& message = request.message;
  const Protocol protocol = options.client.templates.protocol;
  std::vector<std::string> parts = request.arguments;
  if (protocol == Protocol::http) {
    parts = {message.method,
             (client_tls(options).endpoint ? "https://" : "http://") + options.address + message.target};
  } else if (protocol != Protocol::cli) {
    parts.insert(parts.begin(), options.address + message.target);
  }
  return fmt::format("{}{}", fmt::join(parts, " "), headers_and_body(message));
}

}  // namespace

struct TemplatedClient::Values {
  const ClientOptions& options;
  std::string key{}, value{}, expected{}, version{}, ttl{}, lease{};
  bool follows_ask = false;

  // `name` is one of those that templates_section.cc allows.
  std::string of(std::string_view name) const {
    constexpr std::string_view encoded = ":base64";
    if (name.ends_with(encoded)) return to_base64(of(name.substr(0, name.size() - encoded.size())));
    if (name == "$") return "$";
    if (name == "key") return key;
    if (name == "value") return value;
    if (name == "expected") return expected;
    if (name == "version") return version;
    if (name == "ttl") return ttl;
    if (name == "lease") return lease;
    return client_variable(name, options);
  }

  std::string fill(std::string_view text, bool is_url) const {
    std::string filled;
    for (std::size_t begin = text.find("${"); begin != std::string_view::npos; begin = text.find("${")) {
      const std::size_t end = text.find('}', begin);
      const std::string known = of(text.substr(begin + 2, end - begin - 2));
      filled += text.substr(0, begin);
      filled += is_url ? percent_encoded(known) : known;
      text.remove_prefix(end + 1);
    }
    filled += text;
    return filled;
  }

  ProtocolRequest fill(const OperationTemplate& request) const {
    const ClientSpec& client = options.client;
    ProtocolRequest filled{.message = {.method = request.method,
                                       .target = fill(request.url, true),
                                       .body = fill(request.body, false),
                                       .one_shot = client.templates.reconnect}};
    if (client.templates.protocol == Protocol::grpc && client.access) {
      filled.message.headers = encoded_headers(client.access->headers(options.node));
    }
    for (const auto& [name, text] : request.headers) filled.message.headers.emplace_back(name, fill(text, false));
    for (const std::string& argument : request.arguments) filled.arguments.push_back(fill(argument, false));
    return filled;
  }

  // As template_outcome(), but a successful response must also be one to the request that was sent with these values.
  Outcome outcome_of(const Operation& operation, const OperationTemplate& request, const HttpResult& answer) const {
    const Protocol protocol = options.client.templates.protocol;
    Outcome outcome = template_outcome(protocol, operation, request, answer);
    if (outcome.type != EventType::ok) return outcome;
    for (const auto& [pointer, text] : request.echoes) {
      const std::optional<std::string> seen = text_at(answer.body, {.pointer = pointer});
      const std::string sent = fill(text, false);
      if (!seen || *seen == sent) continue;
      return impossible_outcome(
          operation, "foreign-reply",
          fmt::format("{} should be \"{}\" in {}", pointer, sent, response_text(protocol, answer)));
    }
    return outcome;
  }
};

TemplatedClient::TemplatedClient(const ClientOptions& options, boost::asio::io_context& io)
    : options_(options), connection_(connection_for(options, io.get_executor())), executor_(io.get_executor()) {
  assert(templates_.reads.contains(options.read_mode));
}

void TemplatedClient::redirected_by(const std::string& hint) {
  follows_ask_ = templates_.protocol == Protocol::resp && hint.starts_with("ASK ");
}

boost::asio::awaitable<Outcome> TemplatedClient::request(const Operation& operation, std::chrono::nanoseconds timeout) {
  Values values{.options = options_, .key = mapped_key(operation.key, templates_.keys)};
  values.follows_ask = std::exchange(follows_ask_, false);
  const OperationTemplate* chosen = &templates_.write;
  if (operation.f == "read") {
    chosen = &templates_.reads.at(options_.read_mode);
  } else if (operation.f == "grant") {
    values.ttl = to_string(*operation.value.find("ttl"));
    const Operation like_read{"read", operation.key, Nil{}};  // it returns a value, and leaves no key behind
    co_return co_await send(like_read, templates_.leases.at(operation.f), values, timeout);
  } else if (workloads::is_lease_request(operation.f)) {
    chosen = &templates_.leases.at(operation.f);
    values.lease = unquoted(*operation.value.find("lease"));
    values.value = "1";
  } else if (operation.f == "cas") {
    const List& pair = pair_of(operation);
    const std::optional<OperationTemplate>& cas = pair[0].is_nil() ? templates_.cas_absent : templates_.cas;
    assert(cas);  // see client_abilities.h
    chosen = &*cas;
    if (!pair[0].is_nil()) values.expected = wire_text(pair[0], options_.value_bytes);
    values.value = wire_text(pair[1], options_.value_bytes);
    if (cas->version) co_return co_await cas_of_version(operation, values, timeout);
  } else if (operation.value.is_nil()) {
    assert(templates_.erase);  // see client_abilities.h
    chosen = &*templates_.erase;
  } else {
    assert(operation.f == "write");  // the configuration allows no other workload for this client
    values.value = wire_text(operation.value, options_.value_bytes);
  }
  co_return co_await send(operation, *chosen, values, timeout);
}

boost::asio::awaitable<Outcome> TemplatedClient::cas_of_version(const Operation& operation, Values& values,
                                                                std::chrono::nanoseconds timeout) {
  const OperationTemplate& read = templates_.reads.at("linearizable");
  const OperationTemplate& cas = *templates_.cas;
  const Operation look{"read", operation.key, Nil{}};
  Outcome before = co_await send(look, read, values, timeout);
  if (!before.impossible.empty()) co_return impossible_outcome(operation, before.error, before.impossible);
  if (before.type != EventType::ok) co_return Outcome{EventType::fail, operation.value, std::move(before.error)};
  if (!(before.value == pair_of(operation)[0])) co_return Outcome{EventType::fail, operation.value, "mismatch"};
  const std::optional<std::string> version = text_at(response_.body, *cas.version);
  if (!version) co_return Outcome{EventType::fail, operation.value, "no-version"};
  values.version = *version;
  Outcome outcome = co_await send(operation, cas, values, timeout);
  if (outcome.error == "mismatch") outcome.error = "changed-meanwhile";
  co_return outcome;
}

boost::asio::awaitable<Outcome> TemplatedClient::send(const Operation& operation, const OperationTemplate& request,
                                                      const Values& values, std::chrono::nanoseconds timeout) {
  constexpr int most_local_redirects = 5;
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  ProtocolRequest filled = values.fill(request);
  for (int redirects = 0;; ++redirects) {
    const auto sent = unix_now();
    response_ = co_await exchange(filled, values.follows_ask, deadline);
    if (options_.trace) {
      options_.trace({options_.node, sent, unix_now(), request_text(options_, filled),
                      response_text(templates_.protocol, response_)});
    }
    std::optional<std::string> moved = local_redirect(request, response_, options_, filled.message.target);
    if (!moved) break;
    // Web frameworks respond with these two after they have made a change, so repeating it could apply it twice.
    if (operation.f != "read" && (response_.status == 302 || response_.status == 303)) {
      co_return classify_response(operation, response_, std::nullopt);
    }
    if (redirects == most_local_redirects) co_return Outcome{EventType::fail, operation.value, "redirect-loop"};
    filled.message.target = std::move(*moved);
  }
  Outcome outcome = values.outcome_of(operation, request, response_);
  if (outcome.error == not_leader) {
    leader_hint_ = leader_hint_in(request, response_);
  } else if (outcome.type != EventType::ok && outcome.error != "mismatch") {
    connection_->resynchronize();
  }
  co_return outcome;
}

boost::asio::awaitable<HttpResult> TemplatedClient::exchange(const ProtocolRequest& request, bool follows_ask,
                                                             std::chrono::steady_clock::time_point deadline) {
  ProtocolConnection* connection = connection_.get();
  if (follows_ask) {
    if (!ask_connection_)
      ask_connection_ = resp_connection(options_.address, executor_, connection_options(options_).tls);
    connection = ask_connection_.get();
    ProtocolRequest asking;
    asking.arguments.emplace_back("ASKING");
    HttpResult response = co_await connection->exchange(asking, deadline - std::chrono::steady_clock::now());
    if (response.reach != Reach::answered) {
      response.reach = Reach::unsent;
      co_return response;
    }
  }
  co_return co_await connection->exchange(request, deadline - std::chrono::steady_clock::now());
}

}  // namespace ordeal::harness
