// The fields of a target's `status`. Any thread.

#pragma once

#include <string>
#include <string_view>

namespace ordeal::harness {

// With `monotonic-commit`, StatusReading::fields has the commit index under this name too.
inline constexpr const char* monotonic_commit_field = "monotonic_commit_index";

// Whether the field is an object that maps each peer to an index.
bool is_per_peer_field(std::string_view name);

}  // namespace ordeal::harness
