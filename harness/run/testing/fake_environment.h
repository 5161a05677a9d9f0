// For tests: an environment without processes, sockets or threads, in which an hour takes no time.

#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <list>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/record/testing/recorded_history.h"
#include "harness/run/executor/environment.h"
#include "nemesis/inject/network/packet_watch.h"
#include "nemesis/inject/testing/inert_cluster.h"

namespace ordeal::harness {

// Time passes only in sleep(), which runs the tasks that become due.
class VirtualTime final : public Scheduler {
 public:
  Time now() const override { return now_; }

  void sleep(std::chrono::nanoseconds duration) override {
    const Time end = now_ + duration;
    for (;;) {
      const auto due = [](const VirtualTask* task) { return task->is_running || task->failed ? never : task->due; };
      const auto first = std::ranges::min_element(tasks_, {}, due);
      if (first == tasks_.end() || due(*first) > end) break;
      now_ = std::max(now_, due(*first));
      (*first)->run();
    }
    now_ = std::max(now_, end);
  }

  std::unique_ptr<Task> start(std::function<Time()> work) override {
    return std::make_unique<VirtualTask>(tasks_, std::move(work));
  }

 private:
  struct VirtualTask final : Task {
    VirtualTask(std::list<VirtualTask*>& tasks, std::function<Time()> function)
        : all(tasks), work(std::move(function)) {
      all.push_back(this);
    }
    ~VirtualTask() override { all.remove(this); }
    void wake() override { due = {}; }
    std::exception_ptr failure() const override { return failed; }

    void run() try {
      is_running = true;
      due = never;
      const Time next = work();
      due = std::min(due, next);
      is_running = false;
    } catch (...) {
      failed = std::current_exception();
    }

    std::list<VirtualTask*>& all;
    std::function<Time()> work;
    Time due{};
    bool is_running = false;
    std::exception_ptr failed;
  };

  Time now_{};
  std::list<VirtualTask*> tasks_;
};

struct FakePacketWatch final : nemesis::PacketWatch {
  void watch(std::uint64_t id, const nemesis::AwaitedPacket& awaited, Seen seen) override {
    watches[id] = {awaited.links, std::move(seen)};
  }
  void end(std::uint64_t id) override { watches.erase(id); }

  void send(const nemesis::Node& from, const nemesis::Node& to) {
    for (auto& [id, watched] : watches) {
      if (watched.first[to].contains(from)) watched.second(from, to);
    }
  }

  std::map<std::uint64_t, std::pair<nemesis::Grudge, Seen>> watches;
};

// Three nodes whose state the test sets. Notes what is done to them in `actions`.
struct FakeNodes final : nemesis::InertCluster, nemesis::Injector, nemesis::Control, ClusterStatus, Clients {
  using Node = nemesis::Node;

  std::vector<Node> nodes() const override { return {"n1", "n2", "n3"}; }
  std::optional<Node> leader() const override { return elected; }
  std::vector<pid_t> processes(const Node& node) const override {
    return std::vector<pid_t>(down.contains(node) ? 0 : 1);
  }
  std::vector<std::filesystem::path> outputs(const Node& node) const override { return {logs / node}; }
  void watch_syncs(const Node& node, std::uint64_t, const nemesis::Event&, std::function<void()> seen) override {
    syncs[node] = std::move(seen);
  }
  void unwatch_syncs(const Node& node, std::uint64_t) override { syncs.erase(node); }
  std::unique_ptr<nemesis::PacketWatch> make_packet_watch() override {
    auto watch = std::make_unique<FakePacketWatch>();
    packets = watch.get();
    return watch;
  }

  nemesis::Evidence inject(std::uint64_t id, const nemesis::Fault& fault, const nemesis::Aim& aim) override {
    on_inject();
    std::string action = fmt::format("inject {} {}", id, nemesis::kind_of(fault));
    for (const Node& node : aim.nodes) action += " " + node;
    for (const auto& [to, from] : aim.grudge) action += fmt::format(" {}>{}", fmt::join(from, ","), to);
    actions.push_back(action);
    return {.effect = faults_take_effect};
  }
  nemesis::Evidence heal(std::uint64_t id) override {
    actions.push_back(fmt::format("heal {}", id));
    return {.effect = faults_take_effect};
  }
  Scheduler::Time act() override { return on_act(); }

  nemesis::Reply transfer(const Node&, const Node& to, Within) override {
    elected = to;
    return {.accepted = true};
  }
  bool tells_members() const override { return false; }
  std::optional<nemesis::Members> members(const Node&, Within) override { return listed; }
  nemesis::Reply add(const Node&, const Node&, Within) override { return {}; }
  nemesis::Reply promote(const Node&, const nemesis::Member&, Within) override { return {}; }
  nemesis::Reply remove(const Node&, const nemesis::Member& member, Within) override {
    actions.push_back("remove " + member.node);
    if (commits_changes) std::erase(listed, member);
    return {.accepted = true};
  }
  nemesis::Nodes running() const override { return {"n1", "n2", "n3"}; }
  nemesis::Nodes spares() const override { return {}; }
  void start_anew(const Node&, const nemesis::Nodes&, const Node&) override {}
  void retire(const Node&) override {}

  std::map<std::string, NodeView> query(const nemesis::Nodes& asked, bool, bool) override {
    std::map<std::string, NodeView> some;
    for (const Node& node : asked) some[node] = views[node];
    return some;
  }
  std::optional<Node> find_leader(const nemesis::Nodes& except, bool) override {
    return elected && !except.contains(*elected) ? elected : std::nullopt;
  }
  std::vector<Node> unresponsive(const nemesis::Nodes&) override { return {}; }
  std::map<std::string, NodeView> latest(bool) override { return views; }

  std::future<checker::Event> send(const script::Call& call) override {
    if (call.recorded) actions.push_back(call.f + " at " + call.at);
    if (call.f == "write") on_write();
    std::promise<checker::Event> response;
    response.set_value(
        {.type = serves && !rejecting.contains(call.at) ? checker::EventType::ok : checker::EventType::fail,
         .f = call.f});
    return response.get_future();
  }
  // Lasts until it is stopped, unless the nodes serve.
  std::future<BulkCounts> send_bulk(const script::Bulk& bulk, std::stop_token stop) override {
    actions.push_back("bulk at " + bulk.at);
    std::future<BulkCounts> result = std::async(std::launch::deferred, [this, stop] {
      if (stop.stop_requested()) actions.emplace_back("stop bulk");
      return BulkCounts();
    });
    if (serves) result.wait();
    return result;
  }
  bool switch_load(bool on) override {
    actions.emplace_back(on ? "resume load" : "pause load");
    return true;
  }
  void expect_progress(const nemesis::Nodes& at) override {
    std::erase_if(progress.waiting, [&](const WaitingClient& client) { return !at.contains(client.node); });
  }
  LoadProgress load_progress() const override { return progress; }
  std::future<checker::Replica> read_replica(const Node& node, const std::vector<std::string>& keys, bool) override {
    checker::Replica replica{node};
    for (const std::string& key : keys) replica.keys.push_back({key, local_values[node]});
    std::promise<checker::Replica> response;
    response.set_value(replica);
    return response.get_future();
  }
  std::vector<std::string> other_keys() const override { return workload_keys; }

  std::map<Node, checker::Value> local_values;  // of every key
  std::vector<std::string> workload_keys;
  std::function<void()> on_write = [] {};
  LoadProgress progress;
  nemesis::Nodes rejecting;  // every request
  std::optional<Node> elected;
  nemesis::Nodes down;
  nemesis::Members listed{{"n1", "1"}, {"n2", "2"}, {"n3", "3"}};
  bool commits_changes = true;
  std::map<std::string, NodeView> views{{"n1", {}}, {"n2", {}}, {"n3", {}}};
  bool serves = true, faults_take_effect = true;
  std::filesystem::path logs;
  FakePacketWatch* packets = nullptr;           // of the latest driver
  std::map<Node, std::function<void()>> syncs;  // the watched nodes; a sync is held while its node is here
  std::function<void()> on_inject = [] {};
  std::function<Scheduler::Time()> on_act = [] { return Scheduler::never; };
  std::vector<std::string> actions;
};

class FakeEnvironmentTest : public RecordingTest {
 protected:
  FakeEnvironmentTest() { nodes_.logs = folder_.path(); }
  Environment environment(Scheduler& scheduler) { return {scheduler, nodes_, nodes_, nodes_, nodes_, recorder_}; }

  VirtualTime time_;
  FakeNodes nodes_;
};

}  // namespace ordeal::harness
