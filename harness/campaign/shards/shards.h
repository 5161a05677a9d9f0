// The shards of a campaign on a cluster, as elements of Slurm's job arrays. Pure; any thread.
//
// When an element has ended, its shard need not be done: the node may have died, or a time limit may have struck. Only
// the index in the shard's store tells. A shard that is not done is submitted again, and continues where it was. It is
// given up when several submissions in a row have brought no run:
//
//   submitted   ended                         then
//   1st time    4 runs, its node died         again
//   2nd time    no run: no sandbox there      again
//   3rd time    no run                        again
//   4th time    no run                        given up
//
// A shard whose job was cancelled by somebody is given up at once.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::harness {

// Where an element is, as `squeue` shows it.
enum class ElementState : std::uint8_t { waits, runs, cancelled, over };

struct Element {
  ElementState state = ElementState::over;
  std::string reason{};  // why it waits
  bool operator==(const Element&) const = default;
};

// The option that sets the format of squeue's output, and the elements in that output, by job array and number:
// {"1234", 7}. Elements that are missing are over, and Slurm has forgotten them. Other lines, such as warnings, are
// ignored.
inline constexpr const char* queue_format = "--format=%F|%K|%T|%r";
std::map<std::pair<std::string, int>, Element> parse_queue(std::string_view text);

enum class Fate : std::uint8_t { done, again, given_up };

inline constexpr int most_fruitless = 3;  // so many fruitless submissions in a row end a shard

// `done`: the shard's index says that it is done. `fruitless`: how many submissions in a row brought only silent runs
// or none.
Fate fate_of(const Element& element, bool done, int fruitless);

// {1, 2, 3, 7} becomes "1-3,7", as --array takes it. The numbers must be in rising order.
std::string ranges_text(const std::vector<int>& numbers);

// The script of a job array, since sbatch takes only scripts. `exec` lets signals reach ordeal.
inline constexpr const char* element_script = R"(#!/bin/sh
# SHARDS FOLDER COMMAND...: an element of the array plays one of the shards.
shards=$1 folder=$2
shift 2
exec "$@" --shard "$SLURM_ARRAY_TASK_ID/$shards" --store "$folder/$SLURM_ARRAY_TASK_ID" --resume
)";

struct ArrayJob {
  std::string name;
  std::vector<int> numbers;       // the shards that it plays,
  int of = 1;                     // out of so many
  std::chrono::nanoseconds time;  // how long an element may take
  std::string script, folder;     // below `folder` shard 3 has its store 3 and its log 3.log
  std::vector<std::string> sbatch, command;
  bool memory_is_set = false;  // by a variable such as SBATCH_MEM_PER_CPU
};

// The arguments for sbatch. Of two options that contradict each other it takes the later one, so `job.sbatch` wins.
// Each element requests all CPUs and all memory of a node, unless `job.sbatch` specifies a size.
std::vector<std::string> array_words(const ArrayJob& job);

// The value of the last --clusters or -M among options for sbatch; empty: there is none.
std::string clusters_in(const std::vector<std::string>& sbatch);

// The words of `--sbatch "--partition=night --comment='not now'"`. Throws ConfigError for a quote without an end.
std::vector<std::string> split_words(std::string_view text);

}  // namespace ordeal::harness
