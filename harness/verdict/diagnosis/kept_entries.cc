#include "harness/verdict/diagnosis/kept_entries.h"

#include <fmt/format.h>

#include "checker/status/status_check.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {

void KeptEntriesFinder::observe(const checker::Event& event) {
  if (event.process != checker::nemesis_process || event.f != checker::status_observation || first_) return;
  const auto* node = event.value.find_as<std::string>("node");
  const auto* role = event.value.find_as<std::string>("role");
  const auto* term = event.value.find_as<std::int64_t>("term");
  const auto* commit = event.value.find_as<std::int64_t>("commit");
  const auto* end = event.value.find_as<std::int64_t>("log_end");
  if (!node || !role || !term || !commit || !end) return;
  if (*role != "leader") {
    followers_[*node] = {.term = *term, .commit = *commit, .end = *end};
    return;
  }
  const auto before = followers_.find(*node);
  if (*commit != *end || before == followers_.end() || before->second.end >= *end) return;
  for (const auto& [name, log] : followers_) {
    // The follower reported this before the leader did, and a leader's log never becomes shorter.
    if (name == *node || log.term != *term || log.commit != *end || log.end <= *end) continue;
    first_ = {.time = event.time, .node = name, .leader = *node, .end = log.end, .leader_end = *end};
    return;
  }
}

std::string words_of(const KeptEntries& kept) {
  return fmt::format(
      "At {2}, the log of {0} ended at index {1}, although {0} had accepted the last entry of its leader {3}, at index "
      "{4}.",
      kept.node, kept.end, moment_text(kept.time), kept.leader, kept.leader_end);
}

}  // namespace ordeal::harness
