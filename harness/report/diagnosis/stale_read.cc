#include "harness/report/diagnosis/stale_read.h"

#include <fmt/format.h>

#include <optional>

namespace ordeal::harness {
namespace {

using OptionalAnswer = std::optional<Clues::Answer>;

constexpr std::chrono::seconds silent{1};  // a node that runs is asked, and says whether it leads, more often

// A node that led, or may have led, when the read was answered.
struct Leader {
  std::string node;
  Clues::Answer said{};  // by which it is known: its last answer before the read, or the first one after it
};

// nullopt: nobody led, or several did and no term tells which of them is the newest.
std::optional<Leader> newest_leader(const Clues::Nodes& nodes, OptionalAnswer Clues::Around::*when) {
  std::optional<Leader> newest;
  bool tied = false;
  for (const auto& [node, around] : nodes) {
    const OptionalAnswer& answer = around.*when;
    if (!answer || !answer->leads || (newest && answer->term < newest->said.term)) continue;
    tied = newest && answer->term == newest->said.term;
    newest = {.node = node, .said = *answer};
  }
  return tied ? std::nullopt : newest;
}

Clues::Around said_by(const std::string& node, const Clues::Nodes& nodes) {
  const auto found = nodes.find(node);
  return found == nodes.end() ? Clues::Around() : found->second;
}

bool leads_in(const OptionalAnswer& answer, std::int64_t term) {
  return answer && answer->leads && answer->term == term;
}

// What else explains a read that misses a value which nobody had read before.
std::string or_acknowledged_early(const Clues& clues) {
  if (clues.shown_before) return "";
  return " Alternatively, the newer value was acknowledged before it reached a majority. To test that, rerun the plan "
         "with `kill` as its only fault and look for lost writes.";
}

// `did`: "was the leader"
std::string by_follower(const StaleRead& read, const std::string& leader, const char* did, const Clues& clues) {
  return fmt::format(
      "{0} served the read, but {1} {2}. Likely cause: {0} read from its local state. To confirm, rerun the plan with "
      "`--set pin={1}`, which sends all requests to that node.{3}",
      read.asked, leader, did, or_acknowledged_early(clues));
}

// Nobody had said yet that it leads. Whoever acknowledged the newer value knew it.
std::string by_somebody(const StaleRead& read, const Clues& clues) {
  if (read.acknowledged_by.empty() || read.acknowledged_by == read.asked) return "";
  return fmt::format(
      "{0} served the read, but {1} had acknowledged the newer value. Likely cause: {0} read from its local state, as "
      "a follower or as a new leader. To confirm, make every read wait until the leader has committed an entry in its "
      "own term.{2}",
      read.asked, read.acknowledged_by, or_acknowledged_early(clues));
}

std::string by_old_leader(const std::string& old, const std::string& newer) {
  return fmt::format(
      "Likely cause: {} still acted as leader after {} was elected. To confirm, make the leader check with a majority "
      "before it serves a read (ReadIndex).",
      old, newer);
}

// `is_known`: it had said that it leads before the read.
std::string by_new_leader(const StaleRead& read, bool is_known, const Clues& clues) {
  return fmt::format(
      "Likely cause: {} served reads immediately after its election. A new leader does not know the latest commit "
      "index until it commits an entry in its own term. To confirm, make reads wait for that entry.{}{}",
      read.asked, is_known ? "" : " The node may also have served the read as a follower, before its election.",
      or_acknowledged_early(clues));
}

std::string by_settled_leader(const StaleRead& read, const Clues& clues) {
  return fmt::format(
      "{} was elected in between and had applied its whole log, but did not have the newer value. Likely cause: {}. To "
      "confirm, look for the value in the Raft logs.",
      read.asked,
      clues.shown_before ? "it was elected without a committed entry"
                         : "the value was acknowledged before it reached a majority");
}

std::string by_steady_leader(const StaleRead& read) {
  return fmt::format(
      "{} was the leader throughout, but its response missed an acknowledged write. Likely cause: the write was "
      "acknowledged before it was committed and applied. To confirm, rerun the plan with only `kill`: it should then "
      "lose writes.",
      read.asked);
}

}  // namespace

std::string explain(const StaleRead& read, const Clues& clues) {
  const std::optional<Leader> known = newest_leader(clues.at_read, &Clues::Around::before);
  std::optional<Leader> next = newest_leader(clues.at_read, &Clues::Around::after);
  if (next && next->said.time > read.called + silent) next.reset();
  if (known && next && next->said.term <= known->said.term) next.reset();  // nobody was elected meanwhile
  const Clues::Around asked = said_by(read.asked, clues.at_read);
  const bool may_be_new = next && next->node == read.asked;
  if (!known) return may_be_new ? "" : by_somebody(read, clues);
  const bool led = asked.before && asked.before->leads;
  if (!led && !may_be_new) {
    if (next) return by_follower(read, next->node, "was elected at about that time", clues);
    return by_follower(read, known->node,
                       known->said.time + silent < read.called ? "was the last known leader" : "was the leader", clues);
  }
  if (led && known->node != read.asked) return by_old_leader(read.asked, known->node);
  const std::int64_t term = may_be_new ? next->said.term : known->said.term;
  const Clues::Around then = said_by(read.asked, clues.at_acknowledgement);
  const bool was_elected = then.before && !leads_in(then.before, term);
  const bool had_settled = !may_be_new && known->said.settled && *known->said.settled < read.called;
  if (was_elected && !had_settled) return by_new_leader(read, led, clues);
  if (next && !may_be_new) return by_old_leader(read.asked, next->node);
  if (was_elected) return by_settled_leader(read, clues);
  return leads_in(asked.after, term) && !clues.shown_before ? by_steady_leader(read) : "";
}

}  // namespace ordeal::harness
