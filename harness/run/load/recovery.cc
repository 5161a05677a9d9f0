#include "harness/run/load/recovery.h"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cassert>
#include <exception>

#include "harness/run/load/recorded_client.h"

namespace ordeal::harness {
namespace {

namespace asio = boost::asio;
using checker::Event;
using checker::EventType;
using Clock = std::chrono::steady_clock;

constexpr int attempts_at_a_final_read = 4;
constexpr std::size_t final_readers_per_node = 4;

RecordedClient client_of(const AskOptions& options, const Endpoint& endpoint, asio::io_context& io,
                         Recorder& recorder) {
  const ClientOptions client{.client = options.client, .node = endpoint.node, .address = endpoint.address};
  return {{client}, io, recorder};
}

asio::awaitable<void> pause(asio::steady_timer& timer) {
  timer.expires_after(pause_when_not_served);
  co_await timer.async_wait(asio::as_tuple(asio::use_awaitable));
}

// Runs several tasks on one loop until all have ended. If one throws, the others still finish (each request has a
// deadline), and then the first exception is rethrown.
class Tasks {
 public:
  asio::io_context& io() { return io_; }

  void add(asio::awaitable<void> task) {
    asio::co_spawn(io_, std::move(task), [this](std::exception_ptr reason) {
      if (reason && !failure_) failure_ = std::move(reason);
    });
  }

  void run() {
    io_.run();
    if (failure_) std::rethrow_exception(failure_);
  }

 private:
  asio::io_context io_{1};
  std::exception_ptr failure_;
};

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
    }
    recovery.ended = bound.has_ended && bound.has_ended(recovery.node);
    if (recovery.ended) co_return;
    co_await pause(timer);
  }
}

// The reads that are still to be done, shared by all readers of a loop.
struct Worklist {
  const std::vector<workloads::Operation>& reads;
  const std::function<void(std::size_t done)>& progress;
  std::size_t next = 0;
};

// A reader with a client for every node. It begins with a node of its own, and goes to the next one when a read fails.
struct FinalReader {
  ClientProcess process;
  std::vector<RecordedClient> clients{};
  std::size_t at = 0;
  std::chrono::nanoseconds timeout{0};
};

asio::awaitable<bool> read_once(FinalReader& reader, const workloads::Operation& read) {
  asio::steady_timer timer(co_await asio::this_coro::executor);
  for (int attempt = 0; attempt < attempts_at_a_final_read; ++attempt) {
    Event completion = co_await reader.clients[reader.at].invoke(reader.process, read, reader.timeout);
    if (completion.type == EventType::ok) co_return true;
    reader.at = (reader.at + 1) % reader.clients.size();
    co_await pause(timer);
  }
  co_return false;
}

asio::awaitable<void> read_worklist(FinalReader& reader, Worklist& worklist,
                                    std::vector<workloads::Operation>& undone) {
  while (worklist.next < worklist.reads.size()) {
    if (worklist.progress) worklist.progress(worklist.next);
    const workloads::Operation& read = worklist.reads[worklist.next++];
    bool was_read = co_await read_once(reader, read);
    if (!was_read) undone.push_back(read);
  }
}

}  // namespace

RecoveryReport await_recovery(const AskOptions& options, const workloads::Operation& read,
                              std::chrono::nanoseconds within, Recorder& recorder, std::optional<std::size_t> enough) {
  RecoveryReport report;
  ProcessNumbers processes(options.first_process);
  Tasks tasks;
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

FinalReads final_reads(const AskOptions& options, const std::vector<workloads::Operation>& reads, Recorder& recorder,
                       const std::function<void(std::size_t done)>& progress) {
  assert(!options.endpoints.empty());
  FinalReads result;
  ProcessNumbers processes(options.first_process);
  Tasks tasks;
  Worklist worklist{reads, progress};
  std::vector<FinalReader> readers;
  while (readers.size() < std::min(reads.size(), options.endpoints.size() * final_readers_per_node)) {
    readers.push_back({.process = ClientProcess(processes)});
  }
  for (FinalReader& reader : readers) {
    for (const Endpoint& endpoint : options.endpoints) {
      reader.clients.push_back(client_of(options, endpoint, tasks.io(), recorder));
    }
    reader.at = static_cast<std::size_t>(&reader - readers.data()) % options.endpoints.size();
    reader.timeout = options.timeout;
    tasks.add(read_worklist(reader, worklist, result.undone));
  }
  tasks.run();
  result.next_process = processes.first_unused();
  return result;
}

}  // namespace ordeal::harness
