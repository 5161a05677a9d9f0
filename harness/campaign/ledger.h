// The only way by which a run enters the index of a campaign, from which the exit code and all reports follow. Main
// thread only.
//
// Besides its numbered runs, a campaign executes auxiliary runs, such as calibrations, trials and replays. Their
// failures count like any other. Their passes do not, so that they cannot make a campaign conclusive.

#pragma once

#include <filesystem>
#include <functional>
#include <set>
#include <string>

#include "harness/campaign/index/campaign_index.h"
#include "harness/campaign/numbered_run.h"
#include "harness/run/run_outcome.h"

namespace ordeal::harness {

struct AuxiliaryRun {
  std::string purpose, build;       // reports show the purpose as its plan
  std::filesystem::path directory;  // empty: it no longer exists
  RunOutcome outcome;
};

class Ledger {
 public:
  struct Options {
    Shard shard;
    std::function<void(const RunRow&)> added;
  };
  Ledger(CampaignIndex& index, CampaignRow campaign, Options options);

  // `run` has its number, plan, build, seed, start and directory, which is in the store. Returns the complete row.
  RunRow add(RunRow run, const RunOutcome& outcome, const Behaviors& behaviors = {});
  // Copies the directory into the store. Does nothing unless the run failed in a way that its build has not shown yet.
  void add(const AuxiliaryRun& run);

 private:
  CampaignIndex& index_;
  const CampaignRow campaign_;
  const Options options_;
  std::set<std::pair<std::string, std::string>> seen_;  // builds and fingerprints
  std::uint64_t next_auxiliary_;
};

// A run that ordeal could not finish has no results, but its history may already prove a violation. If it does, this
// writes the reports and returns that failure.
RunOutcome with_proven_violation(const RunSpec& run, RunOutcome outcome);

}  // namespace ordeal::harness
