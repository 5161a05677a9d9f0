#include "harness/clients/etcd_client.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/asio/io_context.hpp>
#include <cassert>

#include "harness/clients/base64.h"
#include "harness/clients/classify.h"
#include "harness/clients/etcd_answer.h"
#include "harness/clients/watch_answer.h"
#include "harness/clients/wire_value.h"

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
    operations.push_back(value.is_nil() ? fmt::format(R"({{"request_delete_range":{{"key":"{}"}}}})", to_base64(key))
                                        : put_request(key, value, bytes));
  }
  return fmt::format(R"({{"compare":[],"success":[{}]}})", fmt::join(operations, ","));
}

// Watches all keys, which is the range from the byte 0 to the byte 0. etcd includes the first revision, hence the + 1.
std::string watch_body(const Value& asked) {
  return fmt::format(R"({{"create_request":{{"key":"AA==","range_end":"AA==","start_revision":"{}","prev_kv":true}}}})",
                     *asked.find("from")->get_if<std::int64_t>() + 1);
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

}  // namespace

EtcdClient::EtcdClient(const ClientOptions& options, boost::asio::io_context& io)
    : connection_(options.address, io.get_executor()),
      serializable_(options.read_mode == "local"),
      value_bytes_(options.value_bytes) {
  request_.method = "POST";
}

boost::asio::awaitable<Outcome> EtcdClient::request(const Operation& operation, std::chrono::nanoseconds timeout) {
  write_request(operation);
  if (operation.f == "watch") {
    const HttpAnswer stream = co_await connection_.listen(
        request_, timeout, listening_of(operation, timeout),
        [&](const std::string& heard) { return is_enough(operation, heard, WatchDialect::etcd); });
    co_return watch_outcome(operation, stream, WatchDialect::etcd);
  }
  const HttpAnswer answer = co_await connection_.exchange(request_, timeout);
  co_return etcd_outcome(operation, answer);
}

void EtcdClient::write_request(const Operation& operation) {
  if (operation.f == "txn" || operation.f == "cas-all") {
    request_.target = "/v3/kv/txn";
    const List& items = *operation.value.get_if<List>();
    request_.body = operation.f == "txn" ? etcd_transaction(items, value_bytes_) : etcd_cas(items, value_bytes_);
    return;
  }
  if (operation.f == "change" || operation.f == "watch") {
    const bool watches = operation.f == "watch";
    request_.target = watches ? "/v3/watch" : "/v3/kv/txn";
    request_.body =
        watches ? watch_body(operation.value) : etcd_change(*operation.value.get_if<checker::Map>(), value_bytes_);
    return;
  }
  const std::string key = to_base64(operation.key);
  switch (operation_kind(operation.f)) {
    case OperationKind::read:
      request_.target = "/v3/kv/range";
      request_.body = fmt::format(R"({{"key":"{}"{}}})", key, serializable_ ? R"(,"serializable":true)" : "");
      return;
    case OperationKind::write:
      assert(operation.f == "write");  // the configuration allows no other workload for this client
      request_.target = "/v3/kv/put";
      request_.body = fmt::format(R"({{"key":"{}","value":"{}"}})", key, encoded(operation.value, value_bytes_));
      return;
    case OperationKind::cas:
      const List* pair = operation.value.get_if<List>();
      assert(pair != nullptr && pair->size() == 2);
      request_.target = "/v3/kv/txn";
      request_.body = etcd_cas(List{Value(List{operation.key, (*pair)[0], (*pair)[1]})}, value_bytes_);
      return;
  }
}

}  // namespace ordeal::harness
