// Files that are damaged while their node is down. Plain values; any thread.

#pragma once

#include "nemesis/plan/faults/struck.h"

namespace ordeal::nemesis {

enum class CorruptKind : std::uint8_t {
  bit_flip,  // one bit of a file is flipped
  truncate,  // a file ends too early
  wipe,      // the data folder is emptied, which no target can reliably notice
};
const Words<CorruptKind>& words(CorruptKind);

// Kills a node with SIGKILL, damages one of its files while it is down, and later starts it again. During a run only a
// minority of the nodes gets damaged files, unless `beyond_minority` is set. In that case, or after a wipe, the target
// may lose data, and the verdict says so instead of blaming it.
struct CorruptFile {
  using Spec = struct CorruptFileSpec;
  static constexpr std::string_view name = "corrupt-file";
  static constexpr std::string_view description = "Kill a node and corrupt one of its files, then restart the node";
  static constexpr std::string_view colour = "red";
  static constexpr Effect effect = Effect::down;
  static constexpr std::string_view area = "disks";
  static constexpr Mechanism needs = Mechanism::disks;
  static constexpr Hurts hurts = Hurts::afterwards_too;

  Selector selector;
  CorruptKind kind = CorruptKind::bit_flip;
  bool beyond_minority = false;
  bool operator==(const CorruptFile&) const = default;
};

struct CorruptFileSpec {
  using Fault = CorruptFile;

  std::vector<Selector> targets{{NodeChoice::one}, {NodeChoice::leader}};
  std::vector<CorruptKind> kinds{CorruptKind::bit_flip, CorruptKind::truncate};
  bool beyond_minority = false;
  bool operator==(const CorruptFileSpec&) const = default;

  static void describe(auto& settings) {
    settings.choice(struck_nodes, &CorruptFileSpec::targets, &CorruptFile::selector);
    settings.choice({.name = "kinds",
                     .in_schedule = "kind",
                     .noun = "kind of corruption",
                     .example = "[bit-flip]",
                     .help = "Kinds of corruption to choose from"},
                    &CorruptFileSpec::kinds, &CorruptFile::kind);
    settings.same({.name = "beyond-minority", .help = "Allow corrupted files on more than a minority of the voters"},
                  &CorruptFileSpec::beyond_minority, &CorruptFile::beyond_minority);
  }
  std::vector<Demand> demands() const;
};

}  // namespace ordeal::nemesis
