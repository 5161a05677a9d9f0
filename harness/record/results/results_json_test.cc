#include "harness/record/results/results_json.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <boost/pfr/tuple_size.hpp>
#include <limits>
#include <string>
#include <typeinfo>
#include <vector>

#include "harness/record/results/results_fields.h"
#include "harness/report/testing/sample_runs.h"
#include "harness/report/testing/text_parts.h"
#include "harness/spec/testing/refusal.h"

namespace ordeal::harness {
namespace {

using checker::Verdict;

void expect_round_trip(const Results& results) {
  const std::string json = to_json(results);
  EXPECT_EQ(to_json(results_from_json(json, "results.json")), json);
}

// Every member must be described, so that a round trip loses none. Renaming a member must not rename its field.
template <typename T>
void expect_all_described(const std::string& released_names, std::size_t derived = 0) {
  std::size_t described = 0;
  std::string names;
  for_each_field<T>([&](const std::string& name, auto) { names += described++ == 0 ? name : " " + name; });
  EXPECT_EQ(names, released_names);
  EXPECT_EQ(described + derived, boost::pfr::tuple_size_v<T>) << typeid(T).name();
}

TEST(ResultsJson, HoldsEveryFieldOfEveryStruct) {
  expect_all_described<Results>(
      "verdict plan target seed started zero_unix_ns repeat_command folder load_began_ns load_ended_ns ended_ns "
      "findings other_keys operations errors latencies_of_ok longest_stall_ns faults exits suspects seen_online frozen "
      "build coverage fingerprint overloaded_ns leader_inferred_from last_step_line firewall broken_rule "
      "other_fingerprints missing title outage failures unverified tested_nothing undecided_commands");
  expect_all_described<RunFailure>(
      "fingerprint symptom verdict summary explains is_known circumstance compared_with unusual uncommon logged nearby",
      3);
  expect_all_described<Trait>("text times time_ns node file line example passed_runs passed_times");
  expect_all_described<Outage>("lagging from_ns to_ns logged");
  expect_all_described<RepeatedLogLine>("node text times");
  expect_all_described<OutcomeCounts>("ok fail info");
  expect_all_described<FaultCounts>("injected with_effect");
  expect_all_described<Latencies>("p50_ns p99_ns max_ns");
  expect_all_described<NodeExit>("node time_ns expected status last_lines declared_message may_be_removed was_overdue");
  expect_all_described<SeenViolation>("time_ns check summary ended_load");
  expect_all_described<FrozenNode>("node folder files bytes status skipped");
  expect_all_described<Build>("version sha256 program");
  expect_all_described<RunCoverage>("situations_a_minute situations");
  expect_all_described<CoveragePoint>("name meaning times under why_never visible");
  expect_all_described<checker::Finding>("check verdict summary details witness skipped not_checked");
  expect_all_described<checker::Witness>(
      "key explanation call completion last_states operations states prefix_operations operations_in_all begins order "
      "blocks transactions cycle confirmed",
      2);
  expect_all_described<checker::LastState>("state pending why_not");
  expect_all_described<checker::Contradiction>("one other operations sentence");
}

TEST(ResultsJson, WhatIsWrittenIsReadAgainForEveryVerdict) {
  for (const Verdict verdict :
       {Verdict::valid, Verdict::not_exercised, Verdict::unknown, Verdict::unavailable, Verdict::invalid}) {
    SCOPED_TRACE(checker::to_string(verdict));
    expect_round_trip(sample_run({.verdict = verdict, .operations = 300}).results);
  }
  expect_round_trip(Results{});
}

TEST(ResultsJson, ExtremesSurvive) {
  Results results;
  results.seed = std::numeric_limits<std::uint64_t>::max();
  results.plan = "quote \" backslash \\ newline \n control \x01 ünïcödé 🙂 </script>";
  results.ended = std::chrono::nanoseconds::max();
  results.errors[""] = 1;
  results.errors[std::string("a\0b", 3)] = std::numeric_limits<std::uint64_t>::max();
  checker::Witness witness;
  witness.key = "";
  witness.call.f = "odd";
  checker::Value deep = 1;
  for (int depth = 0; depth < 60; ++depth) deep = checker::List{deep};
  witness.call.value = checker::Map{{"list", checker::List{true, 1.5, std::int64_t{-7}, "x", checker::Nil{}}},
                                    {"deep", deep},
                                    {std::string("nul\0", 4), checker::Map{}}};
  witness.call.process = checker::nemesis_process;
  results.findings.push_back(sample_finding("c", Verdict::invalid, "", {""}, witness));
  expect_round_trip(results);
}

TEST(ResultsJson, BytesThatAreNoUtf8AndNumbersThatAreNoneAreWrittenSoThatTheyCanBeRead) {
  Results results;
  results.exits.push_back({.node = "n1", .status = "exit status 1", .last_lines = {"\xff\xfe binary"}});
  checker::Witness witness;
  witness.call.value = std::numeric_limits<double>::quiet_NaN();
  witness.completion.value = std::numeric_limits<double>::infinity();
  results.findings.push_back(sample_finding("c", Verdict::invalid, "", {}, witness));
  const Results again = results_from_json(to_json(results), "results.json");
  EXPECT_EQ(again.exits[0].last_lines[0], "�� binary");
  EXPECT_EQ(again.findings[0].witness->call.value, checker::Value("##NaN"));
  EXPECT_EQ(again.findings[0].witness->completion.value, checker::Value("##Inf"));
}

TEST(ResultsJson, KeepsWhatWasSeenWhileTheRunWentOnAndWhatWasFrozenThen) {
  Results results;
  results.seen_online = SeenViolation{
      .time = std::chrono::seconds(3), .check = "set", .summary = "element 7 is lost", .ended_load = false};
  results.frozen.push_back({.node = "n1",
                            .folder = "nodes/n1/frozen",
                            .files = 3,
                            .bytes = 4096,
                            .status = "asked just before it was stopped",
                            .skipped = {"data/log: 300 MiB are more than 256 MiB"}});
  expect_round_trip(results);
}

TEST(ResultsJson, IsLaidOutForPeopleAndDiff) {
  Results results;
  results.plan = "quickstart";
  results.seed = 7;
  results.operations["read"] = {.ok = 2, .fail = 1, .info = 0};
  EXPECT_EQ(to_json(results), R"({
  "verdict": "valid",
  "plan": "quickstart",
  "target": "",
  "seed": 7,
  "started": "",
  "zero_unix_ns": 0,
  "repeat_command": "",
  "folder": "",
  "load_began_ns": 0,
  "load_ended_ns": 0,
  "ended_ns": 0,
  "findings": [],
  "other_keys": [],
  "operations": {"read":{"ok":2,"fail":1,"info":0}},
  "errors": {},
  "latencies_of_ok": {"p50_ns":0,"p99_ns":0,"max_ns":0},
  "longest_stall_ns": 0,
  "faults": {},
  "exits": [],
  "suspects": [],
  "seen_online": null,
  "frozen": [],
  "build": {"version":"","sha256":"","program":""},
  "coverage": {"situations_a_minute":0,"situations":[]},
  "fingerprint": "",
  "overloaded_ns": 0,
  "leader_inferred_from": [],
  "last_step_line": 0,
  "firewall": "",
  "broken_rule": null,
  "other_fingerprints": {},
  "missing": [],
  "title": "",
  "outage": null,
  "failures": [],
  "unverified": "",
  "tested_nothing": false,
  "undecided_commands": []
}
)");
}

std::string complaint(const std::string& json) {
  return refusal_by([&] { results_from_json(json, "store/x/results.json"); });
}

TEST(ResultsJson, ABadFileIsRefusedWithPlaceAndCure) {
  const std::string good = to_json(sample_run({.verdict = Verdict::invalid, .operations = 300}).results);
  const std::string cure = "; regenerate the file with `ordeal check store/x`, or restore the original";
  const std::pair<std::string, std::string> cases[] = {
      {"", ": unexpected end of JSON input"},
      {good.substr(0, good.size() / 2), ": unexpected end of JSON input"},
      {"{\n  \"a\": ?}", ":2:8: invalid JSON (syntax error)"},
      {"\177ELF\x02\x01", ":1:1: invalid JSON (syntax error)"},
      {good + "x", ":" + std::to_string(1 + std::count(good.begin(), good.end(), '\n')) +
                       ":1: invalid JSON (text after the end of the JSON)"},
      {"[]", ": top level: expected an object"},
      {"{}", ": top level: the field `verdict` is missing"},
      {replaced(good, "\"seed\": 7", "\"seed\": -7"), ": seed: expected a non-negative integer"},
      {replaced(good, "\"verdict\": \"invalid\"", "\"verdict\": \"green\""), ": verdict: unknown verdict `green`"},
      {replaced(good, "\"check\": \"linearizable\"", "\"check\": 3"), ": findings[0].check: expected a string"},
      {replaced(good, "\"type\":\"invoke\"", "\"type\":\"call\""),
       ": findings[0].witness.call.type: unknown event type `call`"},
      {replaced(good, "\"load_began_ns\": 14", "\"load_began_ns\": 0.14"),
       ": load_began_ns: expected a 64-bit integer"},
      {replaced(good, "\"expected\": true", "\"expected\": 1"), ": exits[0].expected: expected true or false"},
  };
  for (const auto& [json, said] : cases) EXPECT_EQ(complaint(json), "store/x/results.json" + said + cure);
}

TEST(ResultsJson, AFileOfAnotherVersionIsReadWithFewerFieldsAndWithMore) {
  const std::string good = to_json(sample_run({.verdict = Verdict::invalid, .operations = 300}).results);
  const std::string later = replaced(replaced(good, "\"seed\": 7", "\"seed\": 7, \"weather\": {\"rain\": [1, 2]}"),
                                     "\"check\": \"linearizable\"", "\"taste\": null, \"check\": \"linearizable\"");
  EXPECT_EQ(to_json(results_from_json(later, "results.json")), good);

  const Results earlier = results_from_json(R"({"verdict": "invalid", "plan": "old", "exits": [{"node": "n1"}]})", "x");
  EXPECT_EQ(earlier.verdict, Verdict::invalid);
  EXPECT_EQ(earlier.plan, "old");
  ASSERT_EQ(earlier.exits.size(), 1u);
  EXPECT_EQ(earlier.exits[0].node, "n1");
  EXPECT_TRUE(earlier.findings.empty());
}

TEST(ResultsJson, NoCutAndNoChangedByteOfAFileCrashesTheReader) {
  const std::string good = to_json(sample_run({.verdict = Verdict::invalid, .operations = 100}).results);
  for (std::size_t end = 0; end + 1 < good.size(); ++end) ASSERT_NE(complaint(good.substr(0, end)), "accepted");
  for (std::size_t at = 0; at < good.size(); at += 3) {
    std::string changed = good;
    for (const char byte : {'\0', '"', '9', '}', '\xff'}) {
      changed[at] = byte;
      complaint(changed);
    }
  }
}

}  // namespace
}  // namespace ordeal::harness
