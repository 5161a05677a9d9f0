#include "harness/cluster/commands/failed_tests.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

namespace ordeal::harness {

void FailedTests::observe(const std::string& line) {
  static const RE2 go_message(R"(^\s+\w+\.go:\d+: ?(.*))"), go_boundary(R"(^\s*(===|---) [A-Z]+)");
  static const RE2 results[] = {{R"(^\s*--- FAIL: (\S+)())"},
                                {R"(^(?:FAILED|ERROR) (\S+::\S+?(?:\[.*?\])?)(?: - (.*))?$)"},
                                {R"(^(?:FAIL|ERROR): (\w+) \([\w.]+\)())"},
                                {R"(^test (\S+) \.\.\. FAILED$())"},
                                {R"(^\[  FAILED  \] (\S+\.[^\s,]+)())"},
                                {R"(^not ok \d+ (?:- )?([^#]+)$())"}};
  if (RE2::PartialMatch(line, go_message, is_in_last_ ? &failures_.back().reason : &logged_)) return;
  Failure failure;
  if (RE2::PartialMatch(line, go_boundary)) is_in_last_ = false;
  const std::string logged = RE2::PartialMatch(line, go_boundary) ? std::exchange(logged_, {}) : "";
  const auto matches = [&](const RE2& result) {
    return RE2::PartialMatch(line, result, &failure.name, &failure.reason);
  };
  if (std::ranges::none_of(results, matches) || failures_.size() == 20) return;
  // A Go test fails with each of its subtests.
  std::erase_if(failures_, [&](const Failure& other) {
    return other.name == failure.name || (failure.name.starts_with(other.name + "/") && other.reason.empty());
  });
  failures_.push_back({failure.name, failure.reason + logged});
  is_in_last_ = RE2::PartialMatch(line, go_boundary);
}

std::vector<std::string> FailedTests::descriptions() const {
  std::vector<std::string> all;
  for (const auto& [name, reason] : failures_) all.push_back(reason.empty() ? name : name + ": " + reason);
  return all;
}

}  // namespace ordeal::harness
