// Asks the leader to hand the leadership to another node. Plain values; any thread.

#pragma once

#include <vector>

#include "nemesis/plan/aim.h"
#include "nemesis/plan/cluster_view.h"
#include "nemesis/plan/description.h"

namespace ordeal::nemesis {

struct Transfer {
  using Spec = struct TransferSpec;
  static constexpr std::string_view name = "transfer";
  static constexpr std::string_view description = "Request a leadership transfer to another node";
  static constexpr std::string_view colour = "amber";
  static constexpr Effect effect = Effect::request;
  static constexpr std::string_view area = name;
  static constexpr Hurts hurts = Hurts::nobody;

  bool operator==(const Transfer&) const = default;

  Aim aim(const ClusterView& view, std::uint64_t draw) const;  // chooses who shall lead next
};

struct TransferSpec {
  using Fault = Transfer;
  static constexpr std::chrono::seconds usual_lasting{1};  // a working target needs a few milliseconds

  bool operator==(const TransferSpec&) const = default;

  static void describe(auto&) {}
  bool fit(const ClusterView& view) const { return view.nodes.size() > 1; }
  std::vector<Demand> demands() const { return {{Ability::transfer, "transfer"}}; }
};

}  // namespace ordeal::nemesis
