#include "harness/run/verdict/run_checks.h"

#include <algorithm>

#include "checker/pipeline/catalogue.h"
#include "checker/sessions/session_check.h"
#include "checker/status/status_check.h"
#include "checker/transactions/transaction_check.h"
#include "harness/run/load/reply_check.h"
#include "harness/run/verdict/history_source.h"
#include "workloads/workload.h"

namespace ordeal::harness {

using checker::Event;
using checker::Finding;

namespace {

constexpr std::string_view check_failed = "the check itself failed: ";

}  // namespace

Finding finding_or_failure(const std::string& check, const std::function<Finding()>& judge) {
  try {
    Finding finding = judge();
    finding.check = check;
    return finding;
  } catch (const std::exception& error) {
    return {.check = check, .verdict = checker::Verdict::unknown, .summary = std::string(check_failed) + error.what()};
  }
}

bool is_failure(const Finding& finding) {
  return finding.verdict == checker::Verdict::unknown && finding.summary.starts_with(check_failed);
}

bool judges(const std::string& check, const Event& event) {
  const std::string_view own = workloads::check_of_event(event);
  return own.empty() || checker::judge_of_check(check) == nullptr || check == own;
}

void IncrementalCheck::observe(const Event& event) {
  if (failure_ || !judges(name_, event)) return;
  try {
    check_->observe(event);
    ++events_;
  } catch (const std::exception&) {
    failure_ = std::current_exception();
  }
}

void IncrementalCheck::look_back_when_due() {
  if (failure_ || seen_looking_back_ || events_ < next_look_) return;
  next_look_ = events_ + events_ / 2;
  try {
    seen_looking_back_ = check_->look_back();
  } catch (const std::exception&) {
    failure_ = std::current_exception();
  }
}

std::optional<Finding> IncrementalCheck::violation() const {
  const std::optional<std::string>& sentence = seen_looking_back_ ? seen_looking_back_ : check_->violation();
  if (!sentence) return std::nullopt;
  return Finding{.check = name_, .verdict = checker::Verdict::invalid, .summary = *sentence};
}

Finding IncrementalCheck::finding(const RunFolder& of) const {
  return finding_or_failure(name_, [&] {
    if (failure_) std::rethrow_exception(failure_);
    const Finding finding = check_->finding({});
    if (!finding.witness) return finding;
    checker::History events;
    for_each_event(of.history(), [&](const Event& event) {
      if (event.process != checker::nemesis_process && event.key == finding.witness->key) events.push_back(event);
    });
    return check_->finding(events);
  });
}

std::string shown_promise(const std::vector<std::string>& promises) {
  return promises.size() == 1 ? promises.front() : "promises";
}

IncrementalCheck check_of_promises(const std::vector<std::string>& promises) {
  checker::PromisedTogether promised;
  for (const std::string& name : promises) promised.push_back(checker::session_promise_named(name));
  std::unique_ptr<checker::ObjectCheck> judge = checker::session_judge(promised);
  judge->begin_with(checker::Nil{});
  return {std::string(workloads::RegisterSpec::check), std::move(judge)};
}

std::vector<IncrementalCheck> incremental_checks(const std::vector<std::string>& checks, const Promised& promised) {
  std::vector<IncrementalCheck> reported;
  reported.emplace_back(ReplyCheck::name, std::make_unique<ReplyCheck>());
  for (const std::string& name : checks) {
    const checker::Judge* judge = checker::judge_of_check(name);
    if (name == workloads::TxnSpec::check && !promised.transactions.empty()) {
      const checker::TransactionPromise promise{.model = checker::consistency_named(promised.transactions).value()};
      reported.emplace_back(name, std::make_unique<checker::TransactionCheck>(promise));
    } else if (judge != nullptr && judge->check_of_run != nullptr) {
      reported.emplace_back(name, judge->check_of_run());
    }
  }
  if (std::ranges::find(checks, "status") != checks.end()) {
    reported.emplace_back("status", std::make_unique<checker::StatusCheck>());
  }
  return reported;
}

std::optional<SearchedCheck> searched_check(const std::vector<std::string>& checks) {
  for (const std::string& name : checks) {
    const checker::Judge* judge = checker::judge_of_check(name);
    if (judge != nullptr && judge->model) return SearchedCheck{name, *judge->model};
  }
  return std::nullopt;
}

}  // namespace ordeal::harness
