#include "nemesis/plan/faults/transfer.h"

#include "nemesis/plan/targets.h"

namespace ordeal::nemesis {

Aim Transfer::aim(const ClusterView& view, std::uint64_t draw) const {
  return {.nodes = successor(view.under_test(), draw)};
}

}  // namespace ordeal::nemesis
