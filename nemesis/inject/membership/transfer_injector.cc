// Asks the leader to transfer the leadership, and observes who leads then. The chosen successor may be down, cut off or
// no voter, since many systems have bugs in transfers that fail.

#include <cassert>
#include <chrono>
#include <map>

#include "nemesis/inject/injectors.h"
#include "nemesis/inject/membership/leadership_transfer.h"

namespace ordeal::nemesis {
namespace {

class TransferInjector final : public Injector {
 public:
  TransferInjector(Cluster& cluster, Control& control) : cluster_(cluster), control_(control) {}

  Evidence inject(std::uint64_t id, const Fault& fault, const Aim& aim) override {
    using namespace std::chrono_literals;
    assert(std::holds_alternative<Transfer>(fault) && aim.nodes.size() == 1);
    LeadershipTransfer transfer{.from = cluster_.leader().value_or(""), .to = *aim.nodes.begin()};
    if (!transfer.from.empty() && transfer.from != transfer.to) {
      transfer.run(control_, [this] { return cluster_.leader(); },
                   {.response = 1s, .if_accepted = 500ms, .otherwise = 10ms});
    }
    return evidence_of(active_[id] = transfer);
  }

  Evidence heal(std::uint64_t id) override {
    LeadershipTransfer transfer = take_out(active_, id);
    if (!transfer.took_effect()) transfer.leader = cluster_.leader();
    return evidence_of(transfer);
  }

 private:
  static Evidence evidence_of(const LeadershipTransfer& transfer) {
    if (transfer.from.empty()) return {.note = "no leader was known"};
    if (transfer.from == transfer.to) return {.note = transfer.to + " is already the leader"};
    const bool effect = transfer.took_effect();
    return {.effect = effect, .counts = {{"leaders_changed", effect ? 1 : 0}}, .note = transfer.describe()};
  }

  Cluster& cluster_;
  Control& control_;
  std::map<std::uint64_t, LeadershipTransfer> active_;
};

}  // namespace

Injector& injector_of(KindTag<Transfer>, Injectors& all) {
  assert(all.control != nullptr);
  return all.only<TransferInjector>(all.cluster, *all.control);
}

}  // namespace ordeal::nemesis
