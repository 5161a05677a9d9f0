#include "harness/campaign/sweep/confirmations.h"

#include <algorithm>
#include <map>
#include <utility>

namespace ordeal::harness {

std::vector<SweepAttempt> candidates_among(const std::vector<SweepAttempt>& attempts, const ImageResults& images) {
  std::map<std::string, std::string> symptoms;  // by disturbance
  for (const auto& [disturbance, symptom] : images.candidates) symptoms[disturbance] = symptom;
  std::vector<SweepAttempt> candidates;
  for (const SweepAttempt& attempt : attempts) {
    if (const auto found = symptoms.extract(to_string(attempt.disturbances.back())))
      candidates.emplace_back(attempt).symptom = found.mapped();
  }
  // A point that is counted from nearby is found again in real time. A torn write needs the same unsynced data, too.
  std::ranges::stable_sort(candidates, {}, [](const SweepAttempt& one) {
    const generate::Disturbance& crash = one.disturbances.back();
    return std::pair(crash.kind == generate::Disturbance::Kind::torn_restart, crash.point.count);
  });
  return candidates;
}

std::vector<SweepAttempt> confirmations(const std::vector<SweepAttempt>& candidates,
                                        const std::function<const SweepResult*(const SweepAttempt&)>& result_of) {
  constexpr int max_runs = 3;
  std::map<std::string, int> runs;  // by symptom
  std::vector<SweepAttempt> chosen;
  for (const SweepAttempt& candidate : candidates) {
    const SweepResult* result = result_of(candidate);
    if (result == nullptr) continue;
    runs[candidate.symptom] += result->is(RunStatus::failed) ? max_runs : 1;
    chosen.push_back(candidate);
  }
  for (const SweepAttempt& candidate : candidates) {
    if (result_of(candidate) == nullptr && std::exchange(runs[candidate.symptom], max_runs) < max_runs)
      chosen.push_back(candidate);
  }
  return chosen;
}

}  // namespace ordeal::harness
