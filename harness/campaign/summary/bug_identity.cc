#include "harness/campaign/summary/bug_identity.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/text/short_hash.h"

namespace ordeal::harness {
namespace {

std::size_t count_common(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  return static_cast<std::size_t>(
      std::ranges::count_if(a, [&](const std::string& one) { return std::ranges::count(b, one) > 0; }));
}

// 0: they are different bugs.
std::size_t likeness(const RecordedBug& a, const RecordedBug& b) {
  const std::size_t guarantees = count_common(a.guarantees, b.guarantees), lines = count_common(a.lines, b.lines);
  if (a.target != b.target || guarantees == 0 || lines * 2 < std::min(a.lines.size(), b.lines.size())) return 0;
  return 4 * lines + 2 * guarantees + (a.lines.empty() == b.lines.empty() ? 1 : 0);
}

}  // namespace

RecordedBug record_of(const FailureGroup& group) {
  return {group.id,    group.runs.front().target, group.first_seen, {group.guarantees.begin(), group.guarantees.end()},
          group.lines, group.run_count()};
}

void identify_bugs(std::vector<FailureGroup>& groups, const std::vector<RecordedBug>& recorded) {
  std::multimap<std::size_t, std::pair<FailureGroup*, const RecordedBug*>, std::greater<>> pairs;
  for (FailureGroup& group : groups) {
    const RecordedBug own = record_of(group);
    for (const RecordedBug& bug : recorded) {
      if (const std::size_t score = likeness(own, bug); score > 0) pairs.emplace(score, std::pair(&group, &bug));
    }
  }
  std::set<std::string> taken;
  for (const auto& [score, pair] : pairs) {
    const auto& [group, bug] = pair;
    if (!group->id.empty() || !taken.insert(bug->id).second) continue;
    group->id = bug->id;
    group->first_seen = std::min(group->first_seen, bug->first_seen);
  }
  for (const RecordedBug& bug : recorded) taken.insert(bug.id);
  for (FailureGroup& group : groups) {
    for (int attempt = 0; group.id.empty(); ++attempt) {
      const std::string id =
          short_hash(fmt::format("{} {} {} {}", group.runs.front().target, group.name, group.telltale, attempt));
      if (taken.insert(id).second) group.id = id;
    }
  }
}

}  // namespace ordeal::harness
