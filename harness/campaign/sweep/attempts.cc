#include "harness/campaign/sweep/attempts.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "nemesis/plan/draw.h"

namespace ordeal::harness {
namespace {

// Within each round: the first attempt of every group, then the second of every group, and so on.
void interleave(std::vector<SweepAttempt>& attempts, const auto& group_of) {
  std::map<std::pair<std::size_t, decltype(group_of(attempts.front()))>, std::size_t> sizes;
  std::multimap<std::pair<std::size_t, std::size_t>, SweepAttempt> sorted;
  for (SweepAttempt& attempt : attempts) {
    const std::pair rank(attempt.round, sizes[{attempt.round, group_of(attempt)}]++);
    sorted.emplace(rank, std::move(attempt));
  }
  attempts.clear();
  for (auto& [rank, attempt] : sorted) attempts.push_back(std::move(attempt));
}

}  // namespace

std::string SweepAttempt::key() const {
  std::string text = std::to_string(script);
  for (const generate::Disturbance& disturbance : disturbances) text += "; " + to_string(disturbance);
  return text;
}

SurveyedAttempts attempts_after(const SweepAttempt& survey, const std::vector<nemesis::Point>& points,
                                const script::Names& voters, const Target& target) {
  constexpr std::size_t max_rounds = 3;
  using PointKey = std::tuple<std::string, std::string, std::string>;
  const nemesis::EventKind kind = survey.disturbances.back().point.kind;
  std::map<PointKey, std::int64_t> counts;
  std::map<PointKey, std::size_t> rounds;
  std::map<std::string, std::string> previous;  // by node
  SurveyedAttempts result;
  for (const auto& [node, name, sender] : points) {
    const nemesis::Event event{kind, ++counts[{node, sender, name}], nemesis::Place::named, node, name, sender};
    SweepAttempt attempt = survey;
    attempt.context = std::exchange(previous[node], name) + ", " + name;
    attempt.round = ++rounds[{node, sender, attempt.context}];
    if (attempt.round > max_rounds && kind != nemesis::EventKind::file_operation) {
      ++result.folded;
      continue;
    }
    for (const generate::Disturbance& disturbance : generate::disturbances_at(event, voters, target))
      result.attempts.emplace_back(attempt).disturbances.back() = disturbance;
  }
  return result;
}

void sort_by_novelty(std::vector<SweepAttempt>& attempts, std::uint64_t seed) {
  nemesis::Draw(seed).shuffle(attempts);
  const auto kind_of = [](const SweepAttempt& one) {
    return std::pair(one.disturbances.back().kind, one.disturbances.back().point.kind);
  };
  interleave(attempts, [&](const SweepAttempt& one) { return std::pair(kind_of(one), one.context); });
  interleave(attempts, kind_of);  // messages have far more classes than file operations
}

}  // namespace ordeal::harness
