// The steps that do what operators do. Each describes itself here, and everything that lists, checks or words steps
// uses that description. run/executor/operations.h performs them. Plain values; any thread.
//
//   nodes()         the names of the nodes that it uses
//   need()          what the target must offer
//   name()          of its event in the history
//   trait()         what a campaign calls such steps
//   instruction()   how a person repeats it
//   expectation()   completes "expected ..."
//   restarts_nodes  whether the limits on stopping and starting a node add to its time

#pragma once

#include <string>
#include <vector>

#include "harness/spec/target/capability.h"

namespace ordeal::harness::script {

template <typename Action>
concept Operation = requires { Action::restarts_nodes; };

// Stops a member, and starts it with its data at the address of a spare.
struct MoveMember {
  std::string node, to;
  bool operator==(const MoveMember&) const = default;

  static constexpr bool restarts_nodes = true;
  std::vector<std::string*> nodes() { return {&node, &to}; }
  static Capability need() { return Capability::move_member; }
  static std::string name() { return "move"; }
  static std::string trait() { return "moved members"; }
  std::string instruction() const {
    return "Announce that the member " + node + " has the address of " + to + ", and restart it there";
  }
  std::string expectation() const { return node + " to keep its role at the address of " + to; }
};

struct Backup {
  std::string at;
  bool operator==(const Backup&) const = default;

  static constexpr bool restarts_nodes = false;
  std::vector<std::string*> nodes() { return {&at}; }
  static Capability need() { return Capability::restore_backup; }
  static std::string name() { return "backup"; }
  static std::string trait() { return "restores"; }
  std::string instruction() const { return "Take a backup at " + at; }
  std::string expectation() const { return "a backup at " + at; }
};

// Replaces the cluster with a new one, from the latest backup or from the data of one survivor. It ends all faults.
struct Rebuild {
  bool from_backup = false;
  std::string survivor{};
  bool operator==(const Rebuild&) const = default;

  static constexpr bool restarts_nodes = true;
  std::vector<std::string*> nodes() { return from_backup ? std::vector<std::string*>() : std::vector{&survivor}; }
  Capability need() const { return from_backup ? Capability::restore_backup : Capability::recover_quorum; }
  std::string name() const { return from_backup ? "restore" : "recover"; }
  std::string trait() const { return from_backup ? "restores" : "forced recoveries"; }
  std::string instruction() const {
    return from_backup ? "Stop all nodes, restore the first ones from the latest backup, and read all keys"
                       : "Stop all nodes, recover the cluster from " + survivor + " alone, and read all keys";
  }
  std::string expectation() const {
    return "the cluster that was " + (from_backup ? "restored from the backup" : "recovered from " + survivor) +
           " to serve a state of the history";
  }
};

}  // namespace ordeal::harness::script
