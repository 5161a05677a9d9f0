#include "harness/run/verdict/failing_keys.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <map>
#include <memory>
#include <utility>

#include "checker/event_check.h"
#include "checker/linearizable.h"
#include "checker/pipeline/catalogue.h"
#include "harness/check/machine.h"
#include "harness/run/verdict/history_source.h"

namespace ordeal::harness {
namespace {

using checker::Finding;

constexpr std::size_t most_events = 400'000, most_with_operations = 30;
constexpr std::chrono::nanoseconds longest = std::chrono::seconds(5);

std::map<std::string, checker::History> histories_of(const std::set<std::string>& keys, const std::string& check,
                                                     const RunFolder& folder) {
  std::map<std::string, checker::History> histories;
  std::size_t events = 0;
  for_each_event(folder.history(), [&](const checker::Event& event) {
    if (event.process == checker::nemesis_process || !event.key || !keys.contains(*event.key)) return;
    if (events == most_events || !judges(check, event)) return;
    ++events;
    histories[*event.key].push_back(event);
  });
  if (events == most_events) histories.clear();  // an incomplete history could accuse a key wrongly
  return histories;
}

// In the order in which they failed.
std::vector<Finding> in_order(std::vector<Finding> findings) {
  std::ranges::stable_sort(findings, {}, [](const Finding& finding) {
    return finding.witness ? finding.witness->completion.index : UINT64_MAX;
  });
  for (std::size_t at = most_with_operations; at < findings.size(); ++at) {
    if (!findings[at].witness) continue;
    checker::Witness& witness = *findings[at].witness;
    witness = {
        .key = witness.key, .call = witness.call, .completion = witness.completion, .explanation = witness.explanation};
  }
  return findings;
}

}  // namespace

std::vector<Finding> findings_of_keys(const std::set<std::string>& keys, const SearchedCheck& check,
                                      const RunFolder& folder, const std::function<bool()>& cancelled) {
  if (keys.empty()) return {};
  checker::LinearizableOptions options;
  options.model = check.model;
  options.time_limit = longest;
  lend_machine(options);
  options.cancelled = [&] { return (cancelled && cancelled()) || options.elapsed() > longest; };
  const std::map<std::string, checker::History> histories = histories_of(keys, check.name, folder);
  std::vector<Finding> findings;
  for (const std::string& key : keys) {
    const auto history = histories.find(key);
    Finding finding;
    if (history != histories.end() && !options.cancelled()) {
      finding =
          finding_or_failure(check.name, [&] { return checker::check_linearizable(history->second, options).finding; });
    }
    if (finding.verdict != checker::Verdict::invalid) {
      finding = {.check = check.name,
                 .verdict = checker::Verdict::invalid,
                 .summary = fmt::format("not linearizable: key {}", key)};
    }
    findings.push_back(std::move(finding));
  }
  return in_order(std::move(findings));
}

bool judges_keys_alone(const std::string& check) {
  return check == "set" || check == "counter" || check == "queue" || check == "lock";
}

std::vector<Finding> findings_of_other_keys(const std::string& told, const std::string& check, const RunFolder& folder,
                                            const std::function<bool()>& cancelled) {
  const auto began = std::chrono::steady_clock::now();
  const auto time_is_up = [&] {
    return (cancelled && cancelled()) || std::chrono::steady_clock::now() - began > longest;
  };
  std::map<std::string, std::unique_ptr<checker::EventCheck>> checks;
  std::vector<Finding> findings;
  try {
    for_each_event(folder.history(), [&](const checker::Event& event) {
      if (event.process == checker::nemesis_process || !event.key || *event.key == told || !judges(check, event))
        return;
      std::unique_ptr<checker::EventCheck>& own = checks[*event.key];
      if (!own) own = checker::judge_of_check(check)->check_of_run();
      own->observe(event);
    });
    std::set<std::string> failed;
    for (const auto& [key, own] : checks) {
      if (time_is_up()) break;
      if (own->finding({}).verdict == checker::Verdict::invalid) failed.insert(key);
    }
    const std::map<std::string, checker::History> histories = histories_of(failed, check, folder);
    for (const std::string& key : failed) {
      const auto history = histories.find(key);
      findings.push_back(checks.at(key)->finding(history == histories.end() ? checker::History() : history->second));
      findings.back().check = check;
    }
  } catch (const std::exception&) {
    return {};  // the check of all keys together says why
  }
  return in_order(std::move(findings));
}

}  // namespace ordeal::harness
