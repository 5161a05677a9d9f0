// A client that records all of its operations in the history: the call before its first byte leaves, the return after
// its last byte has arrived. The call names the node that was asked, the return the one that finally answered. Must be
// used only by the thread that runs its io_context.

#pragma once

#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "checker/event.h"
#include "harness/cluster/clients/client.h"
#include "harness/record/events/recorder.h"

namespace ordeal::harness {

// Hands out process numbers, each only once. Any thread.
class ProcessNumbers {
 public:
  explicit ProcessNumbers(checker::Process first) : next_(first) {}
  checker::Process take() { return next_++; }
  checker::Process first_unused() const { return next_; }

 private:
  std::atomic<checker::Process> next_;
};

// The process number of a caller that does one operation at a time. An operation that ended with info may still take
// effect, so its number must never be used again: RecordedClient::invoke() then replaces it. One thread at a time.
class ClientProcess {
 public:
  explicit ClientProcess(ProcessNumbers& numbers) : numbers_(&numbers), number_(numbers.take()) {}
  checker::Process number() const { return number_; }

 private:
  friend class RecordedClient;
  ProcessNumbers* numbers_;
  checker::Process number_;
};

class RecordedClient {
 public:
  // With several `attempts`, it retries (retrying_client.h).
  RecordedClient(std::vector<ClientOptions> attempts, boost::asio::io_context& io, Recorder& recorder);

  // Returns the return event as it was recorded. Throws what the recorder throws. `process` and `operation` must live
  // until then.
  boost::asio::awaitable<checker::Event> invoke(ClientProcess& process, const workloads::Operation& operation,
                                                std::chrono::nanoseconds timeout);
  Revisions revisions() const { return client_->revisions(); }

 private:
  std::string node_;
  std::unique_ptr<OperationExchanges> traced_ = std::make_unique<OperationExchanges>();  // keeps its address in a move
  std::unique_ptr<Client> client_;
  Recorder& recorder_;
};

// Whether the node refused or failed to serve. Then a client pauses before it asks again; otherwise a dead node, which
// refuses at once, would fill the history with a million failures. A cas that did not match was served, and so was a
// request for a lock that was taken.
bool was_not_served(const checker::Event& completion);
inline constexpr std::chrono::milliseconds pause_when_not_served{30};

}  // namespace ordeal::harness
