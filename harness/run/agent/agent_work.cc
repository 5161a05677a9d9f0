#include "harness/run/agent/agent_work.h"

#include <unistd.h>

#include <chrono>
#include <condition_variable>
#include <deque>
#include <fstream>
#include <map>
#include <memory>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

#include <boost/algorithm/string/replace.hpp>
#include <boost/json/value_from.hpp>
#include "harness/cluster/hosts/access_frames.h"
#include "harness/cluster/hosts/evidence_text.h"
#include "harness/cluster/hosts/host_traffic.h"
#include "harness/cluster/leader/peer_capture.h"
#include "harness/cluster/nodes/node_processes.h"
#include "harness/cluster/probes/resource_usage.h"
#include "harness/run/agent/agent_files.h"
#include "harness/run/before_start.h"
#include "harness/spec/plan/schedule_file.h"
#include "nemesis/inject/disk/node_disk.h"
#include "nemesis/inject/injector.h"
#include "nemesis/inject/network/packet_watch.h"

namespace ordeal::harness {
namespace {

using std::chrono::steady_clock;

// The harness sends a sign of life every second. Without this limit a node would run on for hours after its host has
// lost the network.
constexpr std::chrono::seconds longest_silence{30};
constexpr std::chrono::milliseconds output_interval{100};

// The node processes as the injectors on this host see them.
class NodesOfHost final : public NodeProcesses {
 public:
  template <typename... Arguments>
  explicit NodesOfHost(std::string clients, Arguments&&... arguments)
      : NodeProcesses(std::forward<Arguments>(arguments)...), clients_(std::move(clients)) {}

  std::string address(const nemesis::Node& node) const override {
    return node == nemesis::clients_name ? clients_ : NodeProcesses::address(node);
  }
  // The same for all: the node uses the network of its host.
  int network_namespace(const nemesis::Node& /*node*/) const override {
    return NodeProcesses::network_namespace(nemesis::Node(nemesis::clients_name));
  }
  bool on_host() const override { return true; }

 private:
  const std::string clients_;
};

class Agent {
 public:
  Agent(const AgentTask& task, FrameReader& from_harness, const os::Descriptor& to_harness)
      : task_(task), from_harness_(from_harness), to_harness_(to_harness) {
    task_.target.leader.reset();  // the harness asks who leads
    // The harness also sends the steps that follow a start.
    std::erase_if(task_.target.setup, [](const SetupStep& step) { return step.when != SetupStep::When::before_start; });
  }

  [[noreturn]] void work() {
    std::thread([this] { listen(); }).detach();
    for (;;) {
      const std::optional<Frame> question = next_question(act());
      if (question) answer(*question);
    }
  }

 private:
  // Ends the node, too, since the sandbox ends with this process.
  [[noreturn]] static void leave() { ::_exit(0); }

  void listen() {
    try {
      while (std::optional<Frame> frame = from_harness_.next(longest_silence)) {
        const std::string what = frame->text("do");
        if (what == "end") break;
        if (what == "go-on") continue;
        const std::lock_guard lock(mutex_);
        questions_.push_back(std::move(*frame));
        asked_.notify_one();
      }
    } catch (const std::runtime_error&) {  // not a frame: the other side is not the harness
    }
    leave();
  }

  std::optional<Frame> next_question(steady_clock::time_point until) {
    std::unique_lock lock(mutex_);
    const auto is_asked = [&] { return !questions_.empty(); };
    if (until == steady_clock::time_point::max()) {
      asked_.wait(lock, is_asked);
    } else if (!asked_.wait_until(lock, until, is_asked)) {
      return std::nullopt;
    }
    Frame question = std::move(questions_.front());
    questions_.pop_front();
    return question;
  }

  steady_clock::time_point act() {
    try {
      if (injector_ && !stopped_) return injector_->act();
    } catch (const std::runtime_error& error) {
      tell({{{"event", "failed"}, {"why", error.what()}}});
    }
    return steady_clock::time_point::max();
  }

  // On a thread of its own, since a command may take long.
  void run_command(const Frame& question) {
    ProbeSpec command{.way = ProbeSpec::Way::command, .command = question.strings("words")};
    for (std::string& argument : command.command)
      boost::replace_all(argument, question.text("folder"), (task_.folder / "nodes" / node_).native());
    // The arguments are no templates any more: a captured value may contain "${".
    NodeProbe asked = nodes_->question(node_, {.way = command.way, .command = {command.command.front()}});
    asked.question = command;
    std::thread([this, asked, within = question.number("within"), reply = question.number("ask")] {
      const ProbeResponse answer = ask_and_wait(asked, std::chrono::milliseconds(within));
      tell({{{"reply", reply}, {"status", answer.status}, {"why", answer.error}}, answer.body});
    }).detach();
  }

  void answer(const Frame& question) {
    boost::json::object reply;
    try {
      if (!nodes_ && question.text("do") != "begin")
        throw ClusterError("the agent received a request before it was initialized");
      if (question.text("do") == "run-command") return run_command(question);
      reply = done(question);
    } catch (const std::exception& error) {
      reply = {{"error", error.what()}};
    }
    reply["reply"] = question.number("ask");
    tell({reply});
  }

  boost::json::object done(const Frame& question) {
    const std::string what = question.text("do");
    const auto id = static_cast<std::uint64_t>(question.number("id"));
    if (what == "begin") begin(question);
    if (what == "start") nodes_->start(node_);
    if (what == "stop") {
      stopped_ = true;
      return {{"killed", nodes_->stop_all(std::chrono::milliseconds(question.number("grace"))).size()}};
    }
    if (what == "fetch") {
      files_->send_outputs();
      files_->send_data();
    }
    if (what == "note-place") {
      nodes_->note_place(question.text("node"), static_cast<int>(question.number("number")),
                         question.number("spare") > 0);
    }
    if (what == "start-anew") {
      nodes_->start_anew(node_, static_cast<int>(question.number("number")), names_in(question, "beside"),
                         question.text("first"));
    }
    if (what == "captured") nodes_->store_captured(captured_in(question));
    if (what == "resources") return {{"usage", checker::to_string(to_map(nodes_->resources(node_)))}};
    if (what == "retire") nodes_->retire(node_);
    if (what == "permit-exit") nodes_->permit_exit(node_, question.text("why"));
    if (what == "expect-removal")
      nodes_->expect_removal(node_, static_cast<NodeProcesses::Removal>(question.number("stage")));
    if (what == "say-if-running") return {{"running", nodes_->running().contains(node_) ? 1 : 0}};
    if (what == "watch-syncs") watch_syncs(id, question);
    if (what == "unwatch-syncs") nodes_->unwatch_syncs(node_, id);
    if (what == "watch-packets") watch_packets(id, question);
    if (what == "unwatch-packets") packets_->end(id);
    if (what == "traffic") return traffic();
    if (what == "peer-packets") return peer_packets();
    if (what == "inject") {
      note_damaged(names_in(question, "damaged"));
      const nemesis::ScheduledFault fault = schedule_from_json_lines(question.text("fault"), "fault").front();
      return to_fields(injector_->inject(id, fault.fault, fault.aim.value()));
    }
    if (what == "heal") return to_fields(injector_->heal(id));
    return {};
  }

  static nemesis::Nodes names_in(const Frame& question, std::string_view field) {
    const std::vector<std::string> names = question.strings(field);
    return {names.begin(), names.end()};
  }

  // Of the other nodes only the harness knows which are damaged.
  void note_damaged(const nemesis::Nodes& damaged) {
    for (const nemesis::Node& node : nodes_->all_nodes()) {
      nemesis::NodeDisk* const disk = node == node_ ? nullptr : nodes_->disk(node);
      if (disk != nullptr) damaged.contains(node) ? disk->damage() : disk->forget();
    }
  }

  void watch_syncs(std::uint64_t id, const Frame& question) {
    const nemesis::Event event{
        .kind = question.number("done") > 0 ? nemesis::EventKind::synced : nemesis::EventKind::fsync,
        .count = question.number("count"),
        .text = question.text("file")};
    nodes_->watch_syncs(node_, id, event, [this, id] { tell({{{"event", "seen"}, {"id", id}}}); });
  }

  void watch_packets(std::uint64_t id, const Frame& question) {
    const nemesis::AwaitedPacket awaited{
        .kind = nemesis::value_named<nemesis::EventKind>(question.text("kind")).value(),
        .count = question.number("count"),
        .links = {{node_, names_in(question, "senders")}}};
    packets_->watch(id, awaited, [this, id](const nemesis::Node& sender, const nemesis::Node&) {
      tell({{{"event", "seen"}, {"id", id}, {"sender", sender}}});
    });
  }

  boost::json::object traffic() {
    const auto now = [] { return steady_clock::now().time_since_epoch(); };
    if (!capture_) capture_ = capture_traffic_here(*nodes_, nodes_->all_nodes(), {node_}, now);
    return traffic_response(capture_->traffic(), now());
  }

  boost::json::object peer_packets() {
    const auto now = [] { return steady_clock::now().time_since_epoch(); };
    if (!peer_capture_) peer_capture_ = capture_peer_packets_here(*nodes_, nodes_->all_nodes(), {node_}, now);
    return peer_packets_response(peer_capture_(), now());
  }

  void begin(const Frame& reported) {
    node_ = reported.text("node");
    const std::vector<SandboxNode> nodes = nodes_of(reported);
    files_ =
        std::make_unique<AgentFiles>(task_.folder / "nodes" / node_, [this](Frame event) { tell(std::move(event)); });
    if (const std::string other = reported.text("other_binary"); !other.empty()) task_.target.upgrade->binary = other;
    // The node's generated certificate also serves the agent's own ready probes.
    task_.target.tls.generate = false;
    task_.target.tls.files = write_identity({reported.text("ca"), reported.text("cert"), reported.text("key")},
                                            task_.folder / "nodes" / node_);
    const Mechanisms& mechanisms = task_.setup.mechanisms;
    const auto clock = [now = std::chrono::nanoseconds(reported.number("now")), since = steady_clock::now()] {
      return now + (steady_clock::now() - since);
    };
    nodes_ =
        std::make_unique<NodesOfHost>(task_.clients, task_.target, nodes, reported.text("binary"), task_.folder, clock,
                                      listeners(), task_.plan.spares, mechanisms.contains(nemesis::Mechanism::disks));
    if (mechanisms.contains(nemesis::Mechanism::clocks)) nodes_->control_clocks();
    if (mechanisms.contains(nemesis::Mechanism::reads)) nodes_->intercept_reads();
    injector_ = nemesis::make_injector(*nodes_, nullptr, task_.target.corruptible);
    packets_ = nemesis::watch_packets_here(*nodes_);
    std::thread([this] {
      for (;; std::this_thread::sleep_for(output_interval)) files_->send_outputs();
    }).detach();
  }

  // All nodes of the cluster, since the host's own node must know the others. Adds their names to /run/hosts, which is
  // the sandbox's /etc/hosts.
  std::vector<SandboxNode> nodes_of(const Frame& reported) const {
    std::vector<SandboxNode> nodes;
    std::ofstream hosts("/run/hosts", std::ios::app);
    for (const boost::json::key_value_pair& one : reported.fields.at("addresses").as_object()) {
      nodes.push_back({.name = std::string(one.key()), .address = std::string(one.value().as_string())});
      nodes.back().hosts = "/run/hosts";
      hosts << nodes.back().address << ' ' << nodes.back().name << '\n';
    }
    ::sethostname(node_.c_str(), node_.size());  // cannot fail: the sandbox has a host name of its own
    return nodes;
  }

  NodeProcesses::Listeners listeners() {
    return {
        .exit = [this](const NodeExit& exit) { tell_end(exit); },
        .began = [this](const nemesis::Node&, pid_t process) { tell({{{"event", "began"}, {"process", process}}}); },
        .program_ended = [this](const nemesis::Node&) { tell({{{"event", "program-ended"}}}); },
        .emptied = [this](const nemesis::Node&) { tell({{{"event", "emptied"}}}); },
        .captured = [this](const CapturedValue& value) { tell({captured_fields("event", value)}); },
        .outside_file =
            [this](const nemesis::OutsideFile& file) {
              tell({{{"event", "outside-file"},
                     {"path", file.path},
                     {"use", static_cast<int>(file.use)},
                     {"age", file.age.count()}}});
            }};
  }

  void tell_end(const NodeExit& exit) {
    files_->send_outputs();
    tell({{{"event", "ended"},
           {"expected", exit.expected ? 1 : 0},
           {"status", exit.status.text()},
           {"declared", exit.declared_message},
           {"was_overdue", exit.was_overdue ? 1 : 0},
           {"may_be_removed", exit.may_be_removed ? 1 : 0},
           {"last_lines", boost::json::value_from(exit.last_lines)}}});
  }

  void tell(Frame frame) {
    const std::lock_guard lock(telling_);
    try {
      write_frame(to_harness_, std::move(frame));
    } catch (const std::system_error&) {
      leave();
    }
  }

  AgentTask task_;
  FrameReader& from_harness_;  // used only by the thread of listen()
  const os::Descriptor& to_harness_;
  std::mutex telling_;

  nemesis::Node node_;
  std::unique_ptr<AgentFiles> files_;
  std::unique_ptr<NodeProcesses> nodes_;
  std::unique_ptr<nemesis::Injector> injector_;
  bool stopped_ = false;  // the injector must not restart the node
  std::unique_ptr<TrafficCapture> capture_;
  PeerPacketSource peer_capture_;
  std::unique_ptr<nemesis::PacketWatch> packets_;

  std::mutex mutex_;
  std::condition_variable asked_;
  std::deque<Frame> questions_;  // guarded by mutex_
};

}  // namespace

void do_agent_work(const AgentTask& task, FrameReader& from_harness, const os::Descriptor& to_harness) {
  Agent(task, from_harness, to_harness).work();
}

}  // namespace ordeal::harness
