#include "harness/campaign/shards/slurm.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <sstream>
#include <stdexcept>

#include "harness/cluster/builds/find_binary.h"
#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

constexpr auto longest_command = std::chrono::minutes(5);

std::string on_one_line(std::string text) {
  while (text.ends_with('\n')) text.pop_back();
  std::ranges::replace(text, '\n', ' ');
  return text;
}

// The beginning of a command that runs a program without the variables that set defaults for squeue and scancel, and
// without SBATCH_WAIT, which would block sbatch until the job has ended.
std::vector<std::string> without_user_defaults() {
  std::vector<std::string> words{"/usr/bin/env"};
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view variable = *entry, name = variable.substr(0, variable.find('='));
    if (name.starts_with("SQUEUE_") || name.starts_with("SCANCEL_") || name == "SBATCH_WAIT") {
      words.insert(words.end(), {"-u", std::string(name)});
    }
  }
  return words;
}

}  // namespace

void require_slurm() {
  for (const char* program : {"sbatch", "squeue", "scancel"}) {
    if (find_on_path(program)) continue;
    throw ConfigError(
        fmt::format("--engine slurm: {} is not on PATH; run this command on a Slurm submit host, or start each shard "
                    "yourself with --shard",
                    program));
  }
}

Slurm::Slurm(const std::vector<std::string>& sbatch) : clusters_(clusters_in(sbatch)) {
  const char* from_environment = std::getenv("SBATCH_CLUSTERS");
  if (clusters_.empty() && from_environment != nullptr) clusters_ = from_environment;
}

os::Completed Slurm::run(const std::string& program, const std::vector<std::string>& arguments) const {
  std::vector<std::string> words = without_user_defaults();
  words.push_back(program);
  if (!clusters_.empty()) words.push_back("--clusters=" + clusters_);
  words.insert(words.end(), arguments.begin(), arguments.end());
  return os::run({words}, longest_command);
}

std::string Slurm::submit(ArrayJob array) const {
  for (const char* name : {"SBATCH_MEM_PER_NODE", "SBATCH_MEM_PER_CPU", "SBATCH_MEM_PER_GPU"}) {
    array.memory_is_set = array.memory_is_set || std::getenv(name) != nullptr;
  }
  std::vector<std::string> words = array_words(array);
  words.insert(words.begin(), "--parsable");
  const os::Completed result = run("sbatch", words);
  std::string job;  // "1234", or "1234;cluster", after warnings if there are any
  std::istringstream lines(result.output);
  for (std::string line; std::getline(lines, line);) {
    if (const std::size_t digits = line.find_first_not_of("0123456789"); digits != 0) job = line.substr(0, digits);
  }
  if (result.wait_status != 0 || job.empty()) {
    std::string message = "sbatch rejected the job: " + on_one_line(result.output);
    if (result.output.find("Invalid job array specification") != std::string::npos) {
      message += fmt::format("; --shards {} must be less than the cluster's MaxArraySize (see `scontrol show config`)",
                             array.of);
    }
    throw std::runtime_error(message);
  }
  return job;
}

std::optional<std::map<std::pair<std::string, int>, Element>> Slurm::queue(const std::set<std::string>& jobs) const {
  const os::Completed result = run("squeue", {"--noheader", "--all", "--array", "--states=all",
                                              fmt::format("--jobs={}", fmt::join(jobs, ",")), queue_format});
  const bool forgotten = result.output.find("Invalid job id") != std::string::npos;
  if (result.wait_status != 0 && !forgotten) return std::nullopt;
  return parse_queue(result.output);
}

std::optional<std::set<std::string>> Slurm::jobs_below(const std::filesystem::path& folder) const {
  const os::Completed result =
      run("squeue", {"--noheader", "--all", fmt::format("--user={}", ::getuid()), "--format=%F|%o"});
  if (result.wait_status != 0) return std::nullopt;
  const std::string below = "|" + (folder / "").string();
  std::set<std::string> jobs;
  std::istringstream lines(result.output);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t bar = line.find('|');
    if (bar != std::string::npos && line.substr(bar).starts_with(below)) jobs.insert(line.substr(0, bar));
  }
  return jobs;
}

bool Slurm::cancel(const std::set<std::string>& jobs) const {
  return jobs.empty() || run("scancel", {jobs.begin(), jobs.end()}).wait_status == 0;
}

}  // namespace ordeal::harness
