// Knows which cluster this is, and notices if this server has lost its data.

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <random>
#include <utility>

#include "target-raftd/daemon/node.h"

namespace raftd::daemon {

namespace {

std::uint64_t draw_incarnation() {
  std::random_device device;
  return std::max((std::uint64_t{device()} << 32) | device(), std::uint64_t{1});
}

}  // namespace

// The first leader gives the cluster a random number, so that it can be distinguished from later clusters with the same
// name.
void Node::identify_cluster() {
  const raft::Status& now = noted_;
  if (store_.incarnation() != 0) {
    if (incarnation_ != store_.incarnation()) learn_incarnation(store_.incarnation());
  } else if (now.role == raft::Role::leader && applied_term_ == now.term && identified_in_ != now.term) {
    // Waits until an entry of its own term is applied, since an earlier leader may have chosen a number already.
    const std::uint64_t number = incarnation_ != 0 ? incarnation_ : draw_incarnation();
    const kv::Command command{.session = {}, .action = kv::Identify{.incarnation = number}};
    if (std::holds_alternative<raft::Accepted>(raft_->propose(kv::encode(command)))) identified_in_ = now.term;
  }
}

// The others are told only when it is on the disk: a server that no longer knows the number has lost its folder.
void Node::learn_incarnation(std::uint64_t incarnation) {
  incarnation_ = incarnation;
  identifying_ = writer_->enqueue({.identify = incarnation});
}

void Node::identified(std::uint64_t up_to) {
  if (identifying_ == 0 || up_to < identifying_) return;
  identifying_ = 0;
  peers_->set_incarnation(incarnation_);
}

// This server does not know any more what it has promised. So it must promise nothing else, and ends.
void Node::on_lost_folder(raft::NodeId by, std::uint64_t incarnation) {
  if (incarnation_ != 0) return;
  const std::string what = fmt::format("server {} has met this one, server {}, with another data folder, and {} is new",
                                       by, flags_.id, flags_.data.string());
  if (flags_.force_rejoin) {
    spdlog::warn("{}; rejoining anyway because of --force-rejoin: writes stored only in the lost directory are gone",
                 what);
    return learn_incarnation(incarnation);
  }
  fail(
      fmt::format("{}: it has no say. Check --data. If the folder is lost, remove server {} from the cluster and add "
                  "one with a new number, or start this one once with --force-rejoin",
                  what, flags_.id));
}

}  // namespace raftd::daemon
