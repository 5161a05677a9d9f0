#include "harness/run/load/recorded_client.h"

#include <utility>

#include "harness/run/load/reply_check.h"
#include "workloads/lock.h"

namespace ordeal::harness {

using checker::Event;
using checker::EventType;

RecordedClient::RecordedClient(std::string node, std::unique_ptr<Client> client, Recorder& recorder)
    : node_(std::move(node)), client_(std::move(client)), recorder_(recorder) {}

boost::asio::awaitable<Event> RecordedClient::invoke(ClientProcess& process, const workloads::Operation& operation,
                                                     std::chrono::nanoseconds timeout) {
  Event event;
  event.process = process.number();
  event.type = EventType::invoke;
  event.f = operation.f;
  if (!operation.key.empty()) event.key = operation.key;  // a transaction has no key
  event.value = operation.value;
  event.node = node_;
  recorder_.record(event);
  Outcome outcome = co_await client_->invoke(operation, timeout);
  if (std::string asked = client_->asked_last(); !asked.empty()) event.node = std::move(asked);
  if (!outcome.impossible.empty()) recorder_.record(impossible_reply_event(event.node, operation, outcome));
  event.type = outcome.type;
  event.value = std::move(outcome.value);
  event.error = std::move(outcome.error);
  if (event.type == EventType::info) process.number_ = process.numbers_->take();
  co_return recorder_.record(std::move(event));
}

bool was_not_served(const Event& completion) {
  return completion.type != EventType::ok && completion.error != "mismatch" &&
         completion.error != workloads::lock_is_taken;
}

}  // namespace ordeal::harness
