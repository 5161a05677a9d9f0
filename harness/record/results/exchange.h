// The requests and responses behind the operations of a history. Plain values; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::harness {

inline std::chrono::nanoseconds unix_now() {
  return std::chrono::system_clock::now().time_since_epoch();
}

// One request and its response.
struct Exchange {
  std::string node{};
  std::chrono::nanoseconds sent_unix{0}, ended_unix{0};
  std::string request{};
  std::string response{};  // or why none came
  std::string trace{};     // an adapter's own messages to and from the target
  bool operator==(const Exchange&) const = default;
};

struct OperationExchanges {
  std::vector<std::uint64_t> events{};  // in the history: the invocation first, the completion last
  std::int64_t process = 0;
  std::string f{};
  std::vector<Exchange> exchanges{};
  std::uint64_t omitted = 0;  // exchanges before the last one
  bool operator==(const OperationExchanges&) const = default;
};

}  // namespace ordeal::harness
