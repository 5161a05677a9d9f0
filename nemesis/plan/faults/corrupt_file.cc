#include "nemesis/plan/faults/corrupt_file.h"

#include <fmt/format.h>

namespace ordeal::nemesis {

const Words<CorruptKind>& words(CorruptKind) {
  static const Words<CorruptKind> table{
      {CorruptKind::bit_flip, "bit-flip", "Flip one bit of a file"},
      {CorruptKind::truncate, "truncate", "Truncate a file"},
      {CorruptKind::wipe, "wipe", "Empty the data directory; data loss is permitted for the rest of the run"},
  };
  return table;
}

std::vector<Demand> CorruptFileSpec::demands() const {
  std::vector<Demand> demands;
  for (const CorruptKind kind : kinds) {
    if (kind == CorruptKind::wipe) continue;  // no target can be expected to notice it
    demands.push_back({kind == CorruptKind::bit_flip ? Ability::noticed_bit_flip : Ability::noticed_truncation,
                       fmt::format("{}: {}", Fault::name, name_of(kind))});
  }
  return demands;
}

}  // namespace ordeal::nemesis
