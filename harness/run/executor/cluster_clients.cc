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

// The keys that a final read covers with a transaction. An adapter may store what it implements natively anywhere.
std::vector<std::string> keys_of_transaction(const workloads::Operation& read, const ClientSpec& client) {
  const bool is_native = read.adapter_f != nullptr && std::ranges::count(client.operations, read.adapter_f) > 0;
  const workloads::Step first = read.f == "txn" || read.steps == nullptr ? read : read.steps(read, {});
  const auto* request = std::get_if<workloads::Operation>(&first);
  if (is_native || request == nullptr || request->f != "txn") return {};
  std::vector<std::string> keys;
  for (const checker::Value& access : *request->value.get_if<checker::List>())
    keys.push_back(unquoted(access.get_if<checker::List>()->at(1)));
  return keys;
}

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
    Outcome outcome = co_await client->invoke(operation, call.timeout);
    redact_result(operation, outcome);
    if (!outcome.impossible.empty()) recorder.record(impossible_reply_event(call.at, operation, outcome));
    checker::Event completion{.type = outcome.type, .f = call.f, .value = outcome.value, .error = outcome.error};
    if (outcome.type != checker::EventType::ok && !response.empty())
      completion.value = printable_answer(without_credentials(response, TextSyntax::prose), 200);
    co_return completion;
  }

  boost::asio::awaitable<KeyReading> read(script::Call call, ClientOptions options) {
    RecordedClient client({options}, io, recorder);
    ClientProcess process(numbers);
    const workloads::Operation operation{.f = call.f, .key = call.key, .value = {}};
    KeyReading reading;
    reading.completion = co_await client.invoke(process, operation, call.timeout);
    reading.revisions = client.revisions();
    co_return reading;
  }

  boost::asio::awaitable<std::vector<Outcome>> read_each(std::vector<std::string> keys, ClientOptions options,
                                                         script::Duration timeout) {
    const std::unique_ptr<Client> client = make_client(options, io);
    std::vector<Outcome> outcomes;
    for (const std::string& key : keys) {
      const workloads::Operation operation{.f = "read", .key = key, .value = {}};
      outcomes.push_back(co_await client->invoke(operation, timeout));
      redact_result(operation, outcomes.back());
      if (outcomes.back().type != checker::EventType::ok) break;
      outcomes.back().revision = client->revisions().modified;
    }
    co_return outcomes;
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
  std::map<ConnectionKey, std::shared_ptr<Connection>> connections;  // used only by the loop's thread
  std::uint64_t calls = 0;                                           // likewise
  std::once_flag started;
  std::jthread thread;  // starts with the first call, and ends after `work`
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{io.get_executor()};
};

ClusterClients::ClusterClients(const script::Script& script, ClusterSession& session)
    : session_(session),
      uses_only_leaders_(script.settings.pin == pin_to_leader),
      acknowledged_(workloads::own_checks_of(script.settings.workload), promised_in(script.settings, session.target()),
                    std::ranges::count(script.settings.checks, "linearizable") > 0),
      largest_value_(std::max<std::uint64_t>(script.settings.value_bytes, 1)) {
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
    generator_ = workloads::make_generator(plan.workload, *plan.seed);
    load_ = std::make_unique<Load>(std::move(options), *generator_, session.recorder());
  }
  steps_ = std::make_unique<StepClients>(session.recorder(), load());
  if (script::has_step<script::Bulk>(script))
    bulk_ = std::make_unique<BulkClients>(session.recorder(), steps_->numbers);
  const bool rebuilds = script::has_step<script::Rebuild>(script);
  session.recorder().listen(this, [this, has_load = script.has_load, rebuilds](const checker::Event& event) {
    if (rebuilds) writes_.observe(event);
    if (event.key && (!has_load || has_prefix(*event.key, key_marker))) step_keys_.observe(event);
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
  largest_value_ = std::max(largest_value_, bulk.bytes);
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
  if (call.recorded) keys_.insert(placed.key);
  return [this, placed, options] {
    return steps_->spawn(placed.recorded ? steps_->recorded(placed, options) : steps_->unrecorded(placed, options));
  };
}

std::future<KeyReading> ClusterClients::read(const nemesis::Node& node, const std::string& key) {
  const script::Call call{.at = node, .f = "read", .key = key};
  return steps_->spawn(steps_->read(call, options_for(call)));
}

void ClusterClients::record_write(const nemesis::Node& node, const std::string& key, const checker::Value& value) {
  const checker::Process process = steps_->numbers.take();
  for (const checker::EventType type : {checker::EventType::invoke, checker::EventType::ok})
    session_.recorder().record(
        {.process = process, .type = type, .f = "write", .key = key, .value = value, .node = node});
}

// A load that has never written may ask for something that the target does not support.
void ClusterClients::expect_progress(const nemesis::Nodes& nodes) {
  if (load_ && load_->counts().written > 0 && !uses_only_leaders_) load_->expect_progress(nodes);
}

bool ClusterClients::switch_load(bool on) {
  if (load_) load_->set_paused(!on);
  return on || !load_ || load_->counts().open == 0;
}

workloads::Operation ClusterClients::probe() {
  if (generator_) return generator_->probe();
  return {.f = "read", .key = keys_.empty() ? script::Call().key : *keys_.begin(), .value = {}};
}

std::vector<workloads::Operation> ClusterClients::final_reads() {
  std::vector<workloads::Operation> reads;
  if (generator_) reads = generator_->final_reads();
  const std::vector<StepKey> keys = step_keys_.all();
  for (auto key = keys.rbegin(); key != keys.rend(); ++key) {
    if (key->was_changed || keys_.contains(key->name)) reads.push_back({.f = "read", .key = key->name, .value = {}});
  }
  return reads;
}

LocalReads ClusterClients::read_locally(const nemesis::Nodes& nodes) {
  constexpr std::uint64_t sampled_bytes = 8 << 20, max_transactional_keys = 9999;
  std::uint64_t max_keys = 199;
  std::vector<StepKey> keys;
  for (const workloads::Operation& read : final_reads()) {
    if (read.f == "read" && read.steps == nullptr && acknowledged_.contains(read.key))
      keys.push_back({.name = read.key, .was_changed = true});
    for (std::string& key : keys_of_transaction(read, session_.target().client)) {
      keys.push_back({.name = std::move(key), .was_changed = true});
      max_keys = max_transactional_keys;
    }
  }
  if (const checker::GroupKeys held = keys_under_test(); session_.target().groups)
    std::erase_if(keys, [&](const StepKey& key) { return !held.contains(key.name); });
  LocalReads reads{sample_keys(keys, std::clamp<std::uint64_t>(sampled_bytes / largest_value_, 6, max_keys))};
  reads.is_sample = reads.keys.size() < keys.size();
  reads.keys.emplace(reads.keys.begin(), keys_under_test().place(std::string(probe_key)));
  std::map<nemesis::Node, std::future<std::vector<Outcome>>> responses;
  for (const nemesis::Node& node : nodes) {
    const script::Call call{.at = node, .f = "read", .read_modes = {"local"}};
    ClientOptions options = options_for(call);
    options.client.guide.reset();
    responses[node] = steps_->spawn(steps_->read_each(reads.keys, options, call.timeout));
  }
  for (auto& [node, response] : responses) reads.outcomes[node] = response.get();
  return reads;
}

checker::Process ClusterClients::next_process() const {
  return steps_->numbers.first_unused();
}

}  // namespace ordeal::harness
