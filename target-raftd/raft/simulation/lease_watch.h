// Checks the follower's side of a lease (dissertation §6.4.1): for the shortest election timeout after a leader's
// heartbeat, a server helps no other server into a later term, unless the leader has transferred its leadership. A
// stale read needs several such votes and a client at the right moment, so it would show far more rarely. One object
// watches one life of a server. One thread at a time.

#pragma once

#include <set>

#include "target-raftd/raft/raft.h"
#include "target-raftd/raft/simulation/require.h"

namespace raftd::simulation {

class LeaseWatch {
 public:
  void tick() { ++ticks_; }

  // `status` is that after the server has handled the message.
  void received(const raft::Envelope& envelope, const raft::Status& status) {
    if (const auto* request = std::get_if<raft::RequestVote>(&envelope.message); request && request->by_transfer)
      transfer_terms_.insert(request->term);
    if (status.role == raft::Role::leader) leader_term_ = 0;  // a successor owes the old leader nothing
    const auto* append = std::get_if<raft::AppendEntries>(&envelope.message);
    if (append == nullptr || append->term != status.term) return;
    leader_term_ = append->term;
    ticks_ = 0;
  }

  void check(raft::NodeId id, const raft::Effects& effects, int election_timeout_ticks) const {
    if (leader_term_ == 0 || ticks_ >= election_timeout_ticks) return;
    for (const raft::Envelope& envelope : effects.messages) {
      const auto* reply = std::get_if<raft::RequestVoteReply>(&envelope.message);
      if (reply == nullptr || !reply->vote_granted || reply->pre_vote) continue;
      require(reply->term <= leader_term_ || transfer_terms_.upper_bound(leader_term_) != transfer_terms_.end(),
              "No Vote Under A Lease", "server {} votes in term {}, {} ticks after it heard the leader of term {}", id,
              reply->term, ticks_, leader_term_);
    }
  }

 private:
  raft::Term leader_term_ = 0;  // 0: it has heard no leader
  int ticks_ = 0;               // since then
  std::set<raft::Term> transfer_terms_;
};

}  // namespace raftd::simulation
