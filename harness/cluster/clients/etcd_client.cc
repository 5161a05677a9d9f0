#include "harness/cluster/clients/etcd_client.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/asio/io_context.hpp>
#include <cassert>

#include "checker/watch/reported_changes.h"
#include "harness/cluster/clients/etcd_response.h"
#include "harness/cluster/clients/watch_response.h"
#include "harness/cluster/clients/wire_value.h"
#include "harness/transport/base64.h"
#include "workloads/lease.h"

namespace ordeal::harness {
namespace {

using checker::List;
using checker::Value;
using workloads::Operation;

std::string encoded(const Value& value, std::uint64_t bytes) {
  return to_base64(wire_text(value, bytes));
}

// The condition that the key holds the value, or does not exist.
std::string comparison(const std::string& key, const Value& expected, std::uint64_t bytes) {
  if (expected.is_nil()) {
    return fmt::format(R"({{"key":"{}","target":"VERSION","result":"EQUAL","version":"0"}})", key);
  }
  return fmt::format(R"({{"key":"{}","target":"VALUE","result":"EQUAL","value":"{}"}})", key, encoded(expected, bytes));
}

std::string put_request(const std::string& key, const Value& value, std::uint64_t bytes) {
  return fmt::format(R"({{"request_put":{{"key":"{}","value":"{}"}}}})", to_base64(key), encoded(value, bytes));
}

// Sets all keys if each holds the expected value.
std::string etcd_cas(const List& changes, std::uint64_t bytes) {
  std::vector<std::string> compares, puts;
  for (const Value& item : changes) {
    const List& change = *item.get_if<List>();
    const std::string& key = *change[0].get_if<std::string>();
    compares.push_back(comparison(to_base64(key), change[1], bytes));
    puts.push_back(put_request(key, change[2], bytes));
  }
  return fmt::format(R"({{"compare":[{}],"success":[{}]}})", fmt::join(compares, ","), fmt::join(puts, ","));
}

std::string etcd_change(const checker::Map& change, std::uint64_t bytes) {
  std::vector<std::string> operations;
  for (const auto& [key, value] : change) {
    if (key == checker::historic_read) {
      operations.push_back(fmt::format(R"({{"request_range":{{"key":"MA==","revision":"{}"}}}})", to_string(value)));
      continue;
    }
    operations.push_back(value.is_nil() ? fmt::format(R"({{"request_delete_range":{{"key":"{}"}}}})", to_base64(key))
                                        : put_request(key, value, bytes));
  }
  return fmt::format(R"({{"compare":[],"success":[{}]}})", fmt::join(operations, ","));
}

// Watches the keys of the workload, which are numbers: from "0" to ":". etcd includes the first revision, hence the
// + 1.
std::string watch_body(const Value& asked) {
  const bool wants_progress = asked.field_or<bool>("progress");
  const std::string creation =
      fmt::format(R"({{"create_request":{{"key":"MA==","range_end":"Og==","start_revision":"{}","prev_kv":true{}}}}})",
                  *asked.find("from")->get_if<std::int64_t>() + 1, wants_progress ? R"(,"progress_notify":true)" : "");
  std::string body;
  for (std::int64_t left = asked.integer_at("copies").value_or(1); left > 0; --left) body += creation;
  return wants_progress ? body + R"({"progress_request":{}})" : body;
}

// One request with all accesses in their order, without conditions.
std::string etcd_transaction(const List& accesses, std::uint64_t bytes) {
  std::vector<std::string> operations;
  for (const Value& item : accesses) {
    const List& access = *item.get_if<List>();
    const std::string& key = *access[1].get_if<std::string>();
    operations.push_back(access[0] == Value("r") ? fmt::format(R"({{"request_range":{{"key":"{}"}}}})", to_base64(key))
                                                 : put_request(key, access[2], bytes));
  }
  return fmt::format(R"({{"compare":[],"success":[{}]}})", fmt::join(operations, ","));
}

HttpRequest etcd_lease_request(const Operation& operation) {
  if (operation.f == "grant")
    return {"POST", "/v3/lease/grant", fmt::format(R"({{"TTL":{}}})", to_string(*operation.value.find("ttl")))};
  const std::string id = unquoted(*operation.value.find("lease"));
  if (operation.f == "attach") {
    return {"POST", "/v3/kv/put",
            fmt::format(R"({{"key":"{}","value":"{}","lease":"{}"}})", to_base64(operation.key), encoded(1, 0), id)};
  }
  return {"POST", operation.f == "renew" ? "/v3/lease/keepalive" : "/v3/lease/revoke",
          fmt::format(R"({{"ID":"{}"}})", id)};
}

HttpRequest etcd_request(const Operation& operation, bool serializable, std::uint64_t bytes) {
  const auto txn = [](std::string body) { return HttpRequest{"POST", "/v3/kv/txn", std::move(body)}; };
  if (workloads::is_lease_request(operation.f)) return etcd_lease_request(operation);
  const List* items = operation.value.get_if<List>();
  if (operation.f == "txn") return txn(etcd_transaction(*items, bytes));
  if (operation.f == "cas") return txn(etcd_cas(List{Value(List{operation.key, items->at(0), items->at(1)})}, bytes));
  if (operation.f == "cas-all") return txn(etcd_cas(*items, bytes));
  if (operation.f == "change") return txn(etcd_change(*operation.value.get_if<checker::Map>(), bytes));
  // On a connection that may be reused, Go discards the rest of the body when it begins to respond.
  if (operation.f == "watch")
    return {
        "POST", "/v3/watch", watch_body(operation.value), {}, /*one_shot=*/operation.value.find("copies") != nullptr};
  const std::string key = to_base64(operation.key);
  if (operation.f == "read") {
    return {"POST", "/v3/kv/range",
            fmt::format(R"({{"key":"{}"{}}})", key, serializable ? R"(,"serializable":true)" : "")};
  }
  assert(operation.f == "write");  // the configuration allows no other workload for this client
  if (operation.value.is_nil()) return {"POST", "/v3/kv/deleterange", fmt::format(R"({{"key":"{}"}})", key)};
  return {"POST", "/v3/kv/put", fmt::format(R"({{"key":"{}","value":"{}"}})", key, encoded(operation.value, bytes))};
}

}  // namespace

EtcdClient::EtcdClient(const ClientOptions& options, boost::asio::io_context& io)
    : connection_(options, options.address, io.get_executor()),
      serializable_(options.read_mode == "local"),
      value_bytes_(options.value_bytes) {}

boost::asio::awaitable<std::optional<KeyRange>> EtcdClient::read_many(const std::vector<std::string>& keys,
                                                                      bool is_state_small,
                                                                      std::chrono::nanoseconds timeout) {
  if (!is_state_small || keys.size() < 4) co_return std::nullopt;
  const HttpRequest message{
      "POST", "/v3/kv/range",
      fmt::format(R"({{"key":"AA==","range_end":"AA==","limit":1000,"serializable":{}}})", serializable_)};
  const HttpResult answer = co_await connection_.exchange(message, timeout);
  co_return etcd_range(answer);
}

boost::asio::awaitable<Outcome> EtcdClient::request(const Operation& operation, std::chrono::nanoseconds timeout) {
  const HttpRequest message = etcd_request(operation, serializable_, value_bytes_);
  if (operation.f == "watch") {
    const HttpResult stream = co_await connection_.listen(
        message, timeout, listening_of(operation, timeout),
        [&](const std::string& heard) { return is_enough(operation, heard, WatchDialect::etcd); });
    co_return watch_outcome(operation, stream, WatchDialect::etcd);
  }
  const HttpResult answer = co_await connection_.exchange(message, timeout);
  co_return etcd_outcome(operation, answer, &revisions_);
}

}  // namespace ordeal::harness
