// What repeating a failed run with one change at a time has shown: the contents of experiments.json. Pure; any thread.

#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/record/results/rate.h"

namespace ordeal::harness {

// What an experiment takes away. experiments.json stores these names.
enum class Factor : std::uint8_t {
  any_fault,
  fault_kind,     // all faults of one kind
  fault,          // one of several faults of its kind
  unsynced_loss,  // power failures become kills
  torn_writes,    // power failures lose only whole writes
  restart,        // kills become pauses
  follower_reads,
  read_modes,  // all but the default mode
  knob,
  large_values,
};

// A comparison of two scripts that differ only in the factor.
struct Experiment {
  Factor factor = Factor::any_fault;
  std::string subject{};      // the kind of fault, or the name of the knob
  std::string description{};  // "the leader isolated"
  int step = 0;               // the position of a single fault in its script, from 1; otherwise 0
  Rate with{}, without{};
  bool operator==(const Experiment&) const = default;

  // No run failed without the factor, and chance would explain that at most once in fifty times.
  bool is_needed() const;
  bool is_unneeded() const { return without.failed > 0; }
};

struct Experiments {
  std::string script{};  // what was repeated: "the recorded scenario"
  Rate baseline{};
  std::vector<Experiment> all{};
  bool is_complete = false;  // false: the budget ended first
  bool operator==(const Experiments&) const = default;

  // An empty subject matches any. Both are false for a factor that was not tested, or not decided.
  bool needs(Factor factor, std::string_view subject = "") const;
  bool rules_out(Factor factor, std::string_view subject = "") const;
  bool needs_no_fault() const { return rules_out(Factor::any_fault); }
  std::set<std::string> needed_fault_kinds() const;
};

// "the leader isolated (9 of 10 runs failed with, 0 of 10 without), then ...", or "no fault"; empty: unknown.
std::string needs_text(const Experiments& experiments);
std::vector<std::string> experiment_sentences(const Experiments& experiments);

std::string to_json(const Experiments& experiments);
Experiments experiments_from_json(std::string_view json, const std::string& file);  // throws ConfigError

}  // namespace ordeal::harness
