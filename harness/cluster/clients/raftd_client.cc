#include "harness/cluster/clients/raftd_client.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <cassert>
#include <optional>
#include <utility>

#include "harness/cluster/clients/classify.h"
#include "harness/cluster/clients/deadline.h"
#include "harness/cluster/clients/watch_response.h"
#include "harness/cluster/clients/wire_value.h"
#include "harness/text/json_field.h"
#include "harness/transport/url.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;
using checker::EventType;
using checker::List;
using checker::Map;
using checker::Nil;
using checker::Value;
using workloads::Operation;

// A value as JSON text: 41 becomes "41", nil becomes null.
std::string json_text(const Value& value, std::uint64_t bytes) {
  return value.is_nil() ? "null" : fmt::format("\"{}\"", wire_text(value, bytes));
}

std::string put_text(const std::string& key, const Value& value, std::uint64_t bytes) {
  return fmt::format(R"({{"put":{{"key":"{}","value":{}}}}})", key, json_text(value, bytes));
}

constexpr std::chrono::milliseconds pause_before_retry{30};
constexpr std::uint64_t answers_until_one_is_lost = 16;

std::int64_t number_in(const Value& map, const std::string& name) {
  return map.integer_at(name).value();
}

boost::asio::awaitable<void> wait_for(std::chrono::nanoseconds length) {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  timer.expires_after(length);
  co_await timer.async_wait(boost::asio::as_tuple(boost::asio::use_awaitable));
}

std::optional<bool> flag_in_body(const json::value& body, std::string_view name) {
  const json::value* field = field_of(body, name);
  return field != nullptr && field->is_bool() ? std::optional(field->get_bool()) : std::nullopt;
}

// The value that an access of a transaction has read; nullopt: the answer does not say it.
std::optional<Value> value_in_result(const json::value& result, const std::string& /*key*/) {
  if (result.is_null()) return Nil{};
  const std::optional<std::string_view> value = string_field(result, "value");
  return value ? std::optional(history_value(*value)) : std::nullopt;
}

// Sets all keys if each holds the expected value.
std::string cas_body(const Value& changes, std::uint64_t bytes) {
  std::vector<std::string> compares, puts;
  for (const Value& item : *changes.get_if<List>()) {
    const List& change = *item.get_if<List>();
    const std::string& key = *change[0].get_if<std::string>();  // the workload uses no keys with quotes
    compares.push_back(change[1].is_nil()
                           ? fmt::format(R"({{"key":"{}","absent":true}})", key)
                           : fmt::format(R"({{"key":"{}","value":{}}})", key, json_text(change[1], bytes)));
    puts.push_back(put_text(key, change[2], bytes));
  }
  return fmt::format(R"({{"compare":[{}],"then":[{}]}})", fmt::join(compares, ","), fmt::join(puts, ","));
}

// Sets and deletes keys at once, whatever they hold.
std::string change_body(const Value& change, std::uint64_t bytes) {
  std::vector<std::string> operations;
  for (const auto& [key, value] : *change.get_if<Map>()) {  // keys without a quote, by the workload
    operations.push_back(value.is_nil() ? fmt::format(R"({{"delete":{{"key":"{}"}}}})", key)
                                        : put_text(key, value, bytes));
  }
  return fmt::format(R"({{"then":[{}]}})", fmt::join(operations, ","));
}

// One request with all accesses in their order.
std::string transaction_body(const Value& accesses, std::uint64_t bytes) {
  std::vector<std::string> operations;
  for (const Value& item : *accesses.get_if<List>()) {
    const List& access = *item.get_if<List>();
    const std::string& key = *access[1].get_if<std::string>();  // the workload uses only numbers as keys
    operations.push_back(access[0] == Value("r") ? fmt::format(R"({{"get":{{"key":"{}"}}}})", key)
                                                 : put_text(key, access[2], bytes));
  }
  return fmt::format(R"({{"then":[{}]}})", fmt::join(operations, ","));
}

// The value of the operation if it is ok; nullopt: the body lacks what a response to this operation must contain.
std::optional<Value> raftd_result(const Operation& operation, const json::value& body) {
  const std::optional<std::string_view> text = string_field(body, "value");
  Value value = text ? history_value(*text) : Value();
  if (operation.f == "read") {
    if (!text || string_field(body, "key").value_or(operation.key) != operation.key) return std::nullopt;
    return value;
  }
  const json::value* field = field_of(body, "index");
  if (field == nullptr || !(field->is_int64() || field->is_uint64())) return std::nullopt;
  const std::int64_t index = field->is_int64() ? field->get_int64() : static_cast<std::int64_t>(field->get_uint64());
  if (operation.f == "txn") return with_values_read(operation.value, field_of(body, "results"), value_in_result);
  if (operation.f == "change") return index;
  if (operation.f == "cas-all" && !flag_in_body(body, "succeeded")) return std::nullopt;
  if (operation.f != "increment") return operation.value;
  if (value.get_if<std::int64_t>() == nullptr) return std::nullopt;
  return Map{{"value", value}, {"index", index}};
}

Revisions revisions_in(const json::value& read) {
  const auto number = [&](const char* name) {
    const json::value* field = field_of(read, name);
    return field != nullptr && field->is_int64() ? field->get_int64() : 0;
  };
  return {.created = number("created"), .modified = number("modified"), .version = number("version")};
}

std::optional<KeyRange> raftd_range(const HttpResult& answer) {
  const json::value body = json_or_null(answer.body);
  const json::value* keys = field_of(body, "keys");
  if (keys == nullptr || !keys->is_object()) return std::nullopt;
  KeyRange range;
  for (const auto& [key, read] : keys->get_object()) {
    const auto value = string_field(read, "value");
    if (!value) return std::nullopt;
    range.keys[key] = {history_value(*value), revisions_in(read)};
  }
  return range;
}

Outcome raftd_outcome(const Operation& operation, const HttpResult& answer, Revisions* of_read = nullptr) {
  const json::value body = json_or_null(answer.body);
  if (of_read != nullptr && operation.f == "read") *of_read = revisions_in(body);
  Outcome outcome = classify_response(operation, answer, raftd_result(operation, body), flag_in_body(body, "definite"),
                                      std::string(string_field(body, "code").value_or("")));
  if (outcome.type == EventType::ok && operation.f == "cas-all" && flag_in_body(body, "succeeded") == false) {
    return {EventType::fail, operation.value, "mismatch"};
  }
  return outcome;
}

// After a 4xx the node would give the same answer again.
bool is_final(const Outcome& outcome, const HttpResult& answer) {
  return outcome.type == EventType::ok || (answer.reach == Reach::answered && answer.status / 100 == 4);
}

}  // namespace

RaftdClient::RaftdClient(const ClientOptions& options, boost::asio::io_context& io)
    : read_mode_(options.read_mode),
      value_bytes_(options.value_bytes),
      session_(options.session),
      session_per_request_(options.session_per_request) {
  connections_.push_back(std::make_unique<TracedHttp>(options, options.address, io.get_executor()));
  for (const std::string& address : options.retry_at) {
    connections_.push_back(std::make_unique<TracedHttp>(options, address, io.get_executor()));
  }
}

boost::asio::awaitable<Outcome> RaftdClient::invoke(const Operation& operation, std::chrono::nanoseconds timeout) {
  acknowledged_by_.clear();
  if (operation.f == "increment") co_return co_await increment(operation, timeout);
  co_return co_await KeyValueClient::invoke(operation, timeout);
}

boost::asio::awaitable<Outcome> RaftdClient::request(const Operation& operation, std::chrono::nanoseconds timeout) {
  if (operation.f == "watch") co_return co_await watch(operation, timeout);
  if (!session_.empty() && operation.f != "read") co_return co_await change_in_session(operation, timeout);
  request_ = request_for(operation);
  HttpResult answer = co_await connections_.front()->exchange(request_, timeout);
  co_return raftd_outcome(operation, answer, &revisions_);
}

boost::asio::awaitable<Outcome> RaftdClient::watch(const Operation& operation, std::chrono::nanoseconds timeout) {
  request_ = {.method = "GET", .target = fmt::format("/watch?from={}", number_in(operation.value, "from"))};
  const HttpResult answer = co_await connections_.front()->listen(
      request_, timeout, listening_of(operation, timeout),
      [&](const std::string& heard) { return is_enough(operation, heard, WatchDialect::raftd); });
  co_return watch_outcome(operation, answer, WatchDialect::raftd);
}

boost::asio::awaitable<Outcome> RaftdClient::change_in_session(const Operation& operation,
                                                               std::chrono::nanoseconds timeout) {
  if (session_per_request_) serial_ = 0;
  if (serial_ == 0) ++sessions_;
  request_ = request_for(operation);
  request_.headers.emplace_back("Session", fmt::format("{}-{}", session_, sessions_));
  request_.headers.emplace_back("Serial", std::to_string(++serial_));
  Outcome outcome = co_await repeated(operation, timeout, ++changes_ % answers_until_one_is_lost == 0);
  // A serial that no node has applied must be used again, and a session must begin with its first serial. After a
  // change with an unknown outcome a new session begins.
  if (outcome.type == EventType::info) serial_ = 0;
  if (outcome.type == EventType::fail && outcome.error != "mismatch") --serial_;
  co_return outcome;
}

boost::asio::awaitable<Outcome> RaftdClient::increment(const Operation& operation, std::chrono::nanoseconds timeout) {
  request_ = request_for(operation);
  Outcome outcome = co_await repeated(operation, timeout, /*loses_first_answer=*/false);
  if (outcome.type != EventType::ok) co_return outcome;
  co_await send_again(operation, timeout, outcome);
  overtaken_ = request_;
  co_return outcome;
}

boost::asio::awaitable<Outcome> RaftdClient::repeated(const Operation& operation, std::chrono::nanoseconds timeout,
                                                      bool loses_first_answer) {
  const Deadline deadline(timeout);
  bool may_have_happened = false;  // because of an earlier attempt
  bool was_acknowledged = false;
  at_ = 0;
  while (true) {
    HttpResult answer = co_await connections_[at_]->exchange(request_, deadline.of_one_request());
    Outcome outcome = raftd_outcome(operation, answer);
    // Whether a compare-and-set matches is decided only once, when it is applied. So a mismatch is a final answer, too.
    const bool is_applied = outcome.type == EventType::ok || outcome.error == "mismatch";
    const bool is_lost = is_applied && std::exchange(loses_first_answer, false) && connections_.size() > 1;
    if (is_applied && !std::exchange(was_acknowledged, true) && at_ > 0) acknowledged_by_ = connections_[at_]->node();
    if (is_applied && !is_lost) co_return outcome;
    if (outcome.type == EventType::fail && !may_have_happened && !is_lost) co_return outcome;
    may_have_happened = true;
    outcome.type = EventType::info;
    if ((is_final(outcome, answer) && !is_lost) || deadline.passed()) co_return outcome;
    if (!is_lost) co_await wait_for(pause_before_retry);
    if (deadline.passed()) co_return outcome;
    next_connection();
  }
}

boost::asio::awaitable<void> RaftdClient::send_again(const Operation& operation, std::chrono::nanoseconds timeout,
                                                     Outcome& outcome) {
  const Value* again = operation.value.find("again");
  if (again == nullptr) co_return;
  const auto after = std::chrono::milliseconds(number_in(operation.value, "again"));
  if (after.count() > 0) co_await wait_for(after);
  HttpResult answer = co_await next_connection().exchange(request_, timeout);
  Outcome second = raftd_outcome(operation, answer);
  if (second.type != EventType::ok) co_return;
  Map both = *outcome.value.get_if<Map>();
  both.emplace_back("again", std::move(second.value));
  outcome.value = std::move(both);
  if (overtaken_) co_await connections_[at_]->exchange(*overtaken_, timeout);
}

TracedHttp& RaftdClient::next_connection() {
  at_ = (at_ + 1) % connections_.size();
  return *connections_[at_];
}

boost::asio::awaitable<std::optional<KeyRange>> RaftdClient::read_many(const std::vector<std::string>& keys,
                                                                       bool /*is_state_small*/,
                                                                       std::chrono::nanoseconds timeout) {
  if (read_mode_ != "local") co_return std::nullopt;
  request_ = {"POST", "/local-reads", json::serialize(json::object{{"keys", json::array(keys.begin(), keys.end())}})};
  const HttpResult answer = co_await connections_.front()->exchange(request_, timeout);
  co_return raftd_range(answer);
}

HttpRequest RaftdClient::request_for(const Operation& operation) const {
  const Value& value = operation.value;
  if (operation.f == "txn") return {"POST", "/txn", transaction_body(value, value_bytes_)};
  if (operation.f == "cas-all") return {"POST", "/txn", cas_body(value, value_bytes_)};
  if (operation.f == "change") return {"POST", "/txn", change_body(value, value_bytes_)};
  const std::string path = "/kv/" + percent_encoded(operation.key);
  if (operation.f == "read") return {"GET", path + "?read=" + percent_encoded(read_mode_)};
  if (operation.f == "write" && value.is_nil()) return {"DELETE", path};
  if (operation.f == "write") return {"PUT", path, fmt::format(R"({{"value":{}}})", json_text(value, value_bytes_))};
  if (operation.f == "increment") {
    return {"POST",
            path + "/add",
            fmt::format(R"({{"delta":{}}})", number_in(value, "delta")),
            {{"Session", value.text_at("session")}, {"Serial", std::to_string(number_in(value, "serial"))}}};
  }
  assert(operation.f == "cas");  // the configuration allows no other workload for this client
  const List& pair = *value.get_if<List>();
  return {"POST", path + "/cas",
          fmt::format(R"({{"expected":{},"value":{}}})", json_text(pair.at(0), value_bytes_),
                      json_text(pair.at(1), value_bytes_))};
}

}  // namespace ordeal::harness
