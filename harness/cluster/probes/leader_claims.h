// Decides which of the nodes' claims to lead is believed. Pure; the caller passes in the times. Example:
//
//   n1 claims term 3 at 0.0 s, is paused; n2 claims term 4 at 0.4 s   ->  n2: the higher term
//   n2 is paused as well, nobody responds                             ->  n2 until 1.4 s, then nobody

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "nemesis/plan/fault.h"

namespace ordeal::harness {

class LeaderClaims {
 public:
  using Time = std::chrono::steady_clock::time_point;
  static constexpr std::chrono::milliseconds lifetime{1000};

  void add(const nemesis::Node& node, std::uint64_t term, Time now) { claims_[node] = {term, now}; }
  void withdraw(const nemesis::Node& node) { claims_.erase(node); }

  // The highest term wins, and among equal terms the latest claim.
  std::optional<nemesis::Node> leader(Time now) const {
    std::optional<nemesis::Node> best;
    for (const auto& [node, claim] : claims_) {
      if (now - claim.second <= lifetime && (!best || claim > claims_.at(*best))) best = node;
    }
    return best;
  }

 private:
  std::map<nemesis::Node, std::pair<std::uint64_t, Time>> claims_;
};

}  // namespace ordeal::harness
