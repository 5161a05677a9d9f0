#include "harness/verdict/diagnosis/fingerprint.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <boost/json.hpp>
#include <fstream>
#include <map>
#include <set>

#include "harness/record/results/results_json.h"
#include "harness/report/testing/sample_runs.h"
#include "harness/verdict/stage_findings.h"
#include "harness/verdict/testing/decided.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::Event;
using checker::EventType;
using checker::Value;
using checker::Verdict;

using Anomalies = std::map<std::string, std::string>;

std::string fingerprint_of(const Results& recorded, const std::vector<FaultSpan>& faults, Anomalies anomalies) {
  std::vector<Violation> violations;
  for (const checker::Finding& finding : recorded.findings) {
    if (finding.verdict < Verdict::unavailable) continue;
    if (finding.check == "exits") {
      std::ranges::move(crashes_among(recorded.exits, {}), std::back_inserter(violations));
    } else if (finding.check == "log-alarms" && !finding.details.empty()) {  // FILE:LINE: TEXT
      for (const std::string& line : finding.details) violations.push_back(alarm_with(line.substr(line.find(' ') + 1)));
    } else {
      violations.push_back(violation_in(finding, anomalies[finding.check]));
    }
  }
  Results times;
  times.load_ended = recorded.load_ended;
  times.seen_online = recorded.seen_online;
  return decided(violations, {.faults = faults, .results = times}).fingerprint;
}

Event fingerprint_event(checker::Process process, EventType type, const char* f, Value value,
                        std::chrono::nanoseconds time) {
  return {.time = time, .process = process, .type = type, .f = f, .value = std::move(value)};
}

Results results_with(const checker::Finding& finding) {
  Results results;
  results.verdict = finding.verdict;
  results.findings = {finding};
  return results;
}

// Process 3 read `seen` at that time, after process 1 had written `old` and process 2 `old` + 1.
Results stale_read(std::int64_t old, Value seen, std::chrono::nanoseconds time) {
  checker::Witness witness;
  witness.call = fingerprint_event(3, EventType::invoke, "read", {}, time);
  witness.completion = fingerprint_event(3, EventType::ok, "read", std::move(seen), time + 1ms);
  witness.operations = {fingerprint_event(1, EventType::invoke, "write", old, time - 3s),
                        fingerprint_event(2, EventType::invoke, "write", old + 1, time - 2s), witness.call,
                        witness.completion};
  return results_with(sample_finding("linearizable", Verdict::invalid, "s", {}, witness));
}

TEST(Fingerprint, IsOfTheHistoryWhereAStepFailedToo) {
  Results results = stale_read(4, 4, 10s);
  results.findings.insert(results.findings.begin(), sample_finding("steps", Verdict::invalid, "s"));
  EXPECT_EQ(fingerprint_of(results, {}, {}), "linearizable/stale-read/no-fault");
}

TEST(Fingerprint, LeavesOutAddressesAndHashes) {
  const auto alarm = [](const std::string& line) {
    return fingerprint_of(results_with(sample_finding("log-alarms", Verdict::invalid, "s")), {},
                          {{"log-alarms", line}});
  };
  EXPECT_EQ(alarm("ckvd(+0x4ccf) [0x55d2cf01a2b0] bad face"), "log-alarms/ckvd-bad-face/no-fault");
  EXPECT_EQ(alarm("ckvd(+0x13f) [0x7f11aabbccdd] bad face"), "log-alarms/ckvd-bad-face/no-fault");
  EXPECT_EQ(alarm("commit 5e1f00ab fell to 3"), "log-alarms/commit-fell-to/no-fault");
}

TEST(Fingerprint, IsTheSameWhereverTheStoreIs) {
  for (const std::string store : {"/dev/shm/store", "/home/ada/last night/store"}) {
    const std::string line = "corrupt log: " + store + "/general/00137/nodes/n1/data/wal-07.log has no end";
    EXPECT_EQ(fingerprint_of(results_with(sample_finding("log-alarms", Verdict::invalid, "s")), {},
                             {{"log-alarms", "I/O: " + line}}),
              "log-alarms/i-o-corrupt-log-n-data-wal-log-has-no-end/no-fault");
  }
}

FaultSpan span(const char* kind, std::chrono::nanoseconds injected, std::chrono::nanoseconds healed) {
  FaultSpan span;
  span.kind = kind;
  span.injected = injected;
  span.healed = healed;
  span.effect = true;
  return span;
}

TEST(Fingerprint, IsTheSameWhateverTheValuesAndTimes) {
  EXPECT_EQ(fingerprint_of(stale_read(7, 7, 20s), {span("partition", 15s, 30s), span("kill", 1s, 2s)}, {}),
            "linearizable/stale-read/links");
  EXPECT_EQ(fingerprint_of(stale_read(90, 90, 50s), {span("partition", 45s, 49s)}, {}),
            "linearizable/stale-read/links");
}

TEST(Fingerprint, TellsAValueThatNobodyWroteFromAStaleOne) {
  EXPECT_EQ(fingerprint_of(stale_read(7, 1000, 20s), {}, {}), "linearizable/unknown-value/no-fault");
  EXPECT_EQ(fingerprint_of(stale_read(7, {}, 20s), {}, {}), "linearizable/stale-read/no-fault");
}

TEST(Fingerprint, HasWhatACheckSaysAndTheLastWordsOfANodeWithoutNumbers) {
  Results results = results_with(sample_finding("status", Verdict::invalid, "n1 and n2 both lead in term 7"));
  EXPECT_EQ(fingerprint_of(results, {}, {{"status", "two leaders"}}), "status/two-leaders/no-fault");
  results = results_with(sample_finding("exits", Verdict::unavailable, "n1 ended"));
  results.exits = {
      {.node = "n2", .expected = true, .status = "signal 9", .last_lines = {}},
      {.node = "n1", .expected = false, .status = "signal 6", .last_lines = {"raft.cc:41: index <= 7 failed"}}};
  EXPECT_EQ(fingerprint_of(results, {}, {}), "exits/index-failed/no-fault");
  results.exits.back().last_lines = {"follower in term 7"};
  EXPECT_EQ(fingerprint_of(results, {}, {}), "exits/sigabrt/no-fault");
}

struct RecordedFailure {
  std::string bug;
  std::string fingerprint;
};

// Recorded from runs of raftd with one planted bug each: what the checks found, and the faults.
std::vector<RecordedFailure> recorded_failures() {
  namespace json = boost::json;
  std::vector<RecordedFailure> failures;
  std::ifstream in(FAILURES);
  for (std::string line; std::getline(in, line);) {
    const json::value run = json::parse(line);
    std::vector<FaultSpan> faults;
    for (const json::value& fault : run.at("faults").as_array()) {
      FaultSpan& one = faults.emplace_back();
      one.kind = fault.at("kind").as_string().c_str();
      one.injected = std::chrono::nanoseconds(fault.at("injected_ns").as_int64());
      if (!fault.at("healed_ns").is_null()) one.healed = std::chrono::nanoseconds(fault.at("healed_ns").as_int64());
      one.effect = fault.at("effect").as_bool();
    }
    Anomalies anomalies;
    for (const auto& [check, anomaly] : run.at("anomalies").as_object()) {
      anomalies[std::string(check)] = anomaly.as_string().c_str();
    }
    const Results results = results_from_json(json::serialize(run.at("results")), FAILURES);
    failures.push_back({run.at("bug").as_string().c_str(), fingerprint_of(results, faults, anomalies)});
  }
  return failures;
}

// Symptoms do not always identify a bug. But most failures of one bug must fall into one group, and few groups may
// contain failures of several bugs.
TEST(Fingerprint, FailuresOfOneBugFallIntoFewGroups) {
  std::map<std::string, std::map<std::string, int>> groups;  // by bug and fingerprint
  const std::vector<RecordedFailure> failures = recorded_failures();
  ASSERT_GE(failures.size(), 50U);
  for (const RecordedFailure& failure : failures) ++groups[failure.bug][failure.fingerprint];
  int in_main_groups = 0;
  std::set<std::string> main_groups;
  std::string table;
  for (const auto& [bug, fingerprints] : groups) {
    EXPECT_LE(fingerprints.size(), 4U) << bug;
    const auto main = std::ranges::max_element(fingerprints, {}, &std::pair<const std::string, int>::second);
    in_main_groups += main->second;
    main_groups.insert(main->first);
    for (const auto& [fingerprint, times] : fingerprints) {
      table += bug + "  " + std::to_string(times) + "  " + fingerprint + "\n";
    }
  }
  EXPECT_GE(in_main_groups * 10, static_cast<int>(failures.size()) * 7) << table;
  EXPECT_GE(main_groups.size() * 2, groups.size()) << table;
}

TEST(Fingerprint, OfARunThatDidNotFailThereIsNone) {
  EXPECT_EQ(fingerprint_of(Results{}, {}, {}), "");
}

TEST(Fingerprint, AFailureIsTheSameWithFewerFaults) {
  const auto without_fault = [](const char* fingerprint) {
    RunFailure failure{fingerprint};
    complete_stored(failure);
    return failure.without_fault();
  };
  EXPECT_EQ(without_fault("linearizable/stale-read/nodes"), without_fault("linearizable/stale-read/links"));
  EXPECT_NE(without_fault("linearizable/stale-read/links"), without_fault("linearizable/unknown-value/links"));
  EXPECT_EQ(without_fault("convergence/links"), "convergence");
}

}  // namespace
}  // namespace ordeal::harness
