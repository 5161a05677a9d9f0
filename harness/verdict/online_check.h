// Checks a run while it goes on, so that a violation ends the load early (checker/pipeline/online_checks.h). Owns one
// thread with low priority, which reads the history file behind the recorder. Its memory does not grow however far it
// falls behind. Its functions may be called from any thread.
//
// The verdict that counts is the final one (check_run.h). If the two disagree, ordeal has a bug.

#pragma once

#include <chrono>
#include <cstddef>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checker/audit/audit_check.h"
#include "checker/linearizable.h"
#include "harness/record/events/recorder.h"
#include "harness/spec/plan/consistency_section.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

struct OnlineOptions {
  std::vector<std::string> checks;  // the checks of a plan; those that need the end of the run are ignored
  // The model follows from the checks. The time limit applies to each key separately; a key that reaches it is left to
  // the judge at the end.
  checker::LinearizableOptions linearizable;
  Promised promised = {};
  std::size_t most_events = 1'000'000;  // held at the same time, for keys that are still in use
  checker::AuditOptions audit{};
};

// For a run of this plan.
OnlineOptions online_options(const Plan& plan, const Target& target);

inline constexpr std::chrono::milliseconds online_look_interval{250};  // between calls of look()

class OnlineCheck {
 public:
  OnlineCheck(const Recorder& recorder, const OnlineOptions& options);
  ~OnlineCheck();  // drops whatever is not judged yet
  OnlineCheck(const OnlineCheck&) = delete;
  OnlineCheck& operator=(const OnlineCheck&) = delete;

  // Judges what was recorded since the last call. `retired_keys` have no open operation and will get no new ones.
  void look(std::vector<std::string> retired_keys);

  bool judges_operations() const;  // false: it only judges what the nodes say of themselves
  std::size_t checked() const;     // how many operations were judged so far
  std::optional<checker::Finding> violation() const;
  // Why it stopped judging, for example because the file cannot be read; nullptr: it did not.
  std::exception_ptr failure() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::harness
