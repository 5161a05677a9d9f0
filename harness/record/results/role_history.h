// The role and term that each node reported over time. Pure; one thread at a time.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "checker/event.h"

namespace ordeal::harness {

// For a target without status, the history records only changes of a node's claim, so a leader that was paused seems to
// keep its claim. While several nodes claim to lead, an event with this f therefore records each repeated claim. It has
// the value of a "leader" event. With `steps-down-within`, it also records those of a single leader, for that check.
inline constexpr const char* repeated_claim = "still-leader";

struct RoleSpan {
  std::string node;
  std::string role;                            // as reported; "not leader" from a leader probe; "down" after an exit
  std::int64_t term = 0;                       // 0: not reported
  std::chrono::nanoseconds first{0}, last{0};  // of the consecutive responses with this role and term

  bool leads() const { return role == "leader"; }
  bool is_down() const { return role == "down"; }
};

class RoleHistory {
 public:
  void observe(const checker::Event& event);

  const std::vector<RoleSpan>& spans() const { return spans_; }                      // by `first`
  const RoleSpan* at(const std::string& node, std::chrono::nanoseconds time) const;  // nullptr: unknown
  bool leads_now(const std::string& node) const;

 private:
  std::vector<RoleSpan> spans_;
  std::map<std::string, std::size_t> latest_;
};

}  // namespace ordeal::harness
