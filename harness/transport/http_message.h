// An HTTP request of the harness, and its result. Plain values; any thread.

#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::harness {

// A longer response is a "bad-answer", in every protocol. There is room for several of the largest values.
inline constexpr std::uint64_t response_limit = 64 << 20;

struct HttpRequest {
  std::string method = "GET";
  std::string target;  // path and query, already percent-encoded
  std::string body{};  // empty: none
  // In addition to those that every request has. The type of a body is application/json unless this says otherwise.
  std::vector<std::pair<std::string, std::string>> headers = {};
  // The connection ends with this request. After a timeout, the kernel discards what it has not delivered yet:
  // otherwise a membership change could arrive after all faults have healed.
  bool one_shot = false;
};

// How far the request got; in doubt the later stage.
enum class Reach : std::uint8_t {
  not_connected,  // refused, unreachable, or not connected in time
  unsent,         // connected, but certainly no byte of this request was sent
  sent,           // some of it may have been sent, but no complete response came
  answered,       // a complete response came
};

struct HttpResult {
  Reach reach = Reach::not_connected;
  // Unless it was answered: "refused", "connect-timeout", "timeout", "reset", "closed", "bad-answer", ...
  std::string transport_error{};
  int status = 0;  // if it was answered
  std::string body{};
  std::string location{};  // the target of a redirection
};

}  // namespace ordeal::harness
