#include "harness/cluster/probes/probe_result.h"

#include <fmt/format.h>

#include "harness/cluster/groups/group_list.h"
#include "harness/cluster/probes/reported_status.h"

namespace ordeal::harness {

void ProbeResult::parse(const NodeProbes& probes) {
  if (!probes.listed_group.empty()) answer.body = entry_of_group(answer.body, probes.listed_group);
  if (answer.status == 200 && probes.shows_leader(kind)) term = claimed_term(*probes.claim, answer.body);
  if (answer.status == 0) {
    view.silent = answer.error;
  } else if (kind == ProbeKind::leader) {
    view.status["role"] = term ? "leader" : "follower";
    if (term.value_or(0) > 0) view.status["term"] = static_cast<std::int64_t>(*term);
  } else if (answer.status != 200) {
    view.silent = fmt::format("HTTP status {}", answer.status);
  } else if (answer.body.empty()) {
    view.silent = "empty response";
  } else if (kind == ProbeKind::metrics) {
    view.metrics = metric_sums(answer.body);
  } else {
    status = parse_status(probes.reading, answer.body);
    if (status) view.status = status_fields(*status);
  }
}

void ProbeResult::add_to(NodeView& merged) const {
  if (!view.silent.empty()) merged.silent = view.silent;
  merged.status.insert(view.status.begin(), view.status.end());
  merged.metrics.insert(view.metrics.begin(), view.metrics.end());
}

checker::LeaderClaim ProbeResult::claim() const {
  return {.node = node, .leads = term.has_value(), .term = static_cast<std::int64_t>(term.value_or(0))};
}

}  // namespace ordeal::harness
