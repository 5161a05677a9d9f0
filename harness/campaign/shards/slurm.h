// Slurm's commands: sbatch, squeue and scancel, each started as a program with its arguments as they are. From the main
// thread only.

#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/campaign/shards/shards.h"
#include "os/process.h"

namespace ordeal::harness {

// Throws ConfigError when they are not installed.
void require_slurm();

// Variables that would filter or block these commands, such as SQUEUE_PARTITION, are removed from their environment.
// Their output is kept in memory, so jobs can be cancelled when the disk is full.
class Slurm {
 public:
  explicit Slurm(const std::vector<std::string>& sbatch);  // the user's options, which may select a cluster

  // Returns the job's number. Throws std::runtime_error with sbatch's message.
  std::string submit(ArrayJob array) const;

  // The elements of these jobs; nullopt: Slurm does not answer, for example while its controller restarts.
  std::optional<std::map<std::pair<std::string, int>, Element>> queue(const std::set<std::string>& jobs) const;

  // The user's unfinished jobs whose script is below `folder`; nullopt: Slurm does not answer. This also finds a job
  // that Slurm accepted although sbatch timed out.
  std::optional<std::set<std::string>> jobs_below(const std::filesystem::path& folder) const;

  // Some of the jobs may have ended already. Returns whether scancel succeeded.
  bool cancel(const std::set<std::string>& jobs) const;

 private:
  os::Completed run(const std::string& program, const std::vector<std::string>& arguments) const;

  std::string clusters_;  // empty: the default cluster
};

}  // namespace ordeal::harness
