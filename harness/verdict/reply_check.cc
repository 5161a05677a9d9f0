#include "harness/verdict/reply_check.h"

#include <fmt/format.h>

#include <chrono>
#include <utility>

#include "harness/cluster/clients/classify.h"
#include "harness/record/redaction/printable.h"

namespace ordeal::harness {

checker::Event impossible_reply_event(const std::string& node, const workloads::Operation& operation,
                                      const workloads::Outcome& outcome) {
  return {.process = checker::nemesis_process,
          .type = checker::EventType::info,
          .f = impossible_reply,
          .value = checker::Map{{"node", node},
                                {"operation", operation.f},
                                {"key", operation.key},
                                {"kind", printable(outcome.error, 60)},
                                {"reply", printable_answer(outcome.impossible, 400)}},
          .node = node};
}

void ReplyCheck::observe(const checker::Event& event) {
  if (event.process != checker::nemesis_process || event.f != impossible_reply) return;
  ++count_;
  const checker::Value& value = event.value;
  const std::string key = value.text_at("key");
  std::string sentence =
      fmt::format("{} sent an impossible response to {}{} at {:.3f} s (event {}): {}", value.text_at("node"),
                  value.text_at("operation"), key.empty() ? "" : " of key " + key,
                  std::chrono::duration<double>(event.time).count(), event.index, value.text_at("reply"));
  add_if_new(anomalies_, {value.text_at("kind"), sentence, checker::Interval{event.time, event.time}});
  if (!first_) {
    first_ = std::move(sentence);
  } else if (others_.size() < most_details) {
    others_.push_back(std::move(sentence));
  }
}

checker::Finding ReplyCheck::finding(const checker::History&) const {
  if (!first_) return {.check = name, .summary = "no client reported an impossible response"};
  return {.check = name,
          .verdict = checker::Verdict::invalid,
          .summary = count_ == 1 ? *first_ : fmt::format("{} (and {} more)", *first_, count_ - 1),
          .details = others_};
}

}  // namespace ordeal::harness
