#include "harness/report/html/leader_spans.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace ordeal::harness {

using std::chrono::nanoseconds;

std::vector<LeaderSpan> leader_spans(const std::vector<Leadership>& leaders, const std::vector<NodeExit>& exits,
                                     nanoseconds end) {
  constexpr std::size_t most = 300;
  std::vector<LeaderSpan> spans;
  nanoseconds free_from[3]{};  // when each lane is free again
  for (std::size_t at = 0; at < leaders.size(); ++at) {
    const Leadership& leader = leaders[at];
    const nanoseconds next = at + 1 < leaders.size() ? leaders[at + 1].since : end;
    LeaderSpan span{.from = leader.since,
                    .to = leader.until.value_or(next),
                    .deposed = next,
                    .node = leader.node,
                    .term = leader.term};
    for (const NodeExit& exit : exits) {
      if (exit.node == span.node && exit.time >= span.from) span.to = std::min(span.to, exit.time);
    }
    const bool shares_term = leader.term != 0 && at + 1 < leaders.size() && leaders[at + 1].term == leader.term;
    span.deposed = shares_term ? span.to : std::min(span.deposed, span.to);
    span.lane = span.from >= free_from[0] ? 0 : span.from >= free_from[1] ? 1 : 2;
    free_from[span.lane] = span.to;
    spans.push_back(std::move(span));
  }
  if (spans.size() > most) {
    std::ranges::stable_sort(spans, std::greater(), [](const LeaderSpan& span) { return span.to - span.from; });
    spans.resize(most);
    std::ranges::stable_sort(spans, {}, &LeaderSpan::from);
  }
  return spans;
}

}  // namespace ordeal::harness
