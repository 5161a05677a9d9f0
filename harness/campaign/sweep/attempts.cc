#include "harness/campaign/sweep/attempts.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "nemesis/inject/process/thread_points.h"
#include "nemesis/plan/draw.h"

namespace ordeal::harness {
namespace {

// How many attempts of its kind run in one turn. Each state on disk and each place in the code can have a bug of its
// own, whereas neighboring messages and wake-ups mostly have the same effect.
std::size_t turn_size(const SweepAttempt& attempt) {
  const generate::Disturbance& last = attempt.disturbances.back();
  if (!last.ends_by_itself() && last.point.kind == nemesis::EventKind::file_operation) return 6;
  return nemesis::is_output(last.point.text) ? 3 : 1;
}

// Within each round: the first turn of every group, then the second of every group, and so on.
void interleave(std::vector<SweepAttempt>& attempts, const auto& group_of, const auto& size_of_turn) {
  std::map<std::pair<std::size_t, decltype(group_of(attempts.front()))>, std::size_t> sizes;
  std::multimap<std::pair<std::size_t, std::size_t>, SweepAttempt> sorted;
  for (SweepAttempt& attempt : attempts) {
    const std::pair rank(attempt.round, sizes[{attempt.round, group_of(attempt)}]++ / size_of_turn(attempt));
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
                                const generate::SweptScript& swept, const Target& target) {
  constexpr std::size_t max_rounds = 3;
  using SenderAndName = std::pair<std::string, std::string>;
  struct Past {
    std::string previous;
    std::set<std::string> names;
    std::optional<nemesis::Event> landmark;
    std::map<SenderAndName, std::int64_t> counts;  // since the landmark
    std::map<SenderAndName, std::size_t> rounds;
  };
  const nemesis::EventKind kind = survey.disturbances.back().point.kind;
  const bool is_on_disk = kind == nemesis::EventKind::file_operation;
  const auto is_sync = [](const std::string& name) { return name.starts_with("sync"); };
  const bool has_syncs = std::ranges::any_of(points, is_sync, &nemesis::Point::name);
  std::map<std::string, Past> pasts;  // by node
  SurveyedAttempts result;
  for (const auto& [node, name, sender] : points) {
    Past& past = pasts[node];
    const nemesis::Event event{kind, ++past.counts[{sender, name}], nemesis::Place::named, node, name, sender};
    const bool is_landmark = is_on_disk && past.names.insert(name).second;
    const std::optional<nemesis::Event> landmark = is_landmark ? std::nullopt : past.landmark;
    if (is_landmark) {
      past.landmark = event;
      past.counts.clear();
    }
    SweepAttempt attempt = survey;
    const std::string context =
        fmt::format("{}, {}, {}", landmark ? landmark->text : "", std::exchange(past.previous, name), name);
    attempt.context = is_on_disk ? context : name;
    attempt.round = ++past.rounds[{sender, context}];
    attempt.hits_subject = !swept.subject.empty() && (node == swept.subject || sender == swept.subject);
    if (attempt.round > max_rounds && !is_on_disk) {
      ++result.folded;
      continue;
    }
    for (generate::Disturbance disturbance : generate::disturbances_at(event, swept.voters, target)) {
      disturbance.landmark = landmark;
      result.attempts.emplace_back(attempt).disturbances.back() = disturbance;
      // At the next sync, a power failure leaves the same files, and the node may have promised more.
      if (disturbance.kind == generate::Disturbance::Kind::power_failure && has_syncs && !is_sync(name))
        ++result.attempts.back().round;
    }
  }
  return result;
}

void sort_by_novelty(std::vector<SweepAttempt>& attempts, std::uint64_t seed) {
  nemesis::Draw(seed).shuffle(attempts);
  std::ranges::stable_sort(attempts, {}, [](const SweepAttempt& one) {
    const nemesis::Event& point = one.disturbances.back().point;
    return std::pair(point.kind != nemesis::EventKind::file_operation && point.count > 1, !one.hits_subject);
  });
  const auto kind_of = [](const SweepAttempt& one) {
    return std::tuple(one.disturbances.back().kind, one.disturbances.back().point.kind,
                      nemesis::is_output(one.context));
  };
  const auto class_of = [&](const SweepAttempt& one) { return std::pair(kind_of(one), one.context); };
  // The same file operation stores a vote in one script, and a replaced entry in another.
  const auto situation_of = [&](const SweepAttempt& one) {
    const nemesis::Event& point = one.disturbances.back().point;
    const bool is_on_disk = point.kind == nemesis::EventKind::file_operation;
    return std::tuple(kind_of(one), is_on_disk ? one.script : 0, is_on_disk ? point.node : "");
  };
  const auto singly = [](const SweepAttempt&) { return 1U; };
  interleave(attempts, class_of, singly);
  interleave(attempts, situation_of, singly);
  interleave(attempts, kind_of, turn_size);
}

}  // namespace ordeal::harness
