// The faults of the machines and their network. Each kind happens at random times until all are stopped. One thread at
// a time.

#pragma once

#include <vector>

#include "target-raftd/raft/simulation/machines.h"

namespace raftd::simulation {

class Faults {
 public:
  Faults(World& world, Network& network, Machines& machines) : world_(world), network_(network), machines_(machines) {}

  // Also starts the machines, some of them late.
  void start();

  // Ends all faults: the network is whole and fast, paused machines go on, and all machines that can start do so.
  void stop();

  // Cuts these links, in the directions given.
  using Links = std::vector<std::pair<raft::NodeId, raft::NodeId>>;
  void cut(const Links& links);

  void note(const std::string& line) const;

 private:
  Machine& victim();
  Time some_election_timeouts();

  void crash_some();
  void crash(Machine& machine);
  void crash(Machine& machine, Time down);
  void partition();
  Links random_links();
  void heal_after(Time delay);
  void pause_one();
  void usurp();
  void isolate(const Machine& machine, bool inbound_only);
  void fail_disk();
  void lose_disk();
  void mistype_folder();
  void restore_copy();

  World& world_;
  Network& network_;
  Machines& machines_;
  bool stopped_ = false;
  std::uint64_t partitions_ = 0;
};

}  // namespace raftd::simulation
