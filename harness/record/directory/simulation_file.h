// simulation.json and trace.zst: what is needed to repeat a deterministic run, and to verify a repetition. Any thread.

#pragma once

#include <boost/describe/class.hpp>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "harness/record/directory/run_directory.h"

namespace ordeal::harness {

inline constexpr const char* simulation_file = "simulation.json";
inline constexpr const char* trace_file = "trace.zst";
inline constexpr std::uint64_t max_trace_events = 2'000'000;  // in the file; the digest covers all

// What determines a run besides its script, its target and its programs. Times are those of the history.
struct SimulationInput {
  std::string command{}, started{};  // for the first event of the history
  bool keep_going = false;
  std::int64_t time_limit_ns = INT64_MAX;
  std::map<std::string, std::string> environment{};  // of the harness and the nodes

  // Follows the recorded run up to a moment, and continues with another seed and no new faults.
  struct Branch {
    std::int64_t at_ns;
    std::uint64_t seed;
    std::int64_t load_until_ns;
  };
  std::optional<Branch> branch{};

  struct Debug {
    std::int64_t at_ns;
    int node;  // 1 is n1
    std::string socket;
  };
  std::optional<Debug> debug{};
};
BOOST_DESCRIBE_STRUCT(SimulationInput::Branch, (), (at_ns, seed, load_until_ns))
BOOST_DESCRIBE_STRUCT(SimulationInput::Debug, (), (at_ns, node, socket))
BOOST_DESCRIBE_STRUCT(SimulationInput, (), (command, started, keep_going, time_limit_ns, environment, branch, debug))

struct SimulationRecord {
  SimulationInput input{};
  std::string ordeal_version{};
  bool is_complete = false;  // false: the run was interrupted, or ended with an error
  std::uint64_t events = 0;
  std::string trace_digest{};
  std::map<std::string, std::string> files{};  // SHA-256 of the history without its first line, and of the logs

  std::string digest() const;  // of the trace and the files
};

bool is_simulated(const RunDirectory& folder);
std::string to_json(const SimulationRecord& record);
SimulationRecord read_simulation(const std::filesystem::path& file);  // throws ConfigError

std::map<std::string, std::string> hash_run_files(const RunDirectory& folder);

// Describes the first event or line in which two runs differ; empty: their digests are equal.
std::string first_divergence(const RunDirectory& first, const RunDirectory& second);

}  // namespace ordeal::harness
