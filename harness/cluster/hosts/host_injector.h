// Injects faults into nodes on other hosts. Each agent strikes its own node, with the same injectors as on a single
// machine, and what the agents observed is merged. One thread at a time, as injector.h demands.

#pragma once

#include <memory>
#include <vector>

#include "harness/cluster/hosts/hosted_nodes.h"
#include "nemesis/inject/injector.h"

namespace ordeal::harness {

// `control`: for what the target itself is asked for, such as a new member. Both arguments must outlive the injector.
std::unique_ptr<nemesis::Injector> make_host_injector(HostedNodes& nodes, nemesis::Control* control);

// The part of an aim that the host of `node` carries out. The clients' end of a link has no host, so the sender's host
// handles the packets to the clients. Pure.
nemesis::Aim share_of(const nemesis::Aim& aim, const nemesis::Node& node);

// Merges what the hosts of several nodes observed of one fault. Counts are added up, but of those whose sum would mean
// nothing the largest is taken. A note that several hosts made is kept once. Pure.
nemesis::Evidence evidence_as_one(const std::vector<nemesis::Evidence>& observed);

}  // namespace ordeal::harness
