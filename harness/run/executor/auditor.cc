// When replicas are audited in the background, and what follows a doubt.

#include "harness/run/executor/auditor.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checker/status/affected.h"
#include "checker/status/leader_claim.h"
#include "harness/record/events/inferred_leader.h"
#include "harness/record/events/operations.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/verdict/run_checks.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t routine_keys = 96, most_repeated_reads = 3;
constexpr std::uint64_t routine_bytes = 1 << 20;

// Empty if the event is none of a fault. A change of the members concerns all nodes.
std::vector<std::string> nodes_disturbed_by(const checker::Event& event, const std::vector<std::string>& all) {
  const std::optional<checker::Affected> fault = checker::affected_by(event);
  if (!fault || event.value.text_at("phase") != "healed") return {};
  if (fault->voters || event.value.field_or<bool>("operation")) return all;
  std::vector<std::string> nodes = strings_in(event.value.find("nodes"));
  for (const char* links : {"grudge", "links"}) {
    for (const auto& [receiver, senders] : event.value.field_or<checker::Map>(links)) nodes.push_back(receiver);
  }
  return nodes;
}

}  // namespace

Auditor::Auditor(const RunContext& run, const Membership& membership)
    : run_(run),
      membership_(membership),
      options_(audit_options(run.script.settings, run.target)),
      has_local_reads_(why_not_able(run.target.client, "read", "local").empty()) {
  run_.environment.recorder.listen(this, [this](const checker::Event& event) { observe(event); });
}

Auditor::~Auditor() {
  run_.environment.recorder.unlisten(this);
  must_stop_ = true;
  task_.reset();
}

void Auditor::start() {
  const script::Script& script = run_.script;
  // Its reads and keys would count as the growth that such a test measures.
  if (!script.exploratory || script::has_step<script::Resources>(script)) return;
  if (std::ranges::count(script.settings.checks, "liveness") == 0 ||
      !why_not_able(run_.target.client, "read", "linearizable").empty())
    return;
  must_stop_ = false;
  auto task = run_.environment.scheduler.start([this] { return work(); });
  locked([&] { task_ = std::move(task); });
}

void Auditor::stop() {
  if (!run_.must_end() && !failure()) checkpoint(/*is_caught_up=*/false);
  await_doubts();
  must_stop_ = true;
  const std::exception_ptr failed = failure();
  locked([&] { return std::move(task_); }).reset();
  hold(false);
  if (failed) std::rethrow_exception(failed);
}

std::exception_ptr Auditor::failure() const {
  return task_ ? task_->failure() : nullptr;
}

void Auditor::await_doubts() {
  if (!task_) repeat_outdated_read();
  if (is_holding_) run_.poll(Duration::max(), [this] { return Observation{.holds = !is_holding_ || failure()}; });
}

void Auditor::checkpoint(bool is_caught_up) {
  if (!task_) return;
  // Without local reads, the leader's state is the only one to read.
  if (!has_local_reads_ && locked([&] { return !due_.empty(); })) run_.find_leader();
  wants_own_keys_ = is_caught_up;
  awaits_checkpoint_ = true;
  task_->wake();
  const Time deadline = run_.now() + 1s;
  for (Duration pause = 0ms; awaits_checkpoint_ && run_.now() < deadline; pause = 1ms)
    run_.environment.scheduler.sleep(pause);
}

void Auditor::hold(bool is_held) {
  is_holding_ = is_held;
  run_.clients.hold_load(is_held);
  run_.faults.hold(is_held);
}

void Auditor::make_due(const std::string& node, Duration time) {
  if (node == nemesis::clients_name) return;
  due_[node] = {.since = time};
  if (task_) task_->wake();
}

void Auditor::observe(const checker::Event& event) {
  const std::lock_guard lock(mutex_);
  check_.observe(event);
  const std::optional<checker::Probe> probe = checker::probe_of(event);
  const checker::Event& end = probe ? probe->completion : event;
  if (event.type == checker::EventType::invoke) calls_[event.process] = event.time;
  const auto call =
      event.type != checker::EventType::invoke ? calls_.extract(event.process) : decltype(calls_)::node_type();
  if (end.type == checker::EventType::ok && end.key && (probe || call) && check_.writes().follows(*end.key)) {
    const Duration began = probe ? probe->call.time : call.mapped();
    if (end.f != "read" && !end.value.is_nil()) {
      newest_write_ = {*end.key, began};
      for (auto& [node, due] : due_) {
        if (began <= due.since || !due.first_write.key.empty()) continue;
        due = {.since = due.since, .first_write = newest_write_};
        if (task_) task_->wake();
      }
    } else if (end.f == "read" && !probe && !is_holding_ && options_.is_linearizable &&
               stale_keys_.size() < most_repeated_reads && !check_.writes().is_current(*end.key, end.value, began)) {
      stale_keys_.push_back(*end.key);
      if (!task_) return;
      is_holding_ = true;
      run_.clients.hold_load(true);
      task_->wake();
    }
  }
  if (event.process != checker::nemesis_process) return;
  for (const std::string& node : nodes_disturbed_by(event, all_names_)) make_due(node, event.time);
  if (const auto exit = exit_of(event)) make_due(exit->node, event.time);
  std::pair<std::string, std::int64_t> leader = leader_;
  if (const auto claim = checker::leader_claim_of(event); claim && claim->leads && claim->term >= leader_.second)
    leader = {claim->node, claim->term};
  if (const auto inferred = inferred_leader_of(event); inferred && !inferred->node.empty())
    leader.first = inferred->node;
  if (std::exchange(leader_, leader) == leader) return;
  for (const std::string& node : all_names_) make_due(node, event.time);
}

// A request might end a server that has been removed.
nemesis::Nodes Auditor::readable_nodes() const {
  const nemesis::Cluster& cluster = run_.environment.cluster;
  const nemesis::Roster roster = run_.faults.roster();
  nemesis::Nodes absent;
  for (const FaultState& fault : run_.faults.active()) {
    if (nemesis::effect_of(fault.step.fault) == nemesis::Effect::frozen)
      absent.insert(fault.aim.nodes.begin(), fault.aim.nodes.end());
    for (const auto& [receiver, senders] : fault.aim.grudge) {
      if (senders.contains(std::string(nemesis::clients_name))) absent.insert(receiver);
      if (receiver == nemesis::clients_name) absent.insert(senders.begin(), senders.end());
    }
  }
  nemesis::Nodes readable;
  for (const nemesis::Node& node : cluster.members()) {
    const bool may_be_removed =
        roster.removed.contains(node) || roster.open_requests.contains(node) || roster.reserved == node;
    const bool serves = has_local_reads_ ? has_duty(run_.target, node, &Role::serves) : cluster.leader() == node;
    if (serves && !may_be_removed && !absent.contains(node) && !cluster.processes(node).empty()) readable.insert(node);
  }
  return readable;
}

Scheduler::Time Auditor::work() {
  if (must_stop_) return Scheduler::never;
  const bool is_checkpoint = awaits_checkpoint_;
  repeat_outdated_read();
  const nemesis::Nodes readable = readable_nodes();
  const bool is_busy = run_.clients.has_running_load();
  // Under load one more write hides nothing, and the load may have no registers.
  const bool lacks_write = locked([&] {
    for (auto& [node, due] : due_) due.next = is_checkpoint ? Duration(0) : due.next;
    return std::ranges::any_of(due_, [&](const auto& one) {
      return readable.contains(one.first) && one.second.first_write.key.empty() && now() > one.second.since + 20ms;
    });
  });
  if (lacks_write && is_busy && has_local_reads_ && run_.environment.cluster.leader()) write_own_keys();
  const nemesis::Nodes pending = audit_due_nodes(readable, is_busy || is_checkpoint);
  const bool may_add = is_checkpoint ? wants_own_keys_ || batches_ == 0
                                     : is_busy && pending.empty() && run_.environment.cluster.leader();
  if (may_add && now() >= next_batch_ && !run_.has_active_fault()) add_own_keys();
  if (is_checkpoint) awaits_checkpoint_ = false;
  Duration next = now() + (is_busy && !pending.empty() ? 25ms : 250ms);
  locked([&] {
    for (const nemesis::Node& node : pending) {
      if (due_.contains(node) && !due_.at(node).was_read && due_.at(node).next > 0s)
        next = std::min(next, due_.at(node).next);
    }
  });
  return run_.now() + std::max<Duration>(next - now(), 1ms);
}

// Returns the nodes that are still due.
nemesis::Nodes Auditor::audit_due_nodes(const nemesis::Nodes& readable, bool may_write) {
  std::map<nemesis::Node, Due> due = locked([&] { return due_; });
  std::erase_if(due, [&](const auto& one) { return !readable.contains(one.first); });
  const SeenWrite newest = locked([&] { return newest_write_; });
  nemesis::Nodes pending, tried, ready, lagging;
  std::vector<std::string> keys{newest.key};
  for (const auto& [node, state] : due) {
    pending.insert(node);
    const bool expects_write = has_local_reads_ && state.first_write.key.empty() && now() < state.since + 100ms &&
                               run_.clients.has_running_load();
    if (state.was_read || state.next > now() || newest.key.empty() || expects_write) continue;
    tried.insert(node);
    const std::string& key = state.first_write.key;
    if (!key.empty() && std::ranges::count(keys, key) == 0) keys.push_back(key);
  }
  if (tried.empty()) return pending;

  checker::Audit audit{.is_local = has_local_reads_};
  std::vector<Doubt> doubts = read(tried, keys, audit, /*lists_members=*/false);
  // A value that was written twice, or deleted since, shows no progress. It is enough that the values are current.
  const auto has_caught_up = [&](const nemesis::Node& node) {
    const SeenWrite& awaited = due.at(node).first_write.key.empty() ? newest : due.at(node).first_write;
    return std::ranges::count(doubts, node, &Doubt::node) == 0 ||
           locked([&] { return check_.progress(node); }) >= awaited.began;
  };
  for (const checker::Replica& replica : audit.replicas) {
    if (!replica.error.empty()) continue;
    if (!has_local_reads_ || has_caught_up(replica.node)) {
      ready.insert(replica.node);
    } else if (const Due& state = due.at(replica.node); state.pause > 0s && !state.was_read_while_lagging) {
      lagging.insert(replica.node);
    }
  }
  doubts.clear();
  nemesis::Nodes compared = ready;
  if (!ready.empty()) {
    std::vector<std::string> more = choose_keys(routine_keys, routine_bytes);
    std::erase_if(more, [&](const std::string& key) { return std::ranges::count(keys, key) > 0; });
    const bool needs_reference = !options_.is_linearizable || locked([&] {
      return !std::ranges::all_of(more, [&](const auto& key) { return check_.writes().follows(key); });
    });
    // Unless the members have changed, a sample of their lists suffices.
    const bool lists_members =
        has_local_reads_ && run_.target.members && (run_.faults.roster().revision > 0 || samples_ % 4 == 0);
    nemesis::Node witness;
    for (const nemesis::Node& node : readable) {
      const bool is_needed = has_local_reads_ && (needs_reference || lists_members) && compared.size() < 2;
      if (is_needed && compared.insert(node).second && !needs_reference) witness = node;
    }
    keys.insert(keys.end(), more.begin(), more.end());
    doubts = read(compared, keys, audit, lists_members, witness);
  }
  locked([&] {
    for (const nemesis::Node& node : tried) {
      Due& state = due_.at(node);
      if (state.since != due.at(node).since || state.first_write.key != due.at(node).first_write.key) continue;
      const auto replica = std::ranges::find(audit.replicas, node, &checker::Replica::node);
      // A node that is past its event may lag behind the load for ever. Any other doubt needs another read.
      const auto is_unexplained = [&](const Doubt& one) {
        return one.node == node && !one.key.empty() && (!may_write || check_.progress(node) <= state.since);
      };
      state.was_read = ready.contains(node) && replica->error.empty() && std::ranges::none_of(doubts, is_unexplained);
      state.was_read_while_lagging |= lagging.contains(node);
      state.pause = std::clamp<Duration>(3 * state.pause, 8ms, 400ms);
      state.next = now() + state.pause;
      if (!state.was_read || (state.first_write.key.empty() && has_local_reads_)) continue;
      due_.erase(node);
      pending.erase(node);
    }
  });
  if (!doubts.empty()) investigate(compared, std::move(doubts), may_write);
  if (!lagging.empty()) audit_lagging_nodes(lagging);
  return pending;
}

// Such a node may catch up only through a snapshot, which repairs it. Until then, it must hold some earlier state.
void Auditor::audit_lagging_nodes(const nemesis::Nodes& nodes) {
  std::vector<std::string> keys = choose_keys(routine_keys, routine_bytes);
  locked([&] { return std::erase_if(keys, [this](const std::string& key) { return !check_.writes().follows(key); }); });
  checker::Audit audit{.is_local = true};
  if (!keys.empty() && options_.is_linearizable)
    investigate(nodes, read(nodes, keys, audit, /*lists_members=*/false), /*may_write=*/false);
}

void Auditor::investigate(const nemesis::Nodes& nodes, std::vector<Doubt> doubts, bool may_write) {
  const auto must_end = [this] { return must_stop_.load(); };
  Inquiry inquiry{nodes, {.is_local = has_local_reads_}};
  const auto keep_beyond_lag = [&] {
    std::erase_if(doubts, [](const Doubt& one) { return !one.is_beyond_lag; });
    inquiry.only = doubts;
    return !doubts.empty();
  };
  // Replicas that merely differ must first show a write that is later than the difference. That write could spoil a
  // race, but a difference that outlasts the faults is worth it.
  const auto needs_write = [&](const Doubt& one) {
    return (!options_.is_linearizable || !locked([&] { return check_.writes().follows(one.key); })) &&
           (may_write || (now() > one.since + 30ms && !run_.has_active_fault()));
  };
  if (std::ranges::none_of(doubts, &Doubt::is_beyond_lag) && std::ranges::any_of(doubts, needs_write)) {
    inquiry.only = doubts;
    doubts = inquire(inquiry, 100ms, must_end);
  }
  if (!keep_beyond_lag()) return;
  hold(true);
  doubts = inquire(inquiry, 300ms, must_end);
  if (keep_beyond_lag() && !must_stop_) {
    run_.environment.log(fmt::format("audit: {}; waiting without faults and load", doubts.front().sentence));
    has_healed_faults_ = has_healed_faults_ || run_.has_active_fault();
    run_.faults.heal_active(
        [](const nemesis::Fault& fault) { return nemesis::effect_of(fault) != nemesis::Effect::request; });
    inquiry.audit.bound = run_.faults.with_tcp_backoff(run_.script.settings.recovery_within);
    inquire(inquiry, inquiry.audit.bound, must_end);
  }
  hold(false);
}

// Only a later read can show whether a client's read was stale, or the write is lost.
void Auditor::repeat_outdated_read() {
  const std::vector<std::string> keys = locked([&] { return stale_keys_; });
  if (keys.size() == repeated_reads_) return;
  repeated_reads_ = keys.size();
  const std::string& key = keys.back();
  hold(true);
  for (const Duration pause : {0ms, 50ms, 250ms, 750ms}) {
    run_.environment.scheduler.sleep(pause);
    const Duration began = now();
    std::vector<std::future<checker::Event>> responses;
    for (const nemesis::Node& node : run_.environment.cluster.members())
      responses.push_back(run_.clients.send(
          {.client = fmt::format("audit-{}", began.count()), .at = node, .f = "read", .key = key, .timeout = 500ms}));
    bool is_stale = false;
    for (auto& response : responses) {
      const checker::Event read = response.get();
      is_stale |= read.type == checker::EventType::ok &&
                  locked([&] { return check_.writes().is_current(key, read.value, began); });
    }
    if (is_stale || must_stop_) break;
  }
  hold(false);
}

// The load soon overwrites its keys. These stay, so that the log and each snapshot hold some.
void Auditor::add_own_keys() {
  using enum OwnKey;
  // Other scripts may count the entries of the log.
  if (!run_.script.has_load && !script::has_step<script::Bulk>(run_.script)) return;
  std::vector<OwnKey> keys{once, deleted, twice};
  if (batches_++ % 4 == 0) keys.insert(keys.end(), {large, deleted, twice});
  write_own_keys(keys);
  next_batch_ = now() + std::min<Duration>(batches_ * 500ms, 10s);
}

}  // namespace ordeal::harness
