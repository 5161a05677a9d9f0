#include "harness/verdict/diagnosis/contrast.h"

#include <algorithm>
#include <tuple>

#include "harness/record/logs/crash_signature.h"

namespace ordeal::harness {
namespace {

// The message of a crash or alarm is the same for all of its causes.
bool is_message_of(const RunFailure& failure, const Trait& trait) {
  return !trait.example.empty() &&
         (line_signature(trait.example) == failure.anomaly || failure.summary.find(trait.example) != std::string::npos);
}

std::vector<Trait> first_by_time(std::vector<Trait> traits, std::size_t count) {
  traits.resize(std::min(traits.size(), count));
  std::ranges::stable_sort(traits, {}, &Trait::time);
  return traits;
}

}  // namespace

void add_contrast(std::vector<Trait> traits, const PassedRuns& passed, std::chrono::nanoseconds time,
                  RunFailure& failure) {
  std::erase_if(traits, [&](const Trait& trait) { return trait.time > time; });
  for (Trait& trait : traits) {
    const TraitCount count = passed.count_of(trait.text);
    std::tie(trait.passed_runs, trait.passed_times) = std::tie(count.runs, count.most_times);
  }
  const auto is_flood = [](const Trait& trait) { return trait.times >= 50 && trait.times > 10 * trait.passed_times; };
  std::ranges::stable_sort(traits, {}, [&](const Trait& trait) {
    return std::tuple(trait.file.empty(), is_flood(trait) ? 0 : trait.passed_runs, -trait.time);
  });
  std::vector<Trait> unusual, uncommon;
  for (const Trait& trait : traits) {
    if (passed.is_unusual(trait.text) ||
        (trait.passed_runs > 0 && passed.runs >= fewest_passed_runs && is_flood(trait)))
      unusual.push_back(trait);
    if (trait.passed_runs * 3 <= passed.runs && !is_message_of(failure, trait)) uncommon.push_back(trait);
  }
  failure.compared_with = passed.runs;
  failure.unusual = first_by_time(std::move(unusual), most_unusual_traits);
  // Early in a campaign, much is uncommon that later proves to be routine.
  std::ranges::stable_sort(uncommon, {}, &Trait::passed_runs);
  failure.uncommon.clear();
  for (const Trait& trait : first_by_time(std::move(uncommon), passed.runs < 30 ? 200 : 30))
    failure.uncommon.push_back(trait.text);
}

}  // namespace ordeal::harness
