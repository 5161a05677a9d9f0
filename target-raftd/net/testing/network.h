// For tests: several servers in one event loop, and the messages that each received.

#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "target-raftd/net/peers.h"

namespace raftd::net {

inline std::uint16_t free_port() {
  using boost::asio::ip::tcp;
  boost::asio::io_context loop;
  return tcp::acceptor(loop, tcp::endpoint(boost::asio::ip::make_address("127.0.0.1"), 0)).local_endpoint().port();
}

inline raft::Envelope vote(raft::NodeId to, raft::Term term) {
  return {.peer = to, .message = raft::RequestVote{.term = term, .last_log = {}}};
}

class Network {
 public:
  explicit Network(raft::NodeId servers) {
    for (raft::NodeId id = 1; id <= servers; ++id) addresses[id] = {"127.0.0.1", free_port()};
  }

  void start(raft::NodeId id) {
    PeersConfig config = {.id = id,
                          .cluster_name = cluster_names.contains(id) ? cluster_names[id] : "test",
                          .incarnation = incarnations[id],
                          .addresses = addresses};
    config.max_queue_bytes = 1 << 20;
    config.silence = std::chrono::milliseconds(300);
    peers[id] = std::make_unique<Peers>(
        loop, config,
        PeersHandlers{
            .on_message = [this, id](raft::Envelope envelope) { received[id].push_back(std::move(envelope)); },
            .on_forward =
                [this, id](std::string command, std::function<void(Outcome)> reply) {
                  commands[id].push_back(std::move(command));
                  replies[id].push_back(std::move(reply));
                },
            .on_met = [this, id](const std::set<raft::NodeId>& all) { met[id] = all; },
            .on_lost_folder = [this, id](raft::NodeId by, std::uint64_t of) { lost_folder[id] = {by, of}; }});
  }

  void start_all() {
    for (const auto& [id, address] : addresses) start(id);
  }

  // Runs the loop until the condition holds; gives up after a time that only a hang reaches.
  template <class Condition>
  bool run_until(Condition condition) {
    const auto give_up = std::chrono::steady_clock::now() + std::chrono::seconds(60);
    while (!condition()) {
      if (std::chrono::steady_clock::now() > give_up) return false;
      loop.run_one_for(std::chrono::milliseconds(20));
    }
    return true;
  }
  bool until_connected(raft::NodeId from, raft::NodeId to) {
    return run_until([&] { return peers[from]->connected(to); });
  }

  boost::asio::io_context loop;
  std::map<raft::NodeId, std::string> cluster_names;
  std::map<raft::NodeId, std::uint64_t> incarnations;
  std::map<raft::NodeId, Address> addresses;
  std::map<raft::NodeId, std::unique_ptr<Peers>> peers;
  std::map<raft::NodeId, std::vector<raft::Envelope>> received;
  std::map<raft::NodeId, std::set<raft::NodeId>> met;
  std::map<raft::NodeId, std::pair<raft::NodeId, std::uint64_t>> lost_folder;
  std::map<raft::NodeId, std::vector<std::string>> commands;
  std::map<raft::NodeId, std::vector<std::function<void(Outcome)>>> replies;
};

}  // namespace raftd::net
