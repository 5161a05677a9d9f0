#include "harness/run/executor/cluster_clients.h"

#include <algorithm>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <map>
#include <thread>
#include <tuple>
#include <utility>

#include "checker/status/leader_claim.h"
#include "harness/cluster/groups/group_watch.h"
#include "harness/record/events/run_events.h"
#include "harness/record/redaction/credentials.h"
#include "harness/record/redaction/printable.h"
#include "harness/record/redaction/secrets.h"
#include "harness/run/load/recorded_client.h"
#include "harness/spec/script/reserved_keys.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/verdict/reply_check.h"

namespace ordeal::harness {
namespace {

// Adds the stored keys that a final read would request if they were all absent. It stops early once there are many. An
// adapter may store what it implements natively anywhere.
void add_stored_keys(const workloads::Operation& read, const ClientSpec& client, std::vector<std::string>& keys) {
  constexpr std::size_t many = 256;
  const bool is_native = (read.adapter_f != nullptr && std::ranges::count(client.operations, read.adapter_f) > 0) ||
                         (read.steps != nullptr && client.running && client.running->does_itself(read.adapter_name()));
  if (is_native) return;
  const bool has_steps = read.steps != nullptr && read.f != "txn";
  for (std::vector<workloads::Outcome> answers;; answers.push_back({checker::EventType::ok, {}, ""})) {
    const workloads::Step step = has_steps ? read.steps(read, answers) : read;
    const auto* request = std::get_if<workloads::Operation>(&step);
    if (request != nullptr && request->f == "txn") {
      for (const checker::Value& access : *request->value.get_if<checker::List>())
        keys.push_back(unquoted(access.get_if<checker::List>()->at(1)));
    }
    if (request == nullptr || request->f != "read" || request->key.empty()) return;
    keys.push_back(request->key);
    if (!has_steps || keys.size() >= many) return;
  }
}

// Lets an audit ask for the final reads while the load runs.
class SharedGenerator final : public workloads::Generator {
 public:
  explicit SharedGenerator(std::unique_ptr<Generator> inner) : inner_(std::move(inner)) {}

  workloads::Operation next(checker::Process process) override { return call(&Generator::next, process); }
  void returned(const checker::Event& completion) override { call(&Generator::returned, completion); }
  std::vector<std::string> take_retired_keys() override { return call(&Generator::take_retired_keys); }
  void begin_catch_up() override { call(&Generator::begin_catch_up); }
  int streams_behind() const override { return call(&Generator::streams_behind); }
  std::vector<workloads::Operation> final_reads() const override { return call(&Generator::final_reads); }
  workloads::Operation probe() const override { return call(&Generator::probe); }

 private:
  template <typename Function, typename... Arguments>
  std::invoke_result_t<Function, Generator&, const Arguments&...> call(Function function,
                                                                       const Arguments&... arguments) const {
    const std::lock_guard lock(mutex_);
    return std::invoke(function, *inner_, arguments...);
  }

  mutable std::mutex mutex_;
  const std::unique_ptr<Generator> inner_;
};

}  // namespace

// The coroutines take copies, since they outlive the step.
struct ClusterClients::StepClients {
  // A session guarantee holds for one connection, so each connection of a client is a process of its own.
  using ConnectionKey = std::tuple<std::string, std::string, std::string, std::uint64_t, script::Names>;
  struct Connection {
    RecordedClient client;
    ClientProcess process;
    std::uint64_t last_call = 0;
  };

  StepClients(Recorder& history, Load* load)
      : recorder(history), numbers(load != nullptr ? load->processes() : own_numbers) {}

  boost::asio::awaitable<checker::Event> recorded(script::Call call, ClientOptions options) {
    const ConnectionKey key{call.client, call.at, options.read_mode, call.bytes, call.retry_at};
    if (!connections.contains(key)) {
      close_least_recently_used();
      connections[key] = std::make_shared<Connection>(Connection{{{options}, io, recorder}, ClientProcess(numbers)});
    }
    const std::shared_ptr<Connection> connection = connections.at(key);
    connection->last_call = ++calls;
    const workloads::Operation operation{.f = call.f, .key = call.key, .value = call.value};
    co_return co_await connection->client.invoke(connection->process, operation, call.timeout);
  }

  // A long script names thousands of clients. A connection with a request in flight closes after the response.
  void close_least_recently_used() {
    constexpr std::size_t max_connections = 64;
    if (connections.size() < max_connections) return;
    connections.erase(std::ranges::min_element(connections, {}, [](const auto& one) { return one.second->last_call; }));
  }

  boost::asio::awaitable<checker::Event> unrecorded(script::Call call, ClientOptions options) {
    std::string response;
    options.trace = [&response](Exchange exchange) { response = std::move(exchange.response); };
    const std::unique_ptr<Client> client = make_client(options, io);
    const workloads::Operation operation{.f = call.f, .key = call.key, .value = call.value};
    const checker::Event invocation{
        .time = recorder.now(), .f = call.f, .key = call.key, .value = call.value, .node = options.node};
    Outcome outcome = co_await client->invoke(operation, call.timeout);
    redact_result(operation, outcome);
    if (!outcome.impossible.empty()) recorder.record(impossible_reply_event(call.at, operation, outcome));
    checker::Event completion{.type = outcome.type, .f = call.f, .value = outcome.value, .error = outcome.error};
    recorder.record(to_event(checker::Probe{invocation, completion}));
    if (outcome.type != checker::EventType::ok && !response.empty())
      completion.value = printable_answer(without_credentials(response, TextSyntax::prose), 200);
    co_return completion;
  }

  boost::asio::awaitable<checker::Replica> read_each(checker::Replica replica, std::vector<std::string> keys,
                                                     ClientOptions options, bool is_state_small) {
    const script::Duration timeout = script::Call().timeout;
    const std::pair name(replica.node, options.read_mode);
    std::unique_ptr<Client> client = std::move(auditing[name]);
    if (!client) client = make_client(options, io);
    const std::optional<KeyRange> range = co_await client->read_many(keys, is_state_small, timeout);
    for (const std::string& key : keys) {
      const workloads::Operation operation{.f = "read", .key = key, .value = {}};
      Outcome outcome{checker::EventType::ok, {}, ""};
      Revisions revisions;
      if (!range) {
        outcome = co_await client->invoke(operation, timeout);
        revisions = client->revisions();
      } else if (range->keys.contains(key)) {
        std::tie(outcome.value, revisions) = range->keys.at(key);
      }
      redact_result(operation, outcome);
      if (!outcome.impossible.empty()) recorder.record(impossible_reply_event(options.node, operation, outcome));
      if (outcome.type != checker::EventType::ok) {
        replica.error = outcome.error.empty() ? "an error" : redacted(outcome.error);
        break;
      }
      if (replica.keys.empty()) replica.revision = range ? range->revision : revisions.store;
      replica.keys.push_back({key, outcome.value, revisions.created, revisions.modified, revisions.version});
    }
    if (replica.error.empty()) auditing[name] = std::move(client);
    co_return replica;
  }

  template <typename Result>
  std::future<Result> spawn(boost::asio::awaitable<Result> work_item) {
    std::call_once(started, [this] { thread = std::jthread([this] { io.run(); }); });
    return boost::asio::co_spawn(io, std::move(work_item), boost::asio::use_future);
  }

  Recorder& recorder;
  ProcessNumbers own_numbers{0};
  ProcessNumbers& numbers;
  boost::asio::io_context io{1};
  std::map<ConnectionKey, std::shared_ptr<Connection>> connections;                 // used only by the loop's thread
  std::uint64_t calls = 0;                                                          // likewise
  std::map<std::pair<std::string, std::string>, std::unique_ptr<Client>> auditing;  // by node and read mode; likewise
  std::once_flag started;
  std::jthread thread;  // starts with the first call, and ends after `work`
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{io.get_executor()};
};

ClusterClients::ClusterClients(const script::Script& script, ClusterSession& session)
    : session_(session),
      uses_only_leaders_(script.settings.pin == pin_to_leader),
      acknowledged_(workloads::own_checks_of(script.settings.workload), promised_in(script.settings, session.target()),
                    std::ranges::count(script.settings.checks, "linearizable") > 0),
      load_value_bytes_(script.settings.value_bytes),
      has_other_keys_(!std::holds_alternative<workloads::RegisterSpec>(script.settings.workload)) {
  if (const Plan& plan = script.settings; script.has_load && sends_requests(session.target())) {
    LoadOptions options{.clients = plan.clients,
                        .rate = plan.rate,
                        .bursts = plan.bursts,
                        .seed = *plan.seed,
                        .value_bytes = plan.value_bytes,
                        .timeout = plan.timeout,
                        .read_modes = read_modes_of(plan.workload, session.target().client),
                        .endpoints = session.endpoints(),
                        .client = session.target().client,
                        .behaviors = plan.behaviors.value_or(ClientBehaviors()),
                        .fails_over = plan.promises.empty() && session.target().promises.empty()};
    if (uses_only_leaders_) {
      options.is_used = [this](const std::string& node) { return leaders().contains(node); };
      options.fails_over = false;
    } else if (!plan.pin.empty()) {
      std::erase_if(options.endpoints, [&](const Endpoint& one) { return one.node != plan.pin; });
    }
    generator_ = std::make_unique<SharedGenerator>(workloads::make_generator(plan.workload, *plan.seed));
    load_ = std::make_unique<Load>(std::move(options), *generator_, session.recorder());
  }
  steps_ = std::make_unique<StepClients>(session.recorder(), load());
  if (script::has_step<script::Bulk>(script))
    bulk_ = std::make_unique<BulkClients>(session.recorder(), steps_->numbers);
  session.recorder().listen(this, [this, has_load = script.has_load](const checker::Event& event) {
    if (event.type == checker::EventType::ok && event.f != "read" && event.key &&
        (!has_load || has_prefix(*event.key, key_marker))) {
      const std::lock_guard lock(mutex_);
      step_keys_[*event.key] = event.index;
    }
    acknowledged_.observe(event);
    if (uses_only_leaders_) track_leaders(event);
  });
}

void ClusterClients::track_leaders(const checker::Event& event) {
  const std::lock_guard lock(leaders_mutex_);
  if (const auto exit = exit_of(event)) leaders_.erase(exit->node);
  const auto claim = checker::leader_claim_of(event);
  if (claim) leaders_.erase(claim->node);
  if (claim && claim->leads) leaders_.insert(claim->node);
}

nemesis::Nodes ClusterClients::leaders() const {
  const std::lock_guard lock(leaders_mutex_);
  return leaders_;
}

ClusterClients::~ClusterClients() {
  session_.recorder().unlisten(this);
}

// A request for a node that serves no clients always goes to the same other node.
nemesis::Node ClusterClients::entry_for(const nemesis::Node& node) const {
  if (has_duty(session_.target(), node, &Role::serves)) return node;
  const std::vector<nemesis::Node> serving = session_.cluster().serving_nodes();
  return serving[static_cast<std::size_t>(session_.cluster().variables(node).id - 1) % serving.size()];
}

checker::GroupKeys ClusterClients::keys_under_test() const {
  return session_.cluster().group_watch().under_test().keys;
}

std::vector<checker::Quorum> ClusterClients::other_quorums() const {
  if (session_.target().roles.empty()) return {};
  std::vector<checker::Quorum> quorums =
      session_.cluster().group_watch().quorums_of(keys_under_test().place(std::string(probe_key)));
  const std::vector<nemesis::Node> members = session_.cluster().members();
  std::erase(quorums, checker::Quorum{members, members.size() / 2 + 1});
  return quorums;
}

std::vector<GroupState> ClusterClients::listed_groups() const {
  return session_.cluster().group_watch().listed_groups();
}

std::future<checker::Event> ClusterClients::send_to(const checker::Group& group, const script::Call& call) {
  script::Call placed = call;
  placed.key = group.keys.place(call.key);
  return steps_->spawn(steps_->unrecorded(placed, options_for(call)));
}

ClientOptions ClusterClients::options_for(const script::Call& call) const {
  ClientOptions options{.client = session_.target().client,
                        .node = entry_for(call.at),
                        .address = session_.cluster().endpoint(entry_for(call.at)),
                        .read_mode = call.read_modes.front(),
                        .value_bytes = call.bytes};
  for (const nemesis::Node& node : call.retry_at)
    options.retry_at.push_back(session_.cluster().endpoint(entry_for(node)));
  // The request may be redirected only by the node that the step names. If the client could find the leader in another
  // way, a partitioned node would seem to serve.
  if (auto& guide = options.client.guide) {
    auto without_leader = std::make_shared<ClusterGuide>(*guide);
    without_leader->leader = nullptr;
    guide = without_leader;
  }
  return options;
}

std::future<BulkCounts> ClusterClients::send_bulk(const script::Bulk& bulk, std::stop_token stop) {
  for (std::uint64_t i = 0; bulk.bytes > 0 && i < std::min(bulk.count, bulk.keys); ++i)
    note_value_bytes(keys_under_test().place(bulk_key(bulk.first_key + i)), bulk.bytes);
  return bulk_->send(bulk, options_for(typical_call(bulk)), std::move(stop), keys_under_test());
}

std::function<std::future<checker::Event>()> ClusterClients::prepare(const script::Call& call) {
  if (const nemesis::Nodes nodes = leaders(); call.f == "read" && !nodes.empty() && !nodes.contains(call.at)) {
    script::Call moved = call;
    moved.at = *nodes.begin();
    return prepare(moved);
  }
  const ClientOptions options = options_for(call);
  script::Call placed = call;
  placed.key = keys_under_test().place(call.key);
  if (call.bytes > 0) note_value_bytes(placed.key, call.bytes);
  if (call.recorded && (!load_ || is_reserved_key(placed.key))) {
    const std::lock_guard lock(mutex_);
    step_keys_.try_emplace(placed.key, 0);
  }
  return [this, placed, options] {
    return steps_->spawn(placed.recorded ? steps_->recorded(placed, options) : steps_->unrecorded(placed, options));
  };
}

std::future<checker::Replica> ClusterClients::read_replica(const nemesis::Node& node,
                                                           const std::vector<std::string>& keys, bool is_local) {
  constexpr std::uint64_t largest_range = 256 << 10;
  ClientOptions options = options_for({.at = node, .f = "read", .read_modes = {is_local ? "local" : "linearizable"}});
  options.client.guide.reset();
  const std::lock_guard lock(mutex_);
  std::uint64_t bytes = load_value_bytes_ * keys.size();
  for (const auto& [key, size] : large_keys_) bytes += size;
  return steps_->spawn(
      steps_->read_each({.node = node}, keys, options, bytes <= largest_range && step_keys_.size() <= 4 * keys.size()));
}

void ClusterClients::note_value_bytes(const std::string& key, std::uint64_t bytes) {
  const std::lock_guard lock(mutex_);
  large_keys_[key] = std::max(large_keys_[key], bytes);
}

std::uint64_t ClusterClients::value_bytes(const std::string& key) const {
  const std::lock_guard lock(mutex_);
  return large_keys_.contains(key) ? large_keys_.at(key) : is_reserved_key(key) ? 0 : load_value_bytes_;
}

checker::Process ClusterClients::auditor_process() {
  const std::lock_guard lock(mutex_);
  if (!auditor_process_) auditor_process_ = steps_->numbers.take();
  return *auditor_process_;
}

std::vector<std::string> ClusterClients::other_keys() const {
  std::vector<std::string> keys;
  if (!generator_ || !has_other_keys_) return keys;
  for (const workloads::Operation& read : generator_->final_reads())
    add_stored_keys(read, session_.target().client, keys);
  std::ranges::reverse(keys);  // the newest last
  return keys;
}

// A load that has never written may ask for something that the target does not support.
void ClusterClients::expect_progress(const nemesis::Nodes& nodes) {
  if (load_ && load_->counts().written > 0 && !uses_only_leaders_) load_->expect_progress(nodes);
}

bool ClusterClients::switch_load(bool on) {
  const std::lock_guard lock(mutex_);
  is_switched_off_ = !on;
  if (load_) load_->set_paused(is_switched_off_ || is_held_);
  return on || !load_ || load_->counts().open == 0;
}

void ClusterClients::hold_load(bool is_held) {
  const std::lock_guard lock(mutex_);
  is_held_ = is_held;
  if (load_) load_->set_paused(is_switched_off_ || is_held_);
}

bool ClusterClients::has_running_load() const {
  const std::lock_guard lock(mutex_);
  return load_ && !is_switched_off_;
}

workloads::Operation ClusterClients::probe() {
  if (generator_) return generator_->probe();
  const std::lock_guard lock(mutex_);
  return {.f = "read", .key = step_keys_.empty() ? script::Call().key : step_keys_.begin()->first, .value = {}};
}

std::vector<workloads::Operation> ClusterClients::final_reads() {
  std::vector<workloads::Operation> reads;
  if (generator_) reads = generator_->final_reads();
  const std::lock_guard lock(mutex_);
  std::vector<std::pair<std::string, std::uint64_t>> keys(step_keys_.begin(), step_keys_.end());
  std::ranges::stable_sort(keys, std::greater(), [](const auto& one) { return one.second; });
  for (const auto& [key, last_write] : keys) {
    reads.push_back({.f = "read", .key = key, .value = {}});
  }
  return reads;
}

checker::Process ClusterClients::next_process() const {
  return steps_->numbers.first_unused();
}

}  // namespace ordeal::harness
