// What the index remembers of a bug, in order to recognize it in later campaigns. Plain values; any thread.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::harness {

// See FailureGroup for the members.
struct RecordedBug {
  std::string id{}, target{}, first_seen{};
  std::vector<std::string> guarantees{}, lines{};
  std::uint64_t runs = 0;     // on which `guarantees` and `lines` rest
  std::int64_t campaign = 0;  // the first that has recorded it
};

}  // namespace ordeal::harness
