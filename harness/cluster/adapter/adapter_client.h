// A client whose operations an adapter does. Decides what the adapter's answers mean. Must be used only by the thread
// that runs its io_context.
//
//                                             read          write, cas, increment
//   timeout, and it was never written         fail          fail
//   written, no answer, or the adapter ended  fail          info
//   ok, and the answer is complete            ok            ok
//   ok, but something is missing              fail          info      bad-answer
//   fail                                      fail          fail      "mismatch" only for a cas, else bad-answer
//   info                                      fail          info
//   any of them, with "impossible"            fail          info      and the reply is a finding
//
// An increment is sent only once, even if the workload wants it repeated.

#pragma once

#include <memory>
#include <string>
#include <utility>

#include "harness/cluster/adapter/adapter.h"
#include "harness/cluster/clients/key_value_client.h"

namespace ordeal::harness {

class AdapterClient final : public KeyValueClient {
 public:
  // Several clients share one adapter.
  AdapterClient(std::shared_ptr<Adapter> adapter, AdapterPlace place, RequestTrace trace = {})
      : adapter_(std::move(adapter)), place_(std::move(place)), trace_(std::move(trace)) {}

  std::string leader_hint() const override { return leader_hint_; }

 private:
  bool does_itself(const std::string& f) const override { return adapter_->does_itself(f); }
  boost::asio::awaitable<Outcome> request(const workloads::Operation& operation,
                                          std::chrono::nanoseconds timeout) override;

  const std::shared_ptr<Adapter> adapter_;
  const AdapterPlace place_;
  const RequestTrace trace_;
  std::string leader_hint_;
};

// What this reply means for this operation. Pure.
Outcome outcome_of(const workloads::Operation& operation, const AdapterReply& reply);

}  // namespace ordeal::harness
