// One check, from its description to its finding. Every verdict about a history comes from here: that of a finished
// run, of a run in progress (online_checks.h) and of a history file (check_file.h). Pure, because the options supply
// the clock and the threads; one thread at a time.
//
//   Check check(run_check("set"));
//   history.for_each(... check.observe(event) ...);    // several checks share this pass
//   CheckResult result = check.conclude(history, options);
//
// A check that throws spoils only its own result.

#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checker/event_check.h"
#include "checker/formats/history_stream.h"
#include "checker/linearizable.h"

namespace ordeal::checker {

// Has a model, one of the two factories, or both. With both, the factory checks a guarantee that is weaker than
// linearizability, and runs only if the history is not found linearizable.
struct CheckSpec {
  std::string name{};  // of the finding; empty: the algorithm's own
  std::optional<ModelName> model{};
  // For our own recordings, which are well formed. Gets its events from observe().
  std::function<std::unique_ptr<EventCheck>()> event_check{};
  // For any history. conclude() validates the events, feeds them to this check, and stops at the limits.
  std::function<std::unique_ptr<ObjectCheck>()> object_check{};
  std::string weaker_guarantee{};               // "read-your-writes and monotonic-reads"
  std::function<bool(const Event&)> selects{};  // empty: all events. Otherwise observe() must see the history
  bool keys_are_independent = false;            // each key can be checked alone
  bool checks_operations = false;               // as opposed to events of the harness
  bool stops_at_violation = false;              // it misses whatever follows the first violation of an object
  bool is_optional = false;                     // it applies only to a history of which it selects an event
};

// The check for an entry of a plan's `checks`, which judge_of_check() must know. `sessions` (sessions/promises.h)
// weakens the check of registers, and `isolation` (transactions/consistency.h) that of transactions.
CheckSpec run_check(const std::string& name, const std::vector<std::string>& sessions = {},
                    const std::string& isolation = {});

struct CheckResult : LinearizableResult {
  NamedViolations anomalies{};             // see EventCheck
  std::optional<std::string> initially{};  // see ObjectCheck
  std::set<std::string> failing_keys{};    // only from a model
  std::exception_ptr failure{};            // what the check threw; its finding is then `unknown`
};

// Why a check that holds at least `bytes` must stop; empty: it may continue.
std::string_view reached_limit(const LinearizableOptions& limits, std::size_t bytes = 0);

// Runs `work`, and turns an exception into a failure. Names the finding, unless `name` is empty.
CheckResult guarded_result(const std::string& name, const std::function<CheckResult()>& work);

class Check {
 public:
  explicit Check(CheckSpec spec);

  const CheckSpec& spec() const { return spec_; }
  bool selects(const Event& event) const { return !spec_.selects || spec_.selects(event); }

  void observe(const Event& event);
  bool applies() const { return !spec_.is_optional || events_ > 0; }  // to the observed events
  // A violation that the observed events prove, whatever follows. Some violations show only in a search of all events.
  // That search is repeated when the events have grown by half, so all searches cost at most three times the last.
  std::optional<Finding> violation_so_far();
  // Reads `history` only if the check needs a search or a witness, or has not observed it.
  CheckResult conclude(HistoryStream& history, const LinearizableOptions& options) const;

 private:
  void guarded(const auto& work);
  CheckResult by_model(HistoryStream& history, LinearizableOptions options) const;
  CheckResult by_events(HistoryStream& history, const LinearizableOptions& options) const;

  CheckSpec spec_;
  std::unique_ptr<EventCheck> observer_;  // nullptr: all work is left to conclude()
  std::exception_ptr failure_;
  bool skipped_events_ = false;
  std::uint64_t events_ = 0, next_search_ = 1000;
};

}  // namespace ordeal::checker
