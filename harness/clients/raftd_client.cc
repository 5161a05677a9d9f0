#include "harness/clients/raftd_client.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/json/monotonic_resource.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <cassert>
#include <optional>
#include <utility>

#include "harness/clients/classify.h"
#include "harness/clients/deadline.h"
#include "harness/clients/watch_answer.h"
#include "harness/clients/wire_value.h"
#include "harness/cluster/json_field.h"
#include "harness/http/url.h"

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

const Value& argument_in(const Value& map, const std::string& name) {
  const Value* field = map.find(name);
  assert(field != nullptr);  // the configuration allows no other workload for this client
  return *field;
}

std::int64_t number_in(const Value& map, const std::string& name) {
  const std::int64_t* number = argument_in(map, name).get_if<std::int64_t>();
  assert(number != nullptr);
  return *number;
}

boost::asio::awaitable<void> wait_for(std::chrono::nanoseconds length) {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  timer.expires_after(length);
  co_await timer.async_wait(boost::asio::as_tuple(boost::asio::use_awaitable));
}

// The parts of an answer's body that affect the outcome.
struct Body {
  std::optional<std::int64_t> index;
  std::optional<std::string> key;
  std::optional<Value> value;
  std::optional<bool> definite;
  std::string code;
};

std::optional<std::int64_t> index_of(const json::value& value) {
  if (value.is_int64()) return value.get_int64();
  if (value.is_uint64()) return static_cast<std::int64_t>(value.get_uint64());
  return std::nullopt;
}

// Returns an empty Body if the text is no JSON object. Parses into memory on the stack: answers are small and many.
Body parse_body(const std::string& text) {
  unsigned char memory[1024];
  json::monotonic_resource resource(memory, sizeof memory);
  boost::system::error_code error;
  json::value parsed = json::parse(text, error, &resource);
  Body body;
  if (error || !parsed.is_object()) return body;
  for (const json::key_value_pair& field : parsed.get_object()) {
    const json::value& value = field.value();
    if (field.key() == "index") body.index = index_of(value);
    if (field.key() == "definite" && value.is_bool()) body.definite = value.get_bool();
    if (!value.is_string()) continue;
    std::string_view string(value.get_string().data(), value.get_string().size());
    if (field.key() == "key") body.key = string;
    if (field.key() == "value") body.value = history_value(string);
    if (field.key() == "code") body.code = string;
  }
  return body;
}

// Whether a 2xx contains what an answer to this operation must contain. An answer about another key is not ours.
bool is_understood(const Body& body, OperationKind kind, const Operation& operation) {
  if (operation.f == "increment") return body.index && body.value && body.value->get_if<std::int64_t>() != nullptr;
  if (kind != OperationKind::read) return body.index.has_value();
  return body.value.has_value() && (!body.key.has_value() || *body.key == operation.key);
}

// A field of an answer to a transaction; null: it has none.
json::value field_in(const std::string& text, std::string_view name) {
  boost::system::error_code error;
  json::value parsed = json::parse(text, error);
  json::value* field = !error && parsed.is_object() ? parsed.get_object().if_contains(name) : nullptr;
  return field == nullptr ? json::value() : std::move(*field);
}

// The value that an access of a transaction has read; nullopt: the answer does not say it.
std::optional<Value> value_in_result(const json::value& result, const std::string& /*key*/) {
  if (result.is_null()) return Nil{};
  const json::value* value = field_of(result, "value");
  if (value == nullptr || !value->is_string()) return std::nullopt;
  return history_value(value->get_string());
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

Outcome raftd_outcome(const Operation& operation, const HttpAnswer& answer) {
  Body body;
  if (answer.reach == Reach::answered) body = parse_body(answer.body);
  OperationKind kind = operation_kind(operation.f);
  Attempt attempt{.kind = kind,
                  .reach = answer.reach,
                  .transport_error = answer.transport_error,
                  .status = answer.status,
                  .body_understood = is_understood(body, kind, operation),
                  .definite = body.definite,
                  .code = body.code};
  Classification classified = classify(attempt);
  Outcome outcome{classified.type, operation.value, std::move(classified.error)};
  if (classified.type == EventType::ok && kind == OperationKind::read) {
    outcome.value = body.value.value_or(Nil{});  // only a 404 has no value
  }
  if (classified.type == EventType::ok && operation.f == "txn") {
    const json::value results = field_in(answer.body, "results");
    std::optional<Value> answered = with_values_read(operation.value, &results, value_in_result);
    if (!answered) return {EventType::info, operation.value, "bad-answer"};
    outcome.value = std::move(*answered);
  }
  if (classified.type == EventType::ok && operation.f == "cas-all") {
    const json::value succeeded = field_in(answer.body, "succeeded");
    if (!succeeded.is_bool()) return {EventType::info, operation.value, "bad-answer"};
    if (!succeeded.get_bool()) return {EventType::fail, operation.value, "mismatch"};
  }
  if (classified.type == EventType::ok && operation.f == "change") outcome.value = *body.index;
  if (classified.type == EventType::ok && operation.f == "increment") {
    outcome.value = Map{{"value", *body.value}, {"index", *body.index}};
  }
  return outcome;
}

// After a 4xx the node would give the same answer again.
bool is_final(const Outcome& outcome, const HttpAnswer& answer) {
  return outcome.type == EventType::ok || (answer.reach == Reach::answered && answer.status / 100 == 4);
}

}  // namespace

RaftdClient::RaftdClient(const ClientOptions& options, boost::asio::io_context& io)
    : read_mode_(options.read_mode), value_bytes_(options.value_bytes), session_(options.session) {
  connections_.push_back(std::make_unique<HttpConnection>(options.address, io.get_executor()));
  for (const std::string& address : options.retry_at) {
    connections_.push_back(std::make_unique<HttpConnection>(address, io.get_executor()));
  }
}

boost::asio::awaitable<Outcome> RaftdClient::invoke(const Operation& operation, std::chrono::nanoseconds timeout) {
  if (operation.f == "increment") co_return co_await increment(operation, timeout);
  co_return co_await KeyValueClient::invoke(operation, timeout);
}

boost::asio::awaitable<Outcome> RaftdClient::request(const Operation& operation, std::chrono::nanoseconds timeout) {
  if (operation.f == "watch") co_return co_await watch(operation, timeout);
  if (!session_.empty() && operation.f != "read") co_return co_await change_in_session(operation, timeout);
  write_request(operation);
  HttpAnswer answer = co_await connections_.front()->exchange(request_, timeout);
  co_return raftd_outcome(operation, answer);
}

boost::asio::awaitable<Outcome> RaftdClient::watch(const Operation& operation, std::chrono::nanoseconds timeout) {
  request_ = {.method = "GET", .target = fmt::format("/watch?from={}", number_in(operation.value, "from"))};
  const HttpAnswer answer = co_await connections_.front()->listen(
      request_, timeout, listening_of(operation, timeout),
      [&](const std::string& heard) { return is_enough(operation, heard, WatchDialect::raftd); });
  co_return watch_outcome(operation, answer, WatchDialect::raftd);
}

boost::asio::awaitable<Outcome> RaftdClient::change_in_session(const Operation& operation,
                                                               std::chrono::nanoseconds timeout) {
  if (serial_ == 0) ++sessions_;
  write_request(operation);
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
  write_request(operation);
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
  at_ = 0;
  while (true) {
    HttpAnswer answer = co_await connections_[at_]->exchange(request_, deadline.of_one_request());
    Outcome outcome = raftd_outcome(operation, answer);
    // Whether a compare-and-set matches is decided only once, when it is applied. So a mismatch is a final answer, too.
    const bool is_applied = outcome.type == EventType::ok || outcome.error == "mismatch";
    const bool is_lost = is_applied && std::exchange(loses_first_answer, false) && connections_.size() > 1;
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
  HttpAnswer answer = co_await next_connection().exchange(request_, timeout);
  Outcome second = raftd_outcome(operation, answer);
  if (second.type != EventType::ok) co_return;
  Map both = *outcome.value.get_if<Map>();
  both.emplace_back("again", std::move(second.value));
  outcome.value = std::move(both);
  if (overtaken_) co_await connections_[at_]->exchange(*overtaken_, timeout);
}

HttpConnection& RaftdClient::next_connection() {
  at_ = (at_ + 1) % connections_.size();
  return *connections_[at_];
}

void RaftdClient::write_request(const Operation& operation) {
  std::string path = "/kv/" + percent_encoded(operation.key);
  request_.body.clear();
  request_.headers.clear();
  if (operation.f == "txn" || operation.f == "cas-all" || operation.f == "change") {
    request_.method = "POST";
    request_.target = "/txn";
    request_.body = operation.f == "txn"       ? transaction_body(operation.value, value_bytes_)
                    : operation.f == "cas-all" ? cas_body(operation.value, value_bytes_)
                                               : change_body(operation.value, value_bytes_);
    return;
  }
  if (operation.f == "increment") {
    request_.method = "POST";
    request_.target = path + "/add";
    request_.body = fmt::format(R"({{"delta":{}}})", number_in(operation.value, "delta"));
    request_.headers.emplace_back("Session", *argument_in(operation.value, "session").get_if<std::string>());
    request_.headers.emplace_back("Serial", std::to_string(number_in(operation.value, "serial")));
    return;
  }
  switch (operation_kind(operation.f)) {
    case OperationKind::read:
      request_.method = "GET";
      request_.target = path + "?read=" + percent_encoded(read_mode_);
      return;
    case OperationKind::write:
      assert(operation.f == "write");  // the configuration allows no other workload for this client
      request_.method = "PUT";
      request_.target = path;
      request_.body = fmt::format(R"({{"value":{}}})", json_text(operation.value, value_bytes_));
      return;
    case OperationKind::cas:
      const List* pair = operation.value.get_if<List>();
      assert(pair != nullptr && pair->size() == 2);
      request_.method = "POST";
      request_.target = path + "/cas";
      request_.body = fmt::format(R"({{"expected":{},"value":{}}})", json_text((*pair)[0], value_bytes_),
                                  json_text((*pair)[1], value_bytes_));
      return;
  }
}

}  // namespace ordeal::harness
