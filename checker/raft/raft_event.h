// What a server reports about its Raft state; see docs/reference/raft-events.md. Plain values; any thread.

#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::checker {

struct EntryId {
  std::uint64_t index = 0, term = 0;
  bool operator==(const EntryId&) const = default;
};

struct VoterSets {
  std::vector<std::string> voters{}, old_voters{};  // the second only in joint consensus
  bool operator==(const VoterSets&) const = default;
};

struct RaftEvent {
  enum class Kind : std::uint8_t {
    start,
    term,
    vote,
    leader,
    append,
    truncate,
    commit,
    apply,
    snapshot,
    configuration
  };

  Kind kind = Kind::start;
  std::uint64_t line = 0;
  std::uint64_t index = 0, term = 0, leader_term = 0;  // 0: not reported
  std::uint64_t count = 1;
  bool synced = true;
  std::optional<EntryId> last{};
  std::optional<std::string> candidate{};  // empty: the server recovered no vote
  std::optional<std::uint64_t> hash{};
  std::string id{}, voter{};
  VoterSets configuration{};
};

struct RaftEventFormat {
  std::string_view name;
  std::array<std::string_view, 2> required;
};

// In the order of RaftEvent::Kind.
inline constexpr std::array<RaftEventFormat, 10> raft_event_formats{{{"start", {"term"}},
                                                                     {"term", {"term"}},
                                                                     {"vote", {"term", "for"}},
                                                                     {"leader", {"term"}},
                                                                     {"append", {"index", "term"}},
                                                                     {"truncate", {"index"}},
                                                                     {"commit", {"index", "term"}},
                                                                     {"apply", {"index"}},
                                                                     {"snapshot", {"index", "term"}},
                                                                     {"configuration", {"voters"}}}};

}  // namespace ordeal::checker
