#include "harness/campaign/sweep/attempts.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "harness/spec/generate/point_classes.h"
#include "nemesis/inject/process/thread_points.h"
#include "nemesis/plan/draw.h"

namespace ordeal::harness {
namespace {

bool is_file_point(const SweepAttempt& attempt) {
  return attempt.disturbances.back().point.kind == nemesis::EventKind::file_operation;
}

// How many attempts of its kind run in one turn. Each state on disk and each place in the code can have a bug of its
// own, whereas neighboring messages and wake-ups mostly have the same effect.
std::size_t turn_size(const SweepAttempt& attempt) {
  const generate::Disturbance& last = attempt.disturbances.back();
  if (!last.ends_by_itself() && is_file_point(attempt)) return 6;
  return nemesis::is_output(last.point.text) ? 3 : 1;
}

bool is_sync_point(const std::string& name) {
  return name.starts_with("sync");
}

// Whether the same crash at a sync leaves the same files: a kill at the one just before, or a power failure at the
// next.
bool resembles_crash_at_sync(const generate::Disturbance& disturbance, const std::string& previous) {
  using enum generate::Disturbance::Kind;
  return !is_sync_point(disturbance.point.text) &&
         (disturbance.kind == power_failure || (disturbance.kind == kill && is_sync_point(previous)));
}

// Within each round: the first turn of every group, then the second of every group, and so on. What has been
// tried uses up the first turns of its group, or a sweep that sorts again would never get beyond the first turn.
void interleave(std::vector<SweepAttempt>& attempts, const auto& group_of, const auto& size_of_turn) {
  std::stable_partition(attempts.begin(), attempts.end(), [](const SweepAttempt& one) { return one.was_tried; });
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
  const nemesis::EventKind kind = survey.disturbances.back().point.kind;
  const bool is_on_disk = kind == nemesis::EventKind::file_operation;
  const bool has_syncs = std::ranges::any_of(points, is_sync_point, &nemesis::Point::name);
  generate::PointClassifier classes(kind);
  SurveyedAttempts result;
  for (const auto& [node, name, sender] : points) {
    const auto [event, landmark, previous, context, round] = classes.add(node, name, sender);
    SweepAttempt attempt = survey;
    attempt.context = is_on_disk ? context : name;
    attempt.round = round;
    attempt.hits_subject = !swept.subject.empty() && (node == swept.subject || sender == swept.subject);
    if (attempt.round > max_rounds && !is_on_disk) {
      ++result.folded;
      continue;
    }
    for (generate::Disturbance disturbance : generate::disturbances_at(event, swept.voters, target)) {
      disturbance.landmark = landmark;
      result.attempts.emplace_back(attempt).disturbances.back() = disturbance;
      if (has_syncs && resembles_crash_at_sync(disturbance, previous)) ++result.attempts.back().round;
    }
  }
  return result;
}

// Each step keeps the order of the one before as far as it can.
void sort_by_novelty(std::vector<SweepAttempt>& attempts, std::uint64_t seed) {
  nemesis::Draw(seed).shuffle(attempts);
  std::map<std::string, std::size_t> frequencies;  // of file operations, each of which has one restart
  for (const SweepAttempt& one : attempts)
    frequencies[one.context] += one.disturbances.back().kind == generate::Disturbance::Kind::restart ? 1 : 0;
  std::ranges::stable_sort(attempts, {}, [&](const SweepAttempt& one) {
    const bool is_repeated = !is_file_point(one) && one.disturbances.back().point.count > 1;
    return std::tuple(is_repeated, !one.hits_subject, frequencies[one.context]);
  });
  const auto kind_of = [](const SweepAttempt& one) {
    const generate::Disturbance& last = one.disturbances.back();
    return std::tuple(last.kind, last.point.kind, nemesis::is_output(last.point.text));
  };
  // The same file operation stores a vote in one script and a replaced entry in another, so scripts and nodes take
  // turns. The other points take turns by name.
  const auto group_of = [&](const SweepAttempt& one) {
    return is_file_point(one) ? std::tuple(kind_of(one), one.script, one.disturbances.back().node())
                              : std::tuple(kind_of(one), std::size_t{0}, one.context);
  };
  interleave(attempts, group_of,
             [](const SweepAttempt& one) { return is_file_point(one) && one.hits_subject ? 3U : 1U; });
  // The name of a message is only its size, which says less than the script that sends it.
  const auto script_of_message = [&](const SweepAttempt& one) {
    return std::pair(kind_of(one), one.disturbances.back().point.kind == nemesis::EventKind::message ? one.script : 0);
  };
  interleave(attempts, script_of_message, [](const SweepAttempt&) { return 1U; });
  interleave(attempts, kind_of, turn_size);
}

}  // namespace ordeal::harness
