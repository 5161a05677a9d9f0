#include "harness/run/executor/bulk_clients.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <deque>
#include <thread>
#include <utility>

#include "harness/spec/script/reserved_keys.h"
#include "os/open_file_limit.h"

namespace ordeal::harness {

// What the clients of one step share. In an unnamed namespace, GCC would warn about the coroutine frame that uses it.
struct BulkJob {
  script::Bulk step;
  ClientOptions options;
  std::stop_token stop;
  checker::GroupKeys group;
  std::uint64_t clients = 0;  // that have not ended
  std::chrono::steady_clock::time_point deadline = std::chrono::steady_clock::now() + step.within;
  std::uint64_t started = 0;  // requests
  BulkCounts counts{};
  std::deque<boost::asio::steady_timer> pauses{};  // one per client
  bool is_ending = false;
  std::exception_ptr failure{};
  std::promise<BulkCounts> result{};

  bool has_more() const {
    return !is_ending && started < step.count && !stop.stop_requested() && std::chrono::steady_clock::now() < deadline;
  }

  void count(const checker::Event& completion) {
    using enum checker::EventType;
    ++(completion.type == ok ? counts.ok : completion.type == fail ? counts.fail : counts.info);
    if (completion.type != ok) counts.last_error = completion.error;
  }

  void end_client(const std::exception_ptr& error) {
    if (error) failure = error;
    if (!std::exchange(is_ending, true)) {
      for (boost::asio::steady_timer& timer : pauses) timer.cancel();
    }
    if (--clients == 0) failure ? result.set_exception(failure) : result.set_value(counts);
  }
};

struct BulkClients::State {
  State(Recorder& history, ProcessNumbers& numbers) : recorder(history), processes(numbers) {}

  boost::asio::awaitable<void> run_client(BulkJob& job) {
    constexpr std::chrono::milliseconds longest_pause{500};
    const script::Bulk& step = job.step;
    ClientProcess process(processes);
    if (step.sessions) job.options.session = fmt::format("bulk-{}", process.number());
    RecordedClient client({job.options}, io, recorder);
    boost::asio::steady_timer& timer = job.pauses.emplace_back(io);
    workloads::Operation operation{.f = typical_call(step).f, .key = {}, .value = {}};
    for (std::chrono::milliseconds delay{0}; job.has_more();) {
      const std::uint64_t key = step.first_key + job.started++ % step.keys;
      operation.key = job.group.place(bulk_key(key));
      if (step.kind == script::Bulk::Kind::write) operation.value = ++last_value;
      const checker::Event completion = co_await client.invoke(process, operation, step.timeout);
      job.count(completion);
      if (!was_not_served(completion)) {
        delay = {};
      } else if (job.has_more()) {
        delay = std::clamp(2 * delay, pause_when_not_served, longest_pause);
        timer.expires_at(std::min(job.deadline, std::chrono::steady_clock::now() + delay));
        co_await timer.async_wait(boost::asio::as_tuple(boost::asio::use_awaitable));
      }
    }
  }

  Recorder& recorder;
  ProcessNumbers& processes;
  // A redirected client has several connections, and the rest of the run needs descriptors too.
  const std::uint64_t max_clients = os::raise_open_file_limit(65536) / 4;
  std::atomic<std::uint64_t> clients = 0;
  std::int64_t last_value = 1'000'000'000;  // the largest that another step can write; used only by the loop's thread
  boost::asio::io_context io{1};
  std::jthread thread;  // ends after `work`
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{io.get_executor()};
};

BulkClients::BulkClients(Recorder& recorder, ProcessNumbers& processes)
    : state_(std::make_unique<State>(recorder, processes)) {
  state_->thread = std::jthread([&io = state_->io] { io.run(); });
}

BulkClients::~BulkClients() = default;

std::future<BulkCounts> BulkClients::send(const script::Bulk& step, ClientOptions options, std::stop_token stop,
                                          const checker::GroupKeys& group) {
  State& state = *state_;
  const std::uint64_t available = state.max_clients - std::min(state.max_clients, state.clients.load());
  const std::uint64_t clients = std::max<std::uint64_t>(1, std::min({step.concurrency, step.count, available}));
  state.clients += clients;
  options.session_per_request = step.sessions;
  const auto job = std::make_shared<BulkJob>(BulkJob{step, std::move(options), std::move(stop), group, clients});
  std::future<BulkCounts> result = job->result.get_future();
  for (std::uint64_t i = 0; i < clients; ++i) {
    boost::asio::co_spawn(state.io, state.run_client(*job), [&state, job](const std::exception_ptr& error) {
      --state.clients;
      job->end_client(error);
    });
  }
  return result;
}

}  // namespace ordeal::harness
