// The node processes of a run on several hosts: a NodeProcesses whose nodes are started and ended by the agents on
// their hosts. Clients, probes and the clock stay with the harness, as on a single machine.
//
//   harness                                          host of n1
//   HostedNodes, host_injector  <-- one ssh -->  agent: NodeProcesses of n1, injectors
//
// The outputs of the nodes arrive while they are written, their data on fetch_data() and after stop_all(). So the run
// folder contains the same as after a run on a single machine.

#pragma once

#include <cstdint>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <utility>

#include "harness/cluster/hosts/hosts.h"
#include "harness/cluster/nodes/node_processes.h"
#include "harness/record/logs/log_alarms.h"

namespace ordeal::harness {

class HostedNodes final : public NodeProcesses {
 public:
  // The hosts must outlive it; those of the spares are the last. With `watch_disks` there is a disk() for each node,
  // but it only knows whether it was damaged.
  HostedNodes(const Target& target, const Hosts& hosts, const std::filesystem::path& binary,
              const std::filesystem::path& run_folder, const RunClock& clock, Listeners listeners, int spares,
              bool watch_disks);
  ~HostedNodes() override;

  void start(const nemesis::Node& node) override;
  std::vector<nemesis::Node> stop_all(std::chrono::milliseconds grace) override;
  void fetch_data(const nemesis::Node& node) override;
  ResourceUsage resources(const nemesis::Node& node) const override;
  std::exception_ptr failure() const override;
  void start_anew(const nemesis::Node& node, int number, const nemesis::Nodes& beside,
                  const nemesis::Node& first) override;
  void retire(const nemesis::Node& node) override;
  void permit_exit(const nemesis::Node& node, std::string_view why) override;
  void expect_removal(const nemesis::Node& node, Removal stage) override;
  nemesis::Nodes running() const override;
  void watch_syncs(const nemesis::Node& node, std::uint64_t id, const nemesis::Event& event,
                   std::function<void()> seen) override;
  void unwatch_syncs(const nemesis::Node& node, std::uint64_t id) override;
  std::unique_ptr<nemesis::PacketWatch> make_packet_watch() override;
  std::unique_ptr<TrafficCapture> capture_traffic() override;
  PeerPacketSource capture_peer_packets() override;

  // Sends a question to the agent on the node's host.
  std::future<Frame> ask(const nemesis::Node& node, boost::json::object question) const;
  // The same, without an answer. Does nothing when the connection is lost, since the run ends then.
  void tell(const nemesis::Node& node, boost::json::object question) const noexcept;

  // Calls `seen`, which must be quick, whenever the agent tells that it saw what it watches for under the number `id`.
  void when_seen(const nemesis::Node& node, std::uint64_t id, std::function<void(const Frame&)> seen);
  void forget_seen(const nemesis::Node& node, std::uint64_t id);  // waits for a call that has begun

 private:
  void begin();
  void end();
  void tell_others(const nemesis::Node& node, int number, bool spare) const;
  void hear(const nemesis::Node& node, const Frame& event);
  void keep(const nemesis::Node& node, const Frame& file) const;

  const Hosts& hosts_;
  const RunClock clock_;
  const AlarmMatcher alarms_;
  std::mutex watching_;  // held while a function of the following map is called
  std::map<std::pair<nemesis::Node, std::uint64_t>, std::function<void(const Frame&)>> when_seen_;
};

}  // namespace ordeal::harness
