#include "harness/cluster/commands/failed_tests.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

namespace ordeal::harness {

void FailedTests::observe(std::string line) {
  static const RE2 color(R"(\\x1b\[[\d;]*m)"), go_json(R"re(^\{"Time":.*"Output":"(.*?)(?:\\n)?".*\}$)re");
  static const RE2 go_message(R"(^\s+\w+\.go:\d+: ?(.*))"), go_boundary(R"(^\s*(?:===|---) ([A-Z]+):? +(\S+))");
  static const RE2 skipped(
      R"(no tests (ran in|to run)|^\s*--- SKIP: |^=* ?(\d+ (skipped|deselected|warnings?),? )+in \d)"),
      passed(R"(^\s*--- PASS: |^ok\s.*\ds$|\d+ passed)");
  static const RE2 tap(R"(^(\s*)not ok \d+ (?:- )?([^#]+)$)"),
      others(R"(^test (\S+) \.\.\. FAILED$|^\[  FAILED  \] (\S+\.[^\s,]+)|^\s*✖ (.+) \([\d.]+ms\)$)");
  RE2::GlobalReplace(&line, color, "");
  RE2::Replace(&line, go_json, R"(\1)");
  has_skipped_ |= RE2::PartialMatch(line, skipped);
  has_passed_ |= RE2::PartialMatch(line, passed);
  std::string first, second, third;
  if (RE2::PartialMatch(line, go_message, &first)) {
    (is_in_last_ ? failures_.back().reason : logged_[running_]) = first;
  } else if (RE2::PartialMatch(line, go_boundary, &first, &running_)) {
    is_in_last_ = false;
    if (first == "FAIL") add({running_, logged_[running_]});
    if (first == "FAIL" || first == "PASS") logged_.erase(running_);
  } else if (RE2::PartialMatch(line, tap, &first, &second)) {
    if (std::exchange(indentation_, first.size()) <= first.size()) add({second});  // a suite follows its tests
    is_in_last_ = false;
  } else if (RE2::PartialMatch(line, others, &first, &second, &third)) {
    add({first + second + third});
    is_in_last_ = false;
  } else {
    observe_python(line);
  }
}

// Java announces the end of a thread in the same words.
void FailedTests::observe_python(const std::string& line) {
  static const RE2 section(R"(^_+ ((?:ERROR at \w+ of )?\S*test.*?) _+$|^(?:FAIL|ERROR): (\w+) \([\w.]+\)( \[.*\])?)"),
      summary(R"(^(?:FAILED|ERROR) \S+?::(\S+?(?:\[.*?\])?)(?: - ([\w.]*(?:Error|Exception)\b)?.*)?$)");
  static const RE2 statement(R"(^(?:> +|    )(\w.*))"), end_of_section(R"(^(-+ Captured |=+ |\S+:\d+: \w+$))"),
      exception(R"(^(E +|Exception in thread ".*" )?([\w.]*(?:Error|Exception))(:|$))");
  std::string first, second, subtest;
  if (RE2::PartialMatch(line, section, &first, &second, &subtest)) {
    has_sections_ = true;
    return add({first + second + subtest});
  }
  if (!has_sections_ && RE2::PartialMatch(line, summary, &first, &second)) add({first, "", second});
  if (RE2::PartialMatch(line, end_of_section) || (running_.empty() && !has_sections_)) is_in_last_ = false;
  dying_threads_ += line.starts_with("Exception in thread ") ? 1 : 0;
  if (RE2::PartialMatch(line, exception, &first, &second)) {
    if (is_in_last_) failures_.back().exception = second;
    is_in_last_ = false;
    if (dying_threads_ == 0) return;
    --dying_threads_;
    if (!second.ends_with("AssertionError")) return;
    has_failed_thread_ = true;
    add({"a thread", line.substr(first.size())});
    is_in_last_ = false;
  } else if (is_in_last_ && has_sections_ && RE2::PartialMatch(line, statement, &first)) {
    failures_.back().reason = first;
  }
}

void FailedTests::add(Failure failure) {
  // A Go test fails with each of its subtests.
  std::erase_if(failures_, [&](const Failure& other) {
    return (failure.name == other.name || failure.name.starts_with(other.name + "/")) && other.reason.empty();
  });
  const auto is_subtest = [&](const Failure& other) { return other.name.starts_with(failure.name + "/"); };
  is_in_last_ = failures_.size() < 20 && (!failure.reason.empty() || std::ranges::none_of(failures_, is_subtest));
  if (is_in_last_) failures_.push_back(std::move(failure));
}

std::vector<std::string> FailedTests::descriptions() const {
  std::vector<std::string> all;
  for (const auto& [name, reason, exception] : failures_) {
    const bool has_crashed = !exception.empty() && !exception.ends_with("AssertionError");
    all.push_back(name + (has_crashed ? ": " + exception : "") + (reason.empty() ? "" : ": " + reason));
  }
  return all;
}

}  // namespace ordeal::harness
