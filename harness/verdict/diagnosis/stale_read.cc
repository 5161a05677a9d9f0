#include "harness/verdict/diagnosis/stale_read.h"

#include <fmt/format.h>

#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

Clues::Around reports_of(const std::string& node, const Clues::Nodes& nodes) {
  const auto found = nodes.find(node);
  return found == nodes.end() ? Clues::Around() : found->second;
}

std::string claim_text(const Clues::Answer& claim) {
  return fmt::format("reported at {} that it leads{}", moment_text(claim.time),
                     claim.term == 0 ? "" : fmt::format(" in term {}", claim.term));
}

// Nodes are polled, so a claim may follow shortly after what the node did as the leader.
std::optional<Clues::Answer> claim_around(const Clues::Around& reports, const StaleRead& read) {
  if (reports.before && reports.before->leads) return reports.before;
  const bool follows =
      reports.after && reports.after->leads && reports.after->time <= read.called + std::chrono::seconds(1);
  return follows ? reports.after : std::nullopt;
}

}  // namespace

std::optional<SeenCircumstance> observe_stale_read(const StaleRead& read, const Clues& clues) {
  // Only a value that returns was certainly not lost in a restart.
  if (clues.shows_later == false || (clues.restarted && clues.shows_later != true)) return std::nullopt;
  const Clues::Around reports = reports_of(read.node, clues.at_read);
  const std::optional<Clues::Answer> own = claim_around(reports, read);
  if (!own) {
    // After an election, the leader may lack the value too.
    const auto then = reports_of(read.node, clues.at_acknowledgement).before;
    if (!reports.before || (then && then->term != reports.before->term && clues.shows_later != true))
      return std::nullopt;
    return SeenCircumstance{Circumstance::follower,
                            fmt::format("{} served the read. It had reported at {} that it does not lead.", read.node,
                                        moment_text(reports.before->time))};
  }
  const std::string served = fmt::format("{} served the read, and {}", read.node, claim_text(*own));
  const Clues::Around then = reports_of(read.node, clues.at_acknowledgement);
  const bool led_then = then.before && then.before->leads && then.before->term == own->term;
  for (const auto& [node, others] : clues.at_read) {
    const std::optional<Clues::Answer> rival = claim_around(others, read);
    if (node == read.node || !rival) continue;
    if (own->term == 0 ? led_then && node == read.acknowledged_by : rival->term > own->term)
      return SeenCircumstance{Circumstance::deposed_leader,
                              fmt::format("{}. {} {}.", served, node, claim_text(*rival))};
  }
  if (led_then) {
    if (read.acknowledged_by != read.node) return std::nullopt;  // another leader may have gone unnoticed
    return SeenCircumstance{Circumstance::early_read, served + ". It had acknowledged the newer value itself."};
  }
  if (!then.before) return std::nullopt;
  if (!own->settled || *own->settled >= read.called)
    return SeenCircumstance{Circumstance::early_read,
                            served + ". It had not made that claim when the newer value was acknowledged."};
  return SeenCircumstance{Circumstance::incomplete_leader, served + ". It had applied its whole log."};
}

}  // namespace ordeal::harness
