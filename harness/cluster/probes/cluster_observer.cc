#include "harness/cluster/probes/cluster_observer.h"

#include <algorithm>
#include <atomic>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <condition_variable>
#include <map>
#include <mutex>
#include <set>
#include <thread>
#include <utility>

#include "checker/status/leader_claim.h"
#include "harness/cluster/leader/leader_tracker.h"
#include "harness/cluster/nodes/node_description.h"
#include "harness/cluster/probes/leader_claims.h"
#include "harness/cluster/probes/probe_result.h"
#include "harness/cluster/probes/reported_status.h"
#include "harness/record/results/role_history.h"
#include "harness/transport/http_connection.h"

namespace ordeal::harness {
namespace {

namespace asio = boost::asio;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr milliseconds close_poll_interval{10};
constexpr milliseconds leader_poll_timeout{300};
constexpr milliseconds command_poll_timeout{800};  // includes the start of a process
constexpr milliseconds status_poll_timeout{1000};
constexpr milliseconds query_timeout{500};
constexpr milliseconds down_node_backoff{1000};

// All polls share their ticks, so that the thread wakes once for all nodes.
steady_clock::time_point next_poll_tick(milliseconds interval) {
  const steady_clock::time_point now = steady_clock::now();
  return now - now.time_since_epoch() % interval + interval;
}

struct ObservedNode {
  explicit ObservedNode(asio::io_context& io) : recording_timer(io) {}

  // Guarded by the observer's mutex.
  std::shared_ptr<const NodeProbes> probes;
  std::int64_t life = 0;                  // how often it has ended
  std::map<ProbeKind, ProbeResult> last;  // the last usable responses in this life
  std::optional<checker::LeaderClaim> recorded_claim;
  steady_clock::time_point claim_requested;
  bool down = false;
  bool is_recorded = false;  // record_status() has been started
  std::map<ProbeKind, steady_clock::time_point> backoff_until;

  // Used only by the observer's thread.
  std::unique_ptr<HttpConnection> idle_connection;
  std::int64_t connection_life = 0;
  steady_clock::time_point status_recorded;
  asio::steady_timer recording_timer;
};

}  // namespace

struct ClusterObserver::State {
  // `running` counts the unfinished tasks of a group. The caller must hold the mutex.
  void spawn(asio::awaitable<void> task, int& running) {
    ++running;
    asio::co_spawn(io, std::move(task), [this, &running](const std::exception_ptr& reason) {
      std::unique_lock lock(mutex);
      if (!failure) failure = reason;
      if (--running > 0) return;
      lock.unlock();
      group_finished.notify_all();
    });
  }

  asio::awaitable<ProbeResult> fetch(ObservedNode& node, ProbeKind kind, milliseconds timeout) {
    std::unique_lock lock(mutex);
    const std::shared_ptr<const NodeProbes> probes = node.probes;
    ProbeResult result{.node = probes->node, .kind = kind, .life = node.life, .sent = steady_clock::now()};
    const bool backs_off = result.sent < node.backoff_until[kind];
    lock.unlock();

    const auto request = probes->requests.find(kind);
    if (request == probes->requests.end()) {
      result.answer.error = "the target file does not define this probe";
    } else if (probes->only_members && std::ranges::count(members(), probes->node) == 0) {
      result.answer = {.error = "the node is not in the group under test", .refused = true};
    } else if (backs_off) {
      result.answer = {.error = "connection refused", .refused = true};
    } else if (request->second.question.request.url.starts_with(probes->origin() + "/")) {
      std::unique_ptr<HttpConnection> connection = std::move(node.idle_connection);
      if (node.connection_life != result.life) connection.reset();
      result.reused_connection = connection != nullptr;
      result.answer = co_await ask(request->second, timeout, &connection);
      if (result.answer.status != 0) {
        node.idle_connection = std::move(connection);
        node.connection_life = result.life;
      }
    } else {  // a port that is not meant for clients may serve only one connection at a time
      result.answer = co_await ask(request->second, timeout);
    }
    result.received = clock();

    lock.lock();
    if (result.life != node.life) result.answer = {.error = "the node exited during the request"};
    if (node.down && result.answer.refused && !backs_off) node.backoff_until[kind] = result.sent + down_node_backoff;
    result.parse(*probes);
    remember(node, result);
    co_return result;
  }

  // Responses can overtake each other; the later request wins. The caller must hold the mutex.
  void remember(ObservedNode& node, const ProbeResult& result) {
    if (result.kind == ProbeKind::status ? result.status.has_value() : result.view.silent.empty()) {
      if (ProbeResult& last = node.last[result.kind]; last.sent <= result.sent) last = result;
    }
    // An unresponsive node may be slow or paused and still lead, so its claim remains until it expires.
    if (result.answer.status == 0 && !result.answer.refused) return;
    if (!node.probes->shows_leader(result.kind) || result.sent < node.claim_requested) return;
    node.claim_requested = result.sent;
    claims.withdraw(result.node);
    if (result.term) claims.add(result.node, *result.term, steady_clock::now());
  }

  // Does nothing if these probes are polled already. The caller must hold the mutex.
  void start_polling(ProbeKind kind) {
    if (!polled.insert(kind).second) return;
    for (auto& [name, node] : nodes) {
      const auto request = node.probes->requests.find(kind);
      if (request == node.probes->requests.end()) continue;
      milliseconds timeout = kind == ProbeKind::leader ? leader_poll_timeout : status_poll_timeout;
      if (request->second.question.way == ProbeSpec::Way::command) timeout = command_poll_timeout;
      spawn(poll(node, kind, timeout, node.probes->same_request(kind, ProbeKind::status)), polls);
    }
  }

  asio::awaitable<void> poll(ObservedNode& node, ProbeKind kind, milliseconds timeout, bool same_as_status) {
    asio::steady_timer timer(io);
    while (true) {
      const bool closely = kind == ProbeKind::leader && close_observers > 0;
      timer.expires_at(next_poll_tick(closely ? close_poll_interval : status_interval));
      const bool redundant = same_as_status && steady_clock::now() - node.status_recorded < status_interval * 3 / 2;
      if (closely || !redundant) {
        const ProbeResult result = co_await fetch(node, kind, timeout);
        if (kind == ProbeKind::leader && result.answer.status != 0) record_claim(node, result);
      }
      co_await timer.async_wait(asio::as_tuple(asio::use_awaitable));
    }
  }

  void record_claim(ObservedNode& node, const ProbeResult& result) {
    std::unique_lock lock(mutex);
    if (!records_claims || result.life != node.life) return;
    const bool repeats = std::exchange(node.recorded_claim, result.claim()) == result.claim();
    const auto leads = [](const auto& one) { return one.second.recorded_claim && one.second.recorded_claim->leads; };
    if (repeats && (!result.claim().leads || (!records_every_claim && std::ranges::count_if(nodes, leads) < 2))) return;
    lock.unlock();
    checker::Event event = checker::leader_event(result.claim());
    if (repeats) event.f = repeated_claim;
    record(std::move(event));
  }

  // A node may read its role and its term at different moments, and so report that it leads in a term in which it does
  // not. Two consecutive responses with the same claim rule that out, so a new claim is requested again at once.
  //
  // A new leader is polled more often, because what it commits and believes of its followers changes within a
  // heartbeat.
  asio::awaitable<void> record_status(ObservedNode& node, bool is_mapped) {
    std::optional<checker::LeaderClaim> previous;
    bool is_confirming = false;
    steady_clock::time_point elected;
    while (true) {
      const bool is_last = stopping;
      const bool is_new_leader = steady_clock::now() < elected + 2 * status_interval;
      node.recording_timer.expires_at(next_poll_tick(is_new_leader ? status_interval / 5 : status_interval));
      const ProbeResult result = co_await fetch(node, ProbeKind::status, status_poll_timeout);
      bool is_new_claim = false;
      if (result.status) {
        checker::Event event = status_event(result.node, result.life, *result.status, is_mapped);
        const std::optional<checker::LeaderClaim> claim = checker::leader_claim_of(event);
        is_new_claim = claim && claim->leads && claim != previous;
        previous = claim;
        if (is_new_claim) elected = result.sent;
        if (!is_new_claim) record(std::move(event));
        node.status_recorded = result.sent;
      }
      is_confirming = is_new_claim && !is_confirming;
      if (is_confirming) continue;
      if (is_last) co_return;
      if (!stopping) co_await node.recording_timer.async_wait(asio::as_tuple(asio::use_awaitable));
    }
  }

  // The caller must hold the mutex.
  void start_recording_status(ObservedNode& node) {
    if (record && !records_claims && !std::exchange(node.is_recorded, true))
      spawn(record_status(node, node.probes->reading.has_value()), recordings);
  }

  // The node may have dropped an idle connection without the harness noticing. That does not make it unresponsive.
  asio::awaitable<void> fetch_into(ProbeResult& result, milliseconds timeout) {
    ObservedNode& node = nodes.at(result.node);
    result = co_await fetch(node, result.kind, timeout);
    const bool broke = result.answer.status == 0 && steady_clock::now() - result.sent < timeout;
    if (broke && result.reused_connection) result = co_await fetch(node, result.kind, timeout);
  }

  std::vector<ProbeResult> fetch_all(const std::vector<nemesis::Node>& names, ProbeKind kind,
                                     milliseconds timeout = query_timeout) {
    std::vector<ProbeResult> results;
    for (const nemesis::Node& name : names) results.push_back({.node = name, .kind = kind});
    int running = 0;
    std::unique_lock lock(mutex);
    for (ProbeResult& result : results) spawn(fetch_into(result, timeout), running);
    group_finished.wait(lock, [&] { return running == 0; });
    return results;
  }

  std::vector<ProbeResult> fetch_claims(const nemesis::Nodes& except) {
    std::vector<nemesis::Node> names = members();
    std::erase_if(names, [&](const nemesis::Node& name) { return except.contains(name); });
    return fetch_all(names, ProbeKind::leader);
  }

  std::vector<ProbeKind> kinds_for(bool status, bool metrics) const {
    std::vector<ProbeKind> kinds;
    if (status && (has_status || has_leader_probe)) kinds.push_back(has_status ? ProbeKind::status : ProbeKind::leader);
    if (metrics) kinds.push_back(ProbeKind::metrics);
    return kinds;
  }

  // Constant after construction.
  std::function<std::vector<nemesis::Node>()> members;
  std::function<std::chrono::nanoseconds()> clock;
  bool has_status = false, has_leader_probe = false;
  asio::io_context io{1};
  std::map<nemesis::Node, ObservedNode> nodes;
  std::thread thread;

  std::atomic<int> close_observers = 0;
  bool stopping = false;  // used only by the observer's thread

  std::mutex mutex;  // guards everything below
  std::condition_variable group_finished;
  int polls = 0, recordings = 0;
  std::set<ProbeKind> polled;
  LeaderClaims claims;
  std::uint64_t found_term = 0;                // the highest that find_leader() has seen
  std::function<void(checker::Event)> record;  // set once, and called without the mutex
  bool records_claims = false, records_every_claim = false;
  std::exception_ptr failure;
};

ClusterObserver::ClusterObserver(const std::vector<NodeProbes>& nodes,
                                 std::function<std::vector<nemesis::Node>()> members,
                                 std::function<std::chrono::nanoseconds()> clock)
    : state_(std::make_unique<State>()) {
  state_->members = std::move(members);
  state_->clock = std::move(clock);
  for (const NodeProbes& probes : nodes) {
    state_->nodes.try_emplace(probes.node, state_->io);
    state_->has_status = probes.requests.contains(ProbeKind::status);
    state_->has_leader_probe = probes.claim.has_value();
    set_probes(probes);
  }
  if (!state_->has_leader_probe) tracker_ = std::make_unique<LeaderTracker>(state_->clock);
  state_->start_polling(ProbeKind::leader);
  state_->thread = std::thread([&io = state_->io, keep_running = asio::make_work_guard(state_->io)] { io.run(); });
}

ClusterObserver::~ClusterObserver() {
  state_->io.stop();
  state_->thread.join();
}

void ClusterObserver::set_probes(const NodeProbes& probes) {
  const std::lock_guard lock(state_->mutex);
  state_->nodes.at(probes.node).probes = std::make_shared<const NodeProbes>(probes);
}

void ClusterObserver::node_ended(const nemesis::Node& name, bool all_programs) {
  const std::lock_guard lock(state_->mutex);
  ObservedNode& node = state_->nodes.at(name);
  ++node.life;
  node.last.clear();
  if (!all_programs) return;
  node.recorded_claim.reset();
  node.down = true;
  state_->claims.withdraw(name);
  if (tracker_) tracker_->ended(name);
}

void ClusterObserver::node_started(const nemesis::Node& name) {
  const std::lock_guard lock(state_->mutex);
  state_->nodes.at(name).down = false;
  state_->nodes.at(name).backoff_until.clear();
  state_->start_recording_status(state_->nodes.at(name));
  if (tracker_) tracker_->started(name);
}

void ClusterObserver::spare(const nemesis::Node& name, milliseconds time) {
  const std::lock_guard lock(state_->mutex);
  ObservedNode& node = state_->nodes.at(name);
  for (const auto& [kind, request] : node.probes->requests) node.backoff_until[kind] = steady_clock::now() + time;
}

void ClusterObserver::forget_terms() {
  const std::lock_guard lock(state_->mutex);
  state_->found_term = 0;
}

std::int64_t ClusterObserver::life_of(const nemesis::Node& name) const {
  const std::lock_guard lock(state_->mutex);
  return state_->nodes.at(name).life;
}

std::optional<nemesis::Node> ClusterObserver::leader() const {
  if (const auto inferred = tracker_ ? tracker_->leader() : std::nullopt) return inferred->node;
  const std::lock_guard lock(state_->mutex);
  return state_->claims.leader(steady_clock::now());
}

void ClusterObserver::observe_leader_closely(bool closely) {
  state_->close_observers += closely ? 1 : -1;
}

void ClusterObserver::start_recording(std::function<void(checker::Event)> record, bool status, bool every_claim) {
  if (tracker_) tracker_->record_to(record);
  const std::vector<nemesis::Node> members = state_->members();
  const std::lock_guard lock(state_->mutex);
  state_->record = std::move(record);
  state_->records_claims = !status || !state_->has_status;
  state_->records_every_claim = every_claim;
  if (state_->records_claims) return;
  for (const nemesis::Node& name : members) {
    ObservedNode& node = state_->nodes.at(name);
    require_askable(node.probes->requests.at(ProbeKind::status).question);
    state_->start_recording_status(node);
  }
}

void ClusterObserver::stop_recording() {
  if (tracker_) tracker_->stop();
  asio::post(state_->io, [&state = *state_] {
    state.stopping = true;
    for (auto& [name, node] : state.nodes) node.recording_timer.cancel();
  });
  std::unique_lock lock(state_->mutex);
  state_->group_finished.wait(lock, [this] { return state_->recordings == 0; });
}

std::exception_ptr ClusterObserver::failure() const {
  const std::lock_guard lock(state_->mutex);
  return state_->failure || !tracker_ ? state_->failure : tracker_->failure();
}

std::map<std::string, NodeView> ClusterObserver::query(const nemesis::Nodes& nodes, bool status, bool metrics) {
  const std::vector<nemesis::Node> names(nodes.begin(), nodes.end());
  std::map<std::string, NodeView> views;
  for (const ProbeKind kind : state_->kinds_for(status, metrics)) {
    for (const ProbeResult& result : state_->fetch_all(names, kind)) result.add_to(views[result.node]);
  }
  if (status && tracker_) {
    for (const nemesis::Node& name : names) tracker_->add_role(name, views[name]);
  }
  return views;
}

std::optional<nemesis::Node> ClusterObserver::find_leader(const nemesis::Nodes& except, bool newly_elected) {
  if (tracker_) return tracker_->find_leader(except, newly_elected);
  ProbeResult best;
  for (ProbeResult& result : state_->fetch_claims(except)) {
    if (result.term > best.term) best = std::move(result);
  }
  if (!best.term) return std::nullopt;
  std::unique_lock lock(state_->mutex);
  if (*best.term <= state_->found_term) {
    return newly_elected && state_->found_term > 0 ? std::nullopt : std::optional(best.node);
  }
  state_->found_term = *best.term;
  const bool records = state_->record != nullptr;
  lock.unlock();
  // The caller may act on this leader before the next poll sees it.
  if (records) state_->record(checker::leader_event(best.claim()));
  return best.node;
}

std::vector<nemesis::Node> ClusterObserver::unresponsive(const nemesis::Nodes& except) {
  if (tracker_) return {};
  std::vector<nemesis::Node> nodes;
  for (const ProbeResult& result : state_->fetch_claims(except)) {
    if (result.answer.status == 0) nodes.push_back(result.node);
  }
  return nodes;
}

std::map<std::string, NodeView> ClusterObserver::latest(bool metrics) {
  const std::lock_guard lock(state_->mutex);
  std::map<std::string, NodeView> views;
  for (const ProbeKind kind : state_->kinds_for(/*status=*/true, metrics)) {
    state_->start_polling(kind);
    for (const auto& [name, node] : state_->nodes) {
      if (const auto last = node.last.find(kind); last != node.last.end()) {
        last->second.add_to(views[name]);
      } else {
        views[name].silent = "no response yet";
      }
    }
  }
  if (tracker_) {
    for (const auto& [name, node] : state_->nodes) tracker_->add_role(name, views[name]);
  }
  return views;
}

std::vector<StatusResponse> ClusterObserver::fetch_status(milliseconds timeout) {
  std::vector<StatusResponse> answers;
  for (const ProbeResult& result : state_->fetch_all(state_->members(), ProbeKind::status, timeout)) {
    const std::lock_guard lock(state_->mutex);
    const auto& last = state_->nodes.at(result.node).last;
    const ProbeResult& used = result.view.silent.empty() || !last.contains(result.kind) ? result : last.at(result.kind);
    answers.push_back(
        {result.node, used.received, used.view.silent.empty() ? used.answer.body : "", result.view.silent});
  }
  return answers;
}

}  // namespace ordeal::harness
