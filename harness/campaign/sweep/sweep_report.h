// What a sweep has tried and found, for the terminal and as a page. It claims completeness only if every listed attempt
// has passed. Pure; any thread.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/campaign/sweep/attempts.h"
#include "harness/campaign/sweep/journal.h"
#include "harness/record/results/rate.h"

namespace ordeal::harness {

struct SweepReport {
  struct Counts {
    std::uint64_t total = 0, tried = 0, failed = 0, inconclusive = 0;
  };
  struct Activity {
    std::string name;
    std::uint64_t points = 0, folded = 0;
    Counts all{};
    std::map<generate::Disturbance::Kind, Counts> by_kind{};
  };
  struct Failure {
    SweepAttempt first;
    SweepResult result;  // of the first
    std::uint64_t runs = 0;
    std::optional<Rate> in_real_time{};
  };

  struct Images {
    struct Symptom {
      std::uint64_t candidates = 0;
      bool is_confirmed = false, has_passed_run = false;
      std::vector<std::string> outcomes{};  // of the runs that did not confirm it
    };
    std::uint64_t scripts = 0, points = 0, new_points = 0, tried_points = 0, started = 0;
    std::map<std::string, Symptom> symptoms{};
    std::set<std::string> control_symptoms{};

    void add(const ImageResults& results);
  };

  std::string target{};
  std::vector<std::string> aims{};
  std::vector<Activity> activities{};
  std::optional<Images> images{};  // only for a sweep that takes some
  Counts singles{}, pairs{};
  std::map<std::string, Failure> failures{};  // by SweepResult::failure_key()
  std::vector<std::string> gaps{};            // why some points are unknown
  std::string harness_failure{};

  void count(const SweepAttempt& attempt, const SweepResult* result);  // nullptr: it has not run

  ExitCode exit_code() const;
  std::string headline() const;
  std::string text(const std::filesystem::path& directory) const;
  std::string html() const;
};

}  // namespace ordeal::harness
