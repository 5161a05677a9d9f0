#include "harness/study/bisect/confidence.h"

namespace ordeal::harness {

double miss_chance(const Rate& measured, int replays) {
  double chance = 1;
  for (int passed = 0; passed < replays; ++passed)
    chance *= (measured.runs - measured.failed + passed + 1.0) / (measured.runs + passed + 2.0);
  return chance;
}

int replays_needed(const Rate& measured, double risk, int most) {
  int replays = 1;
  while (replays < most && miss_chance(measured, replays) > risk) ++replays;
  return replays;
}

}  // namespace ordeal::harness
