// The checks of a plan that judge a run's history, for the judge at the end and for the online check. One thread at a
// time.
//
// A check that throws spoils only its own verdict. Its finding is `unknown` and says why, and the other checks go on.
// require_agreement() (judge.h) then reports it as a failure of ordeal, with the name of the check.

#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checker/event_check.h"
#include "checker/linearizable.h"
#include "harness/config/promise_section.h"
#include "harness/run/directory/run_folder.h"

namespace ordeal::harness {

// The result of `judge` under the name of the check; if it threw, a finding that says so.
checker::Finding finding_or_failure(const std::string& check, const std::function<checker::Finding()>& judge);
bool is_failure(const checker::Finding& finding);  // whether the check threw

// Whether the check judges this event. If several workloads run at once, each is judged by itself (workloads/mixed.h).
bool judges(const std::string& check, const checker::Event& event);

// A check that takes the events one by one (checker/event_check.h).
class IncrementalCheck {
 public:
  IncrementalCheck(std::string name, std::unique_ptr<checker::EventCheck> check)
      : name_(std::move(name)), check_(std::move(check)) {}

  const std::string& name() const { return name_; }
  void observe(const checker::Event& event);  // does nothing once it has thrown
  // Looks for violations that only a judgement of all events so far shows, but only if there are half as many again as
  // at the last look. So all looks together take no more than three times as long as one at the end.
  void look_back_when_due();
  std::optional<checker::Finding> violation() const;  // the first one, as soon as there is one
  std::string anomaly() const { return failure_ ? "" : check_->anomaly(); }
  checker::Finding finding(const RunFolder& of) const;  // takes the events of a witness from that folder's history

 private:
  std::string name_;
  std::unique_ptr<checker::EventCheck> check_;
  std::exception_ptr failure_;
  std::uint64_t events_ = 0, next_look_ = 1000;
  std::optional<std::string> seen_looking_back_;
};

// The name under which findings about weaker promises of registers stand: the promise, or "promises" for several.
std::string shown_promise(const std::vector<std::string>& promises);
// Judges registers by these.
IncrementalCheck check_of_promises(const std::vector<std::string>& promises);

// Those of `checks` that take events one by one: checks of clients' operations ("set", "counter") and of what nodes say
// of themselves ("status"), and always "replies". Transactions are judged by the model that was promised.
std::vector<IncrementalCheck> incremental_checks(const std::vector<std::string>& checks, const Promised& promised);

// A check that searches the history of each key for a valid order: "linearizable".
struct SearchedCheck {
  std::string name;
  checker::ModelName model;
};
std::optional<SearchedCheck> searched_check(const std::vector<std::string>& checks);

}  // namespace ordeal::harness
