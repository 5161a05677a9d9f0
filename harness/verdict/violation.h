// What the checks of a run have found, and what its record excuses: the input of decide(). Plain values; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checker/pipeline/check_kind.h"
#include "checker/verdict.h"

namespace ordeal::harness {

// One thing that a check has found. A check may find several, such as two different crashes.
struct Violation {
  std::string check{};
  checker::Verdict verdict = checker::Verdict::invalid;  // or unavailable
  std::string anomaly{};                                 // the middle of its fingerprint; may be empty
  std::set<std::string> keys{};
  std::string node{};            // empty: several, or unknown
  checker::Interval interval{};  // it happened within this time, and the record up to its end proves it
  std::optional<std::chrono::nanoseconds> time{};  // at which its fingerprint looks for the latest fault
  std::vector<std::string> lines{};                // what the node logged about it
  std::set<checker::CheckKind> explains{};         // for a crash: the checks whose outages it can cause
  checker::Finding evidence{};                     // its sentences and its witness, which decide() does not read
  std::string log_file{};                          // for an alarm: where it is, relative to the run directory
  std::uint64_t log_line = 0;

  checker::CheckKind kind() const { return checker::check_kind(check); }
};

// A reason why some violations prove nothing against the target.
struct Excuse {
  std::string reason{};                                  // follows the word "because"
  checker::Verdict verdict = checker::Verdict::unknown;  // replaces that of the violation; valid: it was expected
  checker::Interval interval{};                          // covers the violations that are proven only within it
  std::set<checker::CheckKind> checks{};
  std::set<std::string> nodes{};        // empty: all
  std::vector<std::string> messages{};  // of which the node must have logged one; empty: none is needed
  bool covers_safety = true;            // false: only what is unavailable
  std::string note{};
};

// What the checks of a run have found, before any excuse.
struct RunEvidence {
  // For each check, in the order of the report: its finding apart from its violations, so never a failed one.
  std::vector<checker::Finding> obligations{};
  std::vector<Violation> violations{};  // in the same order
};

}  // namespace ordeal::harness
