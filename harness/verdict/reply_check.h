// The check `replies`: the target never gave a reply that is impossible whatever its state, such as the reply to
// another request or half a transaction. Adapters and HTTP templates recognize such replies, and each is recorded as an
// event of the nemesis, just before the completion of the operation:
//
//   f "impossible-reply"   value {"node":"n2","operation":"read","key":"7","kind":"wrong-type","reply":"GET: +OK"}
//
// Pure; one thread at a time.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checker/event_check.h"
#include "workloads/generator.h"

namespace ordeal::harness {

// The event for an outcome whose `impossible` is set. It holds the reply in printable form, cut to 400 bytes.
checker::Event impossible_reply_event(const std::string& node, const workloads::Operation& operation,
                                      const workloads::Outcome& outcome);

class ReplyCheck final : public checker::EventCheck {
 public:
  static constexpr const char* name = "replies";

  void observe(const checker::Event& event) override;
  const std::optional<std::string>& violation() const override { return first_; }
  checker::Finding finding(const checker::History& history) const override;
  checker::NamedViolations anomalies() const override { return anomalies_; }

 private:
  std::optional<std::string> first_;
  checker::NamedViolations anomalies_;
  std::vector<std::string> others_;  // at most most_details
  std::uint64_t count_ = 0;
};

}  // namespace ordeal::harness
