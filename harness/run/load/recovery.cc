#include "harness/run/load/recovery.h"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "harness/run/load/client_tasks.h"
#include "harness/run/load/recorded_client.h"

namespace ordeal::harness {
namespace {

namespace asio = boost::asio;
using checker::Event;
using checker::EventType;
using Clock = std::chrono::steady_clock;

RecordedClient client_of(const AskOptions& options, const Endpoint& endpoint, asio::io_context& io,
                         Recorder& recorder) {
  const ClientOptions client{.client = options.client, .node = endpoint.node, .address = endpoint.address};
  return {{client}, io, recorder};
}

asio::awaitable<void> pause(asio::steady_timer& timer) {
  timer.expires_after(pause_when_not_served);
  co_await timer.async_wait(asio::as_tuple(asio::use_awaitable));
}

// A time limit for all nodes together.
struct Bound {
  Clock::time_point began;
  std::chrono::nanoseconds within;
  std::chrono::nanoseconds timeout;  // for each request
  std::size_t missing;               // how many nodes must still answer
  std::function<bool(const std::string& node)> has_ended;

  std::chrono::nanoseconds passed() const { return Clock::now() - began; }
  bool is_over() const { return missing == 0 || passed() >= within; }
};

// The last read may have had only a moment left. Its timeout then tells less than the node's previous answer.
bool was_cut_short(const Event& completion, bool had_less_than_its_timeout) {
  return had_less_than_its_timeout && (completion.error == "timeout" || completion.error == "connect-timeout");
}

asio::awaitable<void> read_until_served(RecordedClient& client, ClientProcess process, const workloads::Operation& read,
                                        Bound& bound, NodeRecovery& recovery, const std::vector<NodeRecovery>& all) {
  asio::steady_timer timer(co_await asio::this_coro::executor);
  while (!bound.is_over()) {
    std::chrono::nanoseconds remaining = bound.within - bound.passed();
    Event completion = co_await client.invoke(process, read, std::min(bound.timeout, remaining));
    ++recovery.attempts;
    if (completion.type == EventType::ok) {
      recovery.after = bound.passed();
      if (bound.missing > 0) --bound.missing;
      co_return;
    }
    const bool any_serves = std::ranges::any_of(all, [](const NodeRecovery& node) { return node.after.has_value(); });
    if (completion.error == not_leader && any_serves) {
      recovery.excused = "it is responding and defers reads to the leader, which has recovered";
      if (bound.missing > 0) --bound.missing;
      co_return;
    }
    if (!was_cut_short(completion, remaining < bound.timeout) || recovery.last_error.empty()) {
      recovery.last_error = completion.error;
      recovery.last_failure = completion.index;
    }
    recovery.ended = bound.has_ended && bound.has_ended(recovery.node);
    if (recovery.ended) co_return;
    co_await pause(timer);
  }
}

}  // namespace

RecoveryReport await_recovery(const AskOptions& options, const workloads::Operation& read,
                              std::chrono::nanoseconds within, Recorder& recorder, std::optional<std::size_t> enough) {
  RecoveryReport report;
  ProcessNumbers processes(options.first_process);
  ClientTasks tasks;
  std::vector<RecordedClient> clients;
  for (const Endpoint& endpoint : options.endpoints) {
    clients.push_back(client_of(options, endpoint, tasks.io(), recorder));
    report.nodes.push_back({endpoint.node, std::nullopt, 0, ""});
  }
  Bound bound{Clock::now(), within, options.timeout, enough.value_or(clients.size()), options.has_ended};
  for (std::size_t i = 0; i < clients.size(); ++i) {
    tasks.add(read_until_served(clients[i], ClientProcess(processes), read, bound, report.nodes[i], report.nodes));
  }
  tasks.run();
  report.next_process = processes.first_unused();
  return report;
}

}  // namespace ordeal::harness
