#include "checker/pipeline/other_keys.h"

#include <algorithm>
#include <map>
#include <utility>

#include "checker/formats/history_stream.h"
#include "checker/linearizability/problem/budget.h"

namespace ordeal::checker {
namespace {

using CheckByKey = std::map<std::string, Check>;

// A model reports its failing keys. Any other check runs again for each key.
CheckByKey checks_of_failing_keys(const CheckSpec& spec, const CheckResult& first, HistoryStream& history,
                                  const LinearizableOptions& options) {
  CheckByKey checks;
  for (const std::string& key : first.failing_keys) checks.try_emplace(key, spec);
  if (spec.model) return checks;
  history.for_all([&](const Event& event) {
    if (event.process == nemesis_process || !event.key || (spec.selects && !spec.selects(event))) return;
    checks.try_emplace(*event.key, spec).first->second.observe(event);
  });
  const auto no_events = held({});
  std::erase_if(checks, [&](const auto& one) {
    return is_out_of_time(options) || one.second.conclude(*no_events, options).finding.verdict != Verdict::invalid;
  });
  return checks;
}

std::map<std::string, HistoryFile> histories_by_key(const CheckByKey& checks, HistoryStream& history) {
  std::map<std::string, HistoryFile> histories;
  std::size_t room = 400'000;  // events
  history.for_each([&](const Event& event) {
    if (event.process == nemesis_process || !event.key || !checks.contains(*event.key)) return true;
    histories[*event.key].events.push_back(event);
    return --room > 0;
  });
  if (room == 0) histories.clear();  // an incomplete history could accuse a key wrongly
  return histories;
}

}  // namespace

std::vector<Finding> findings_of_other_keys(const CheckSpec& spec, const CheckResult& first, HistoryStream& history,
                                            const LinearizableOptions& options) {
  constexpr std::size_t full_witnesses = 30;
  CheckByKey checks = checks_of_failing_keys(spec, first, history, options);
  checks.erase(first.finding.witness->key.value());
  if (checks.empty()) return {};
  std::map<std::string, HistoryFile> histories = histories_by_key(checks, history);
  std::vector<Finding> findings;
  for (const auto& [key, check] : checks) {
    Finding& finding = findings.emplace_back();
    if (!spec.model || !is_out_of_time(options))
      finding = check.conclude(*held(std::move(histories[key])), options).finding;
    if (spec.model && finding.verdict != Verdict::invalid) {
      finding = {.check = spec.name, .verdict = Verdict::invalid, .summary = "not linearizable: key " + key};
    }
  }
  std::ranges::stable_sort(findings, {}, [](const Finding& finding) {
    return finding.witness ? finding.witness->completion.index : UINT64_MAX;
  });
  for (std::size_t at = full_witnesses; at < findings.size() && findings[at].witness; ++at) {
    Witness& witness = *findings[at].witness;
    witness = {.key = witness.key,
               .call = witness.call,
               .completion = witness.completion,
               .explanation = witness.explanation,
               .anomaly = witness.anomaly,
               .account = witness.account};
  }
  return findings;
}

}  // namespace ordeal::checker
