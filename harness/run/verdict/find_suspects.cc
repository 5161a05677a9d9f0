#include "harness/run/verdict/find_suspects.h"

#include <algorithm>

#include "harness/report/diagnosis/clues.h"
#include "harness/report/diagnosis/kept_entries.h"
#include "harness/report/diagnosis/suspects.h"
#include "harness/run/verdict/history_source.h"

namespace ordeal::harness {

using checker::Finding;
using checker::Verdict;

namespace {

bool has_failed(const Results& results) {
  return std::ranges::any_of(results.findings, [](const Finding& one) {
    return one.verdict == Verdict::invalid || one.verdict == Verdict::unavailable;
  });
}

}  // namespace

std::vector<std::string> find_suspects(const Results& results, const HistoryDigest& digest,
                                       const std::optional<checker::StatusConflict>& conflict,
                                       const std::filesystem::path& history) {
  Surroundings around{
      .faults = digest.faults(), .leaders = digest.leaders(), .exits = results.exits, .snapshots = digest.snapshots()};
  const auto witnessed =
      std::ranges::find_if(results.findings, [](const Finding& one) { return one.witness.has_value(); });
  const bool seen_by_clients = witnessed != results.findings.end();
  // What a node says of itself is nearer to the cause than what clients saw of it afterwards.
  if (conflict && (!seen_by_clients || conflict->since <= witnessed->witness->completion.time)) {
    std::vector<std::string> lines = suspects(*conflict, around);
    if (!lines.empty() || !seen_by_clients) return lines;
  }
  if (seen_by_clients) {
    ClueFinder finder(*witnessed->witness);
    for_each_event(history, [&](const checker::Event& event) { finder.observe(event); });
    around.clues = &finder.clues();
    return suspects(*witnessed->witness, around);
  }
  const auto ended = std::ranges::find(results.exits, false, &NodeExit::expected);
  if (ended != results.exits.end()) return suspects(*ended, around);
  if (!has_failed(results)) return {};
  KeptEntriesFinder finder;
  for_each_event(history, [&](const checker::Event& event) { finder.observe(event); });
  return finder.first() ? std::vector{words_of(*finder.first())} : std::vector<std::string>();
}

}  // namespace ordeal::harness
