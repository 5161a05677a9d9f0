// Asks the leader to hand over the leadership, and observes who leads then. The chosen successor may be down, cut off
// or no voter, since many systems have bugs in transfers that fail. The fault had an effect only if the leadership
// moved, and either to the node that was asked for, or after the target had said that the transfer was done.

#include <fmt/format.h>

#include <cassert>
#include <chrono>
#include <map>
#include <thread>
#include <utility>

#include "nemesis/inject/control.h"
#include "nemesis/inject/injectors.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr milliseconds transfer_answer_within{1000};
constexpr milliseconds seen_within{500};  // after the answer; the nodes are asked who leads several times a second
constexpr milliseconds leader_poll_interval{5};

class TransferInjector final : public Injector {
 public:
  TransferInjector(Cluster& cluster, Control& control) : cluster_(cluster), control_(control) {}

  Evidence inject(std::uint64_t id, const Fault& fault, const Aim& aim) override {
    assert(std::holds_alternative<Transfer>(fault) && aim.nodes.size() == 1);
    Asked asked{.from = cluster_.leader().value_or(""), .to = *aim.nodes.begin(), .reply = {}, .evidence = {}};
    if (asked.from.empty() || asked.from == asked.to) {
      asked.evidence.note = asked.from.empty() ? "no leader was known" : asked.to + " is already the leader";
    } else {
      asked.reply = control_.transfer(asked.from, asked.to, transfer_answer_within);
      const auto deadline = steady_clock::now() + (asked.reply.accepted ? seen_within : milliseconds(0));
      while (!look(asked) && steady_clock::now() < deadline) std::this_thread::sleep_for(leader_poll_interval);
    }
    return asked_.emplace(id, std::move(asked)).first->second.evidence;
  }

  Evidence heal(std::uint64_t id) override {
    Asked asked = take_out(asked_, id);
    if (!asked.evidence.effect && !asked.from.empty() && asked.from != asked.to) look(asked);
    return asked.evidence;
  }

 private:
  struct Asked {
    Node from, to;
    Reply reply;
    Evidence evidence;
  };

  // Notes who leads now. True: the leadership has moved.
  bool look(Asked& asked) const {
    const std::optional<Node> leader = cluster_.leader();
    const bool moved = leader && *leader != asked.from;
    asked.evidence.effect = moved && (*leader == asked.to || asked.reply.accepted);
    asked.evidence.counts = {{"leaders_changed", asked.evidence.effect ? 1 : 0}};
    asked.evidence.note =
        fmt::format("requested a leadership transfer from {} to {} (response: {}); {}", asked.from, asked.to,
                    asked.reply.said, leader ? *leader + " is the leader" : "no leader is known");
    return asked.evidence.effect;
  }

  Cluster& cluster_;
  Control& control_;
  std::map<std::uint64_t, Asked> asked_;
};

}  // namespace

Injector& injector_of(KindTag<Transfer>, Injectors& all) {
  assert(all.control != nullptr);
  return all.only<TransferInjector>(all.cluster, *all.control);
}

}  // namespace ordeal::nemesis
