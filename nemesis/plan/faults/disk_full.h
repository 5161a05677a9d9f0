// A disk without free space. Plain values; any thread.

#pragma once

#include "nemesis/plan/faults/struck.h"

namespace ordeal::nemesis {

struct DiskFull {
  using Spec = struct DiskFullSpec;
  static constexpr std::string_view name = "disk-full";
  static constexpr std::string_view description = "Fail every attempt to create or grow a file with ENOSPC";
  static constexpr std::string_view colour = "amber";
  static constexpr Effect effect = Effect::degraded;
  static constexpr std::string_view area = "disks";
  static constexpr Mechanism needs = Mechanism::disks;

  Selector selector;
  bool operator==(const DiskFull&) const = default;
};

struct DiskFullSpec {
  using Fault = DiskFull;

  std::vector<Selector> targets{{NodeChoice::one}, {NodeChoice::leader}};
  bool operator==(const DiskFullSpec&) const = default;

  static void describe(auto& settings) { settings.choice(struck_nodes, &DiskFullSpec::targets, &DiskFull::selector); }
};

}  // namespace ordeal::nemesis
