// What a power failure took from a node's disk: bytes that were written but not synced, and changes of names whose
// folder was not synced. Plain values; any thread.

#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "nemesis/plan/selector.h"

namespace ordeal::nemesis {

struct Loss {
  enum class What : std::uint8_t { bytes, created, removed, renamed };  // bytes of a file, or a change of its name

  Node node{};
  What what = What::bytes;
  std::string file{};    // relative to the node's data folder; of a renamed one the new name
  std::string former{};  // the old name of a renamed one
  std::int64_t bytes = 0;
  // How long before the power failed the oldest of these writes, or the change of the name, was made. Until then the
  // node had not synced it. 0: not known.
  std::chrono::nanoseconds age{0};
  bool operator==(const Loss&) const = default;
};

std::string to_string(const Loss& loss);  // "12 bytes of raft.db", "the creation of raft.db"

// Without the losses that no server can notice, since they are of files that it had made and removed again.
std::vector<Loss> without_scratch_files(const std::vector<Loss>& losses);

// The name of a file below `folder`. Of a file that was opened through the mounts of a node that has ended, the kernel
// tells only the part of `path` below its mount point: /data/wal for /home/data/wal.
std::string name_below(std::string_view folder, std::string_view path);

// "n1 lost 12 bytes of raft.db, the creation of raft.db and 3 more"; all must be of one node, and at least one.
std::string words_of(const std::vector<Loss>& losses);

}  // namespace ordeal::nemesis
