// Computes the score of a mutant from its runs. Pure; any thread.
//
// A mutant is run with several seeds. The runs of one seed follow each other, each with a seed of its own derived from
// it, until one of them decides or the budget of load is used up:
//
//   seed 1:  run 1 valid (20 s of load)  run 2 invalid after 7 s  ->  killed by linearizable after 27 s
//   seed 2:  6 runs valid, 120 s of load                          ->  survived
//
// A mutant is killed when every seed killed it. It is broken when a run showed that it does not start, or that it
// crashes: nobody needs a harness to find such a bug.

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checker/verdict.h"
#include "harness/campaign/mutants/mutant.h"
#include "harness/run/run_outcome.h"

namespace ordeal::harness {

using Seconds = std::chrono::duration<double>;

// `failed`: the harness itself failed, which says nothing about the mutant.
enum class Detection : std::uint8_t { undecided, killed, broken, failed };

struct RunScore {
  Detection end = Detection::undecided;
  checker::Verdict verdict = checker::Verdict::valid;
  std::string by{};      // if killed: the check that found the bug
  std::string detail{};  // one sentence
  Seconds load{0};       // duration of the load under faults
  Seconds length{0};     // from the start of load to the end of the run
};

// The result of one run. A check has killed the mutant if it found a violation or a loss of availability before any
// node crashed; if a node ended by itself before that, the mutant is broken. There is one exception: a node that a
// fault had ended may refuse to run when it is started again, although its disk is whole. Finding that takes a harness,
// so then `exits` killed the mutant. A mutant that forms no cluster is broken.
RunScore score_of(const RunOutcome& outcome);

enum class MutantStatus : std::uint8_t { killed, survived, broken };
std::string to_string(MutantStatus status);

struct SeedScore {
  MutantStatus status = MutantStatus::survived;
  std::string by, detail;
  Seconds load{0};
  Seconds length{0};  // if killed: until the end of the run that killed it, over all runs of this seed
  int runs = 0;
  checker::Verdict worst = checker::Verdict::valid;
  bool failed = false;  // the harness failed
};

// Adds the next run of this seed. True: the run was decisive, and no further one is needed.
bool add_run(SeedScore& score, const RunScore& run);

// The seed of run `run` (from 0) of `seed`: seed itself, then seed + 1000, seed + 2000, ...
std::uint64_t seed_of_run(std::uint64_t seed, int run);

struct MutantScore {
  std::string name;
  Tier tier = Tier::t1;
  std::string plan;
  MutantStatus status = MutantStatus::survived;
  std::string by;  // the checks that killed it, the most frequent first; may be empty
  // Time to kill, over the seeds that killed the mutant.
  std::optional<double> median_s, max_s;
  std::vector<double> kills_s{};  // for each of them, in ascending order
  int runs = 0;
  int seeds = 0, killed_seeds = 0;
  double load_s = 0;   // over all seeds
  std::string detail;  // why the mutant is broken, or else the first kill in words
};

struct ControlScore {
  std::string name;
  std::string status = "valid";  // the worst verdict of its runs, or harness-failure
  int runs = 0;
  double load_s = 0;
  std::string detail;  // of the first run that was not valid
};

struct Scores {
  std::vector<MutantScore> mutants;
  std::vector<ControlScore> controls;
};

MutantScore mutant_score(const Mutant& mutant, const std::string& plan, const std::vector<SeedScore>& seeds);
ControlScore control_score(const std::string& name, const std::vector<SeedScore>& seeds);

// 0: every mutant killed and every control valid. 1: a control raised a false alarm. 2: a mutant survived or is broken,
// or a control proved nothing. 255: the harness failed on a control.
int exit_code_of(const Scores& scores);

}  // namespace ordeal::harness
