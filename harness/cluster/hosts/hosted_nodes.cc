#include "harness/cluster/hosts/hosted_nodes.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <fstream>
#include <system_error>
#include <utility>

#include <boost/json/value_from.hpp>
#include "checker/formats/json/json_value.h"
#include "harness/cluster/hosts/access_frames.h"
#include "harness/cluster/hosts/host_packet_watch.h"
#include "harness/cluster/hosts/host_traffic.h"
#include "harness/cluster/leader/leader_tracker.h"
#include "harness/cluster/nodes/cluster_error.h"
#include "harness/cluster/probes/resource_usage.h"
#include "harness/record/logs/log_limit.h"

namespace ordeal::harness {
namespace {

using std::chrono::milliseconds;

std::vector<SandboxNode> nodes_on(const Hosts& hosts) {
  std::vector<SandboxNode> nodes;
  for (const HostOfNode& host : hosts) nodes.push_back({.name = host.node, .address = host.address});
  return nodes;
}

boost::json::object addresses_of(const Hosts& hosts) {
  boost::json::object addresses;
  for (const HostOfNode& host : hosts) addresses[host.node] = host.address;
  return addresses;
}

// Where the program of the target's other version lies on the host; empty: it has none of its own.
std::string other_binary(const HostConnection& connection) {
  const std::vector<std::filesystem::path>& programs = connection.programs();
  return programs.size() > 2 ? programs[1].native() : "";
}

std::future<Frame> ask_host(const Hosts& hosts, const nemesis::Node& node, boost::json::object question) {
  const auto host = std::ranges::find(hosts, node, &HostOfNode::node);
  if (host == hosts.end()) throw ClusterError(fmt::format("{}: this cluster has no such node", node));
  return host->connection->ask(std::move(question));
}

// Lets the agent run the question's command. The agent knows the node's folder under another name.
std::future<Frame> run_on_host(const Hosts& hosts, const NodeProbe& question, milliseconds within) {
  return ask_host(hosts, question.node.name,
                  {{"do", "run-command"},
                   {"words", boost::json::value_from(question.question.command)},
                   {"folder", question.folder.native()},
                   {"within", within.count()}});
}

boost::asio::awaitable<ProbeResponse> answer_of(std::future<Frame> asked) {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  while (asked.wait_for(milliseconds(0)) != std::future_status::ready) {
    timer.expires_after(milliseconds(2));
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
  const Frame answer = asked.get();
  ProbeResponse found;
  found.status = static_cast<int>(answer.number("status"));
  found.body = answer.bytes;
  found.error = answer.text("why");
  co_return found;
}

// The agents need the value for the command lines, files and ready probes of their nodes.
void share_captured(const Hosts& hosts, const CapturedValue& value) {
  for (const HostOfNode& host : hosts) host.connection->ask(captured_fields("do", value));
}

// `hosts` is all that may be used while the base class is still being constructed.
NodeProcesses::Listeners with_agents(NodeProcesses::Listeners listeners, const Hosts& hosts) {
  listeners.ask_elsewhere = [&hosts](const NodeProbe& question, milliseconds within) {
    return answer_of(run_on_host(hosts, question, within));
  };
  listeners.captured = [&hosts](const CapturedValue& value) { share_captured(hosts, value); };
  return listeners;
}

}  // namespace

HostedNodes::HostedNodes(const Target& target, const Hosts& hosts, const std::filesystem::path& binary,
                         const std::filesystem::path& run_folder, const RunClock& clock, Listeners listeners,
                         int spares, bool watch_disks)
    : NodeProcesses(target, nodes_on(hosts), binary, run_folder, clock, with_agents(std::move(listeners), hosts),
                    spares, watch_disks),
      hosts_(hosts),
      clock_(clock),
      alarms_(target.log_alarms, target.log_alarm_patterns) {
  try {
    begin();
  } catch (...) {
    end();  // else the threads of the connections would go on calling hear()
    throw;
  }
}

HostedNodes::~HostedNodes() {
  end();
}

void HostedNodes::begin() {
  std::vector<std::future<Frame>> begun;
  for (const HostOfNode& host : hosts_) {
    host.connection->listen([this, node = host.node](const Frame& event) { hear(node, event); });
    const TlsSpec& tls = access()->tls();
    const TlsIdentity identity =
        read_identity(tls.generate ? tls_files_in(data_folder(host.node).parent_path()) : tls.files);
    begun.push_back(host.connection->ask({{"do", "begin"},
                                          {"node", host.node},
                                          {"addresses", addresses_of(hosts_)},
                                          {"binary", host.connection->programs().back().native()},
                                          {"other_binary", other_binary(*host.connection)},
                                          {"ca", identity.ca},
                                          {"cert", identity.cert},
                                          {"key", identity.key},
                                          {"now", clock_().count()}}));
  }
  for (std::future<Frame>& one : begun) one.get();
}

void HostedNodes::end() {
  if (LeaderTracker* tracker = observer().leader_tracker()) tracker->stop();  // it uses the connections
  for (const HostOfNode& host : hosts_) host.connection->end();
  forget_lives_elsewhere();
}

std::future<Frame> HostedNodes::ask(const nemesis::Node& node, boost::json::object question) const {
  return ask_host(hosts_, node, std::move(question));
}

void HostedNodes::tell(const nemesis::Node& node, boost::json::object question) const noexcept {
  try {
    ask(node, std::move(question));
  } catch (const std::exception&) {
  }
}

void HostedNodes::start(const nemesis::Node& node) {
  ask(node, {{"do", "start"}}).get();
}

// Every agent must know the number of each server, which may be part of its own node's command line.
void HostedNodes::tell_others(const nemesis::Node& node, int number, bool spare) const {
  for (const HostOfNode& host : hosts_) {
    if (host.node == node) continue;
    ask(host.node, {{"do", "note-place"}, {"node", node}, {"number", number}, {"spare", spare ? 1 : 0}});
  }
}

void HostedNodes::start_anew(const nemesis::Node& node, int number, const nemesis::Nodes& beside,
                             const nemesis::Node& first) {
  tell_others(node, number, false);
  ask(node, {{"do", "start-anew"}, {"number", number}, {"beside", boost::json::value_from(beside)}, {"first", first}})
      .get();
  note_place(node, number, false);
}

void HostedNodes::retire(const nemesis::Node& node) {
  const int number = variables(node).id;
  note_place(node, number, true);
  tell_others(node, number, true);
  ask(node, {{"do", "retire"}}).get();
}

void HostedNodes::permit_exit(const nemesis::Node& node, std::string_view why) {
  ask(node, {{"do", "permit-exit"}, {"why", std::string(why)}}).get();
}

void HostedNodes::expect_removal(const nemesis::Node& node, Removal stage) {
  ask(node, {{"do", "expect-removal"}, {"stage", static_cast<int>(stage)}}).get();
}

nemesis::Nodes HostedNodes::running() const {
  std::vector<std::pair<nemesis::Node, std::future<Frame>>> asked;
  for (const nemesis::Node& node : nodes()) asked.emplace_back(node, ask(node, {{"do", "say-if-running"}}));
  nemesis::Nodes found;
  for (auto& [node, answer] : asked) {
    if (answer.get().number("running") > 0) found.insert(node);
  }
  return found;
}

void HostedNodes::watch_syncs(const nemesis::Node& node, std::uint64_t id, const nemesis::Event& event,
                              std::function<void()> seen) {
  when_seen(node, id, [seen = std::move(seen)](const Frame&) { seen(); });
  ask(node, {{"do", "watch-syncs"},
             {"id", id},
             {"count", event.count},
             {"file", event.text},
             {"done", event.kind == nemesis::EventKind::synced ? 1 : 0}})
      .get();
}

void HostedNodes::unwatch_syncs(const nemesis::Node& node, std::uint64_t id) {
  forget_seen(node, id);
  tell(node, {{"do", "unwatch-syncs"}, {"id", id}});
}

std::unique_ptr<nemesis::PacketWatch> HostedNodes::make_packet_watch() {
  return watch_packets_on_hosts(*this);
}

std::unique_ptr<TrafficCapture> HostedNodes::capture_traffic() {
  return capture_traffic_on_hosts(*this, clock_);
}

PeerPacketSource HostedNodes::capture_peer_packets() {
  return capture_peer_packets_on_hosts(*this, clock_);
}

void HostedNodes::when_seen(const nemesis::Node& node, std::uint64_t id, std::function<void(const Frame&)> seen) {
  const std::lock_guard lock(watching_);
  when_seen_[{node, id}] = std::move(seen);
}

void HostedNodes::forget_seen(const nemesis::Node& node, std::uint64_t id) {
  const std::lock_guard lock(watching_);
  when_seen_.erase({node, id});
}

std::vector<nemesis::Node> HostedNodes::stop_all(std::chrono::milliseconds grace) {
  std::vector<std::pair<nemesis::Node, std::future<Frame>>> stopping;
  for (const HostOfNode& host : hosts_) {
    stopping.emplace_back(host.node, ask(host.node, {{"do", "stop"}, {"grace", grace.count()}}));
  }
  std::vector<nemesis::Node> killed;
  for (auto& [node, stopped] : stopping) {
    if (stopped.get().number("killed") > 0) killed.push_back(node);
    fetch_data(node);
    compact_logs(data_folder(node).parent_path(), alarms_);
  }
  return killed;
}

void HostedNodes::fetch_data(const nemesis::Node& node) {
  std::error_code ignored;
  std::filesystem::remove_all(data_folder(node), ignored);
  std::filesystem::create_directories(data_folder(node), ignored);
  ask(node, {{"do", "fetch"}}).get();
}

ResourceUsage HostedNodes::resources(const nemesis::Node& node) const {
  const std::string json = ask(node, {{"do", "resources"}}).get().text("usage");
  checker::Cursor cursor(json, "the agent's response");
  return resource_usage_of(checker::parse_json(cursor));
}

std::exception_ptr HostedNodes::failure() const {
  for (const HostOfNode& host : hosts_) {
    if (const std::exception_ptr why = host.connection->failure()) return why;
  }
  return nullptr;
}

void HostedNodes::hear(const nemesis::Node& node, const Frame& event) {
  const std::string what = event.text("event");
  if (what == "began") began_elsewhere(node, static_cast<pid_t>(event.number("process")));
  if (what == "captured") {
    store_captured(captured_in(event));
    share_captured(hosts_, captured_in(event));
  }
  if (what == "emptied") emptied_elsewhere(node);
  if (what == "outside-file") {
    report_outside_file({node, event.text("path"), static_cast<nemesis::OutsideFile::Use>(event.number("use")),
                         std::chrono::nanoseconds(event.number("age"))});
  }
  if (what == "program-ended") program_ended(node);
  if (what == "output" || what == "data") keep(node, event);
  if (what == "seen") {
    const std::lock_guard lock(watching_);
    const auto found = when_seen_.find({node, static_cast<std::uint64_t>(event.number("id"))});
    if (found != when_seen_.end()) found->second(event);
  }
  if (what == "failed") throw ClusterError(fmt::format("{}: {}", node, event.text("why")));
  if (what != "ended") return;
  ended_elsewhere({.node = node,
                   .time = clock_(),
                   .expected = event.number("expected") > 0,
                   .status = event.text("status"),
                   .last_lines = event.strings("last_lines"),
                   .declared_message = event.text("declared"),
                   .may_be_removed = event.number("may_be_removed") > 0,
                   .was_overdue = event.number("was_overdue") > 0});
}

// Appends a part of a file; the parts arrive in their order.
void HostedNodes::keep(const nemesis::Node& node, const Frame& file) const {
  const std::filesystem::path data = data_folder(node), name = file.text("file");
  if (name.is_absolute() || std::ranges::find(name, "..") != name.end()) {
    throw ClusterError(fmt::format("{}: its host sent a file path outside the run directory: {}", node, name.native()));
  }
  const std::filesystem::path path = (file.text("event") == "data" ? data : data.parent_path()) / name;
  std::error_code ignored;
  std::filesystem::create_directories(path.parent_path(), ignored);
  std::ofstream out(path, std::ios::binary | std::ios::app);
  out << file.bytes;
  if (!out.flush()) {
    throw std::system_error(errno, std::generic_category(),
                            path.native() + " cannot be written; choose another directory with --store");
  }
  const auto zeros = static_cast<std::uintmax_t>(file.number("zeros"));  // take no room on the disk
  if (zeros > 0) std::filesystem::resize_file(path, std::filesystem::file_size(path) + zeros);
}

}  // namespace ordeal::harness
