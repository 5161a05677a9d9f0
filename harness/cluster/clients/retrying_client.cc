#include "harness/cluster/clients/retrying_client.h"

#include "harness/cluster/adapter/adapter.h"
#include "harness/transport/pipelines.h"

namespace ordeal::harness {
namespace {

// The checks draw conclusions from a mismatch, an impossible reply and the error of a watch, so these must be recorded.
bool is_retryable(const workloads::Operation& operation, const Outcome& outcome) {
  return outcome.type == checker::EventType::fail && outcome.error != "mismatch" && outcome.error != abandoned_error &&
         outcome.impossible.empty() && operation.f != "watch";
}

}  // namespace

RetryingClient::RetryingClient(const std::vector<ClientOptions>& attempts, boost::asio::io_context& io)
    : adapter_(attempts.at(0).client.running) {
  for (const ClientOptions& options : attempts) routes_.push_back({options.node, make_client(options, io)});
}

std::string RetryingClient::asked_last() const {
  const std::string redirected = routes_[last_].client->asked_last();
  return redirected.empty() ? routes_[last_].node : redirected;
}

bool RetryingClient::does_itself(const std::string& f) const {
  return adapter_ && adapter_->does_itself(f);
}

boost::asio::awaitable<Outcome> RetryingClient::request(const workloads::Operation& operation,
                                                        std::chrono::nanoseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  std::chrono::nanoseconds left = timeout;
  for (last_ = 0;; ++last_) {
    Outcome outcome = co_await routes_[last_].client->invoke(operation, left);
    left = deadline - std::chrono::steady_clock::now();
    // An attempt with little time would mostly turn a definite outcome into an indeterminate one.
    if (!is_retryable(operation, outcome) || last_ + 1 == routes_.size() || left < timeout / 2) co_return outcome;
  }
}

}  // namespace ordeal::harness
