#include "harness/verdict/diagnosis/failing_group.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::harness {
namespace {

std::optional<checker::Group> group_of_witness(const checker::Finding& finding, const HistoryDigest& history) {
  if (!finding.witness || !finding.witness->key) return std::nullopt;
  checker::Topology topology;
  std::optional<checker::Group> last_known;
  for (const GroupChange& change : history.groups()) {
    if (change.time > finding.witness->completion.time) break;
    topology.update(change.group);
    if (const checker::Group* holder = topology.holder_of(*finding.witness->key)) last_known = *holder;
  }
  return last_known;
}

}  // namespace

void name_failing_groups(Results& results, const HistoryDigest& history) {
  for (auto* findings : {&results.findings, &results.other_keys}) {
    for (checker::Finding& finding : *findings) {
      if (const auto group = group_of_witness(finding, history))
        finding.summary.insert(0, fmt::format("in group {} ({}), ", group->name, fmt::join(group->members, ", ")));
    }
  }
}

bool may_concern_other_group(const Results& results, const HistoryDigest& history) {
  for (const checker::Finding& finding : results.findings) {
    if (const auto group = group_of_witness(finding, history)) return !group->is_under_test;
  }
  return std::ranges::any_of(history.groups(), [](const GroupChange& change) {
    return !change.group.is_under_test && change.group.quorum > 0;
  });
}

}  // namespace ordeal::harness
