#include "harness/run/load/recorded_client.h"

#include <utility>

#include "harness/cluster/clients/retrying_client.h"
#include "harness/record/events/exchange_log.h"
#include "harness/verdict/reply_check.h"
#include "workloads/lock.h"

namespace ordeal::harness {

using checker::Event;
using checker::EventType;

RecordedClient::RecordedClient(std::vector<ClientOptions> attempts, boost::asio::io_context& io, Recorder& recorder)
    : node_(attempts.at(0).node), recorder_(recorder) {
  for (ClientOptions& options : attempts)
    options.trace = [traced = traced_.get()](Exchange exchange) { add_exchange(*traced, std::move(exchange)); };
  client_ = attempts.size() > 1 ? std::make_unique<RetryingClient>(attempts, io) : make_client(attempts.front(), io);
}

boost::asio::awaitable<Event> RecordedClient::invoke(ClientProcess& process, const workloads::Operation& operation,
                                                     std::chrono::nanoseconds timeout) {
  Event event;
  event.process = process.number();
  event.type = EventType::invoke;
  event.f = operation.f;
  if (!operation.key.empty()) event.key = operation.key;  // a transaction has no key
  event.value = operation.value;
  event.node = node_;
  traced_->process = event.process;
  traced_->f = event.f;
  traced_->events.push_back(recorder_.record(event).index);
  Outcome outcome = co_await client_->invoke(operation, timeout);
  redact_result(operation, outcome);
  if (std::string asked = client_->asked_last(); !asked.empty()) event.node = std::move(asked);
  if (!outcome.impossible.empty())
    traced_->events.push_back(recorder_.record(impossible_reply_event(event.node, operation, outcome)).index);
  event.type = outcome.type;
  event.value = std::move(outcome.value);
  event.error = std::move(outcome.error);
  if (event.type == EventType::info) process.number_ = process.numbers_->take();
  Event completion = recorder_.record(std::move(event));
  traced_->events.push_back(completion.index);
  recorder_.exchanges().add(std::exchange(*traced_, {}));
  co_return completion;
}

bool was_not_served(const Event& completion) {
  return completion.type != EventType::ok && completion.error != "mismatch" &&
         completion.error != workloads::lock_is_taken;
}

}  // namespace ordeal::harness
