// Numbers the runs of a campaign, among which run_scheduler.h chooses. Pure; any thread.
//
// Runs are numbered from 1, and each is determined by the campaign's seed and its own number. So an interrupted
// campaign can be continued, and n machines can share one without communication. Every plan and seed that is drawn is
// played with each build in turn, by the same machine, so that builds can be compared:
//
//   number   1          2          3          4
//   plan     swarm      swarm      kills      kills
//   seed     8104       8104       271        271
//   build    main       mine       main       mine
//   of two   1st        1st        2nd        2nd
//
// If the campaign lists its seeds, each plan is played once with each of them.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/campaign/campaign.h"

namespace ordeal::harness {

inline constexpr std::uint64_t last_numbered_run = 1'000'000'000;  // auxiliary runs (ledger.h) have higher numbers

// How a run's number is shown: "17", or "extra-1" for the first auxiliary run.
std::string run_label(std::uint64_t number);

struct NumberedRun {
  std::uint64_t number = 0;
  std::size_t plan = 0, build = 0;  // indices into the campaign's lists
  std::uint64_t seed = 0;           // for scenarios, only `drawn` uses it
  bool operator==(const NumberedRun&) const = default;
};

// nullopt: the campaign has fewer runs.
std::optional<NumberedRun> numbered_run(const Campaign& campaign, std::uint64_t campaign_seed, std::uint64_t number);

// Describes what, apart from the campaign's seed, determines its runs. All shards of a campaign have the same text.
std::string definition_of(const Campaign& campaign);
inline constexpr const char* deterministic_mark = "; deterministic";  // ends such a definition
std::vector<std::string> entries_in(const std::string& definition);   // their names
bool defines_search(const std::string& definition);  // the campaign generates scenarios from seeds that it draws

// This is machine k of n; k begins at 1.
struct Shard {
  std::uint64_t k = 1, n = 1;
  // Does this machine play that run, in a campaign with so many builds?
  bool has(std::uint64_t number, std::size_t builds) const { return (number - 1) / builds % n == k - 1; }
};

}  // namespace ordeal::harness
