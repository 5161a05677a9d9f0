#include "harness/run/load/load.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cassert>
#include <cmath>
#include <mutex>
#include <thread>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "harness/cluster/clients/classify.h"
#include "harness/run/load/recorded_client.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/transport/pipelines.h"
#include "nemesis/plan/draw.h"

namespace ordeal::harness {
namespace {

namespace asio = boost::asio;
using checker::Event;
using checker::EventType;
using Clock = std::chrono::steady_clock;

// With a given rate, operations that are late by at most this much are still done. Later ones are dropped, so that no
// burst follows a stall.
constexpr std::chrono::milliseconds slot_credit{20};
constexpr std::chrono::milliseconds hurried_pause{10};  // between the operations of a client that ignores the rate

// How long client `slot` waits for an answer. The nodes get their clients in rounds, each more patient than the last.
std::chrono::nanoseconds patience_of(std::size_t slot, const LoadOptions& options) {
  const auto& [least, most] = options.timeout;
  const std::size_t rounds = (static_cast<std::size_t>(options.clients) - 1) / options.endpoints.size();
  if (rounds == 0 || least == most) return most;
  const std::size_t round = slot / options.endpoints.size();
  const double share = static_cast<double>(round) / static_cast<double>(rounds);
  const double factor = std::pow(static_cast<double>(most.count()) / static_cast<double>(least.count()), share);
  return std::chrono::nanoseconds(static_cast<std::int64_t>(static_cast<double>(least.count()) * factor));
}

// The first client of the group that shares its connections with client `slot`. Most servers execute the requests of a
// connection one after the other, so larger groups would time out.
std::size_t group_of(std::size_t slot, const LoadOptions& options) {
  const std::size_t nodes = options.endpoints.size(), group_size = options.behaviors.pipeline ? 4 : 1;
  return slot - slot / nodes % group_size * nodes;
}

std::vector<ClientOptions> attempts_of_client(std::size_t slot, const LoadOptions& options,
                                              const std::shared_ptr<Pipelines>& pipelines) {
  const std::size_t nodes = options.endpoints.size();
  const bool retries = options.behaviors.retry;
  std::vector<ClientOptions> attempts;
  for (std::size_t attempt = 0; attempt < (retries ? 3U : 1U); ++attempt) {
    const std::size_t at = (options.fails_over ? slot + attempt : slot) % nodes;
    // The first clients of the nodes use different read modes, so that no mode is used only by patient clients.
    const std::size_t turn = slot / nodes + slot % nodes;
    ClientOptions client{.client = options.client,
                         .node = options.endpoints[at].node,
                         .address = options.endpoints[at].address,
                         .read_mode = options.read_modes[turn % options.read_modes.size()],
                         .value_bytes = options.value_bytes,
                         .pipelines = pipelines};
    for (std::size_t j = 1; j < nodes; ++j) client.retry_at.push_back(options.endpoints[(at + j) % nodes].address);
    // By default, half of the clients of each node retry what was not answered, and the others leave it indeterminate.
    if (retries || (slot / nodes + slot) % 2 == 1) client.session = fmt::format("client-{}", slot);
    if (attempt > 0) client.session += fmt::format("-retry{}", attempt);
    attempts.push_back(std::move(client));
  }
  return attempts;
}

// Draws when clients work and when they rest, from the begin of the load on.
class Rhythm {
 public:
  Rhythm(const std::optional<Bursts>& bursts, std::uint64_t seed) : bursts_(bursts), draw_(seed) {}

  void begin(Clock::time_point now) { rest_ends_ = now; }

  // When the next operation may begin: now, or at the end of a rest. `now` must never fall.
  Clock::time_point next(Clock::time_point now) {
    if (!bursts_) return now;
    while (rest_ends_ <= now) {
      burst_ends_ = rest_ends_ + draw_.between(bursts_->lasting.least, bursts_->lasting.most);
      rest_ends_ = burst_ends_ + draw_.between(bursts_->apart.least, bursts_->apart.most);
    }
    return now < burst_ends_ ? now : rest_ends_;
  }

 private:
  const std::optional<Bursts> bursts_;
  nemesis::Draw draw_;
  Clock::time_point burst_ends_, rest_ends_;
};

}  // namespace

// Members without a comment are used only by the loop's thread once start() was called.
struct Load::State {
  State(LoadOptions given, workloads::Generator& drawn_from, Recorder& written_to);

  asio::awaitable<void> run_client(std::size_t slot, ClientProcess process);
  asio::awaitable<void> await_burst(std::size_t slot);
  asio::awaitable<void> take_slot(std::size_t client, bool is_urgent);
  void end_operation(const Event& completion);
  void collect_retired_keys(const std::string& returned_key);
  bool is_needed(std::size_t slot) const;
  bool note_invocation(std::size_t slot);
  void note_completion(std::size_t slot, const Event& completion);
  void begin_stop();
  void fail(std::exception_ptr reason);

  const LoadOptions options;
  workloads::Generator& generator;
  Recorder& recorder;

  asio::io_context io{1};
  std::vector<RecordedClient> clients;
  std::vector<asio::steady_timer> timers;  // one for each client, for its pauses
  bool stopping = false;
  Rhythm rhythm;
  Clock::time_point next_slot;
  std::unordered_map<std::size_t, Clock::time_point> group_slots;  // the last slot for which each group waited
  std::unordered_map<std::string, std::uint64_t> open_by_key;
  std::unordered_set<std::string> retired_but_open;

  ProcessNumbers processes;
  std::atomic<bool> paused = false;
  std::atomic<std::uint64_t> ok{0}, failed{0}, info{0}, open{0}, written{0};

  mutable std::mutex mutex;  // guards the next four
  ClientProgress progress;
  bool begins_catch_up = false;
  std::vector<std::string> retired_keys;
  std::exception_ptr failure;

  std::thread thread;  // used only by the thread that calls start() and stop()
};

Load::State::State(LoadOptions given, workloads::Generator& drawn_from, Recorder& written_to)
    : options(std::move(given)),
      generator(drawn_from),
      recorder(written_to),
      rhythm(options.bursts, options.seed),
      processes(options.first_process) {
  assert(options.clients > 0 && !options.endpoints.empty() && !options.read_modes.empty());
  const ClientBehaviors& behaviors = options.behaviors;
  std::vector<std::shared_ptr<Pipelines>> groups(static_cast<std::size_t>(options.clients));
  for (std::size_t i = 0; i < groups.size(); ++i) {
    std::shared_ptr<Pipelines>& pipelines = groups[group_of(i, options)];
    if (!pipelines && (behaviors.pipeline || behaviors.abandon))
      pipelines = std::make_shared<Pipelines>(behaviors.abandon);
    clients.emplace_back(attempts_of_client(i, options, pipelines), io, recorder);
    timers.emplace_back(io);
  }
}

asio::awaitable<void> Load::State::run_client(std::size_t slot, ClientProcess process) {
  // The client ends with this coroutine, so that the loop does not wait for responses to abandoned requests.
  RecordedClient client = std::move(clients[slot]);
  bool has_abandoned = false;
  asio::steady_timer& timer = timers[slot];
  const std::chrono::nanoseconds patience = patience_of(slot, options);
  const auto is_used = [&] {
    return !options.is_used || options.is_used(options.endpoints[slot % options.endpoints.size()].node);
  };
  while (true) {
    co_await await_burst(slot);
    if (!is_needed(slot) && is_used()) co_await take_slot(slot, has_abandoned);
    if (stopping) co_return;
    if (!is_used()) {
      timer.expires_after(hurried_pause);
      co_await timer.async_wait(asio::as_tuple(asio::use_awaitable));
      continue;
    }
    ++open;  // first, so that whoever has paused the load and then sees no open operation can rely on it
    if (paused) {
      --open;
      continue;
    }
    const bool is_hurried = note_invocation(slot);
    workloads::Operation operation = fitted_to(options.client, generator.next(process.number()));
    ++open_by_key[operation.key];
    Event completion = co_await client.invoke(process, operation, is_hurried ? options.timeout.most : patience);
    end_operation(completion);
    note_completion(slot, completion);
    has_abandoned = completion.error == abandoned_error;
    if ((was_not_served(completion) || is_hurried) && !has_abandoned && !stopping) {
      timer.expires_after(was_not_served(completion) ? pause_when_not_served : hurried_pause);
      co_await timer.async_wait(asio::as_tuple(asio::use_awaitable));
    }
  }
}

bool Load::State::is_needed(std::size_t slot) const {
  const std::lock_guard lock(mutex);
  return !paused && progress.is_needed(slot);
}

// Returns whether the operation is needed for the expected progress.
bool Load::State::note_invocation(std::size_t slot) {
  const std::lock_guard lock(mutex);
  if (std::exchange(begins_catch_up, false)) generator.begin_catch_up();
  progress.invoked(slot);
  return progress.is_needed(slot);
}

void Load::State::note_completion(std::size_t slot, const Event& completion) {
  const std::lock_guard lock(mutex);
  progress.completed(slot, completion, generator.streams_behind());
}

asio::awaitable<void> Load::State::await_burst(std::size_t slot) {
  asio::steady_timer& timer = timers[slot];
  while (!stopping && !is_needed(slot)) {
    const Clock::time_point now = Clock::now(), begin = paused ? now + pause_when_not_served : rhythm.next(now);
    if (begin <= now) co_return;
    timer.expires_at(begin);
    co_await timer.async_wait(asio::as_tuple(asio::use_awaitable));
  }
}

// At a low rate, requests would hardly ever meet on a connection. So a client uses its slot early: together with the
// others of its group, or immediately if it `is_urgent` to follow an abandoned request.
asio::awaitable<void> Load::State::take_slot(std::size_t client, bool is_urgent) {
  if (options.rate <= 0) co_return;
  Clock::time_point now = Clock::now();
  Clock::time_point slot = std::max(next_slot, now - slot_credit);
  next_slot = slot + std::chrono::duration_cast<Clock::duration>(std::chrono::duration<double>(1 / options.rate));
  if (slot <= now || stopping || is_urgent) co_return;
  Clock::time_point& group_slot = group_slots[group_of(client, options)];
  if (group_slot <= now) group_slot = slot;
  asio::steady_timer& timer = timers[client];
  timer.expires_at(group_slot);
  co_await timer.async_wait(asio::as_tuple(asio::use_awaitable));
}

void Load::State::end_operation(const Event& completion) {
  if (completion.type == EventType::ok) ++ok;
  if (completion.type == EventType::ok && operation_kind(completion.f) != OperationKind::read) ++written;
  if (completion.type == EventType::fail) ++failed;
  if (completion.type == EventType::info) ++info;
  --open;
  generator.returned(completion);
  collect_retired_keys(completion.key.value_or(""));  // a transaction has no key
}

void Load::State::collect_retired_keys(const std::string& returned_key) {
  for (std::string& key : generator.take_retired_keys()) retired_but_open.insert(std::move(key));
  auto count = open_by_key.find(returned_key);
  if (--count->second == 0) open_by_key.erase(count);
  std::erase_if(retired_but_open, [this](const std::string& key) {
    if (open_by_key.contains(key)) return false;
    std::lock_guard lock(mutex);
    retired_keys.push_back(key);
    return true;
  });
}

void Load::State::begin_stop() {
  stopping = true;
  for (asio::steady_timer& timer : timers) timer.cancel();
}

void Load::State::fail(std::exception_ptr reason) {
  {
    std::lock_guard lock(mutex);
    if (!failure) failure = std::move(reason);
  }
  begin_stop();
}

Load::Load(LoadOptions options, workloads::Generator& generator, Recorder& recorder)
    : state_(std::make_unique<State>(std::move(options), generator, recorder)) {}

Load::~Load() {
  stop();
}

void Load::start() {
  State& state = *state_;
  assert(!state.thread.joinable());
  state.next_slot = Clock::now();
  state.rhythm.begin(state.next_slot);
  for (std::size_t i = 0; i < state.clients.size(); ++i) {
    asio::co_spawn(state.io, state.run_client(i, ClientProcess(state.processes)), [&state](std::exception_ptr reason) {
      if (reason) state.fail(std::move(reason));
    });
  }
  state.thread = std::thread([&state] { state.io.run(); });
}

void Load::set_paused(bool paused) {
  state_->paused = paused;
}

void Load::expect_progress(const std::set<std::string>& nodes) {
  State& state = *state_;
  const std::lock_guard lock(state.mutex);
  state.progress = ClientProgress();
  if (state.paused || nodes.empty()) return;
  state.begins_catch_up = true;
  for (std::size_t slot = 0; slot < state.clients.size(); ++slot) {
    const std::string& node = state.options.endpoints[slot % state.options.endpoints.size()].node;
    if (nodes.contains(node)) state.progress.expect(slot, node);
  }
  asio::post(state.io, [&state] {
    state.next_slot = Clock::now();
    for (asio::steady_timer& timer : state.timers) timer.cancel();
  });
}

LoadProgress Load::progress() const {
  const std::lock_guard lock(state_->mutex);
  return state_->progress.progress();
}

void Load::begin_stop() {
  asio::post(state_->io, [state = state_.get()] { state->begin_stop(); });
}

void Load::stop() {
  if (!state_->thread.joinable()) return;
  begin_stop();
  state_->thread.join();
}

LoadCounts Load::counts() const {
  return {state_->ok, state_->failed, state_->info, state_->open, state_->written};
}

std::vector<std::string> Load::take_retired_keys() {
  std::lock_guard lock(state_->mutex);
  return std::exchange(state_->retired_keys, {});
}

ProcessNumbers& Load::processes() {
  return state_->processes;
}

std::exception_ptr Load::failure() const {
  std::lock_guard lock(state_->mutex);
  return state_->failure;
}

}  // namespace ordeal::harness
