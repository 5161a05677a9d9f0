#include "harness/verdict/register_anomalies.h"

#include <gtest/gtest.h>

#include <sstream>

#include "checker/formats/history_stream.h"

namespace ordeal::harness {
namespace {

// Each word takes 10 ms. "xw1@2" writes 1 to the key x at n2, "xr1@2" reads it there, "wait" waits for two seconds, and
// "kill@2" kills n2.
// Returns the anomalies besides that of the first violation, which is about another key.
std::string further_anomalies(const std::string& script, bool stays_lost = false) {
  using namespace std::chrono_literals;
  checker::HistoryFile file;
  std::vector<FaultSpan> faults;
  std::chrono::nanoseconds now{0};
  std::istringstream words(script);
  for (std::string word; words >> word;) {
    const std::string node{'n', word.back()};
    if (word == "wait") {
      now += 2s;
    } else if (word.starts_with("kill")) {
      FaultSpan& kill = faults.emplace_back();
      kill.kind = "kill";
      kill.nodes = {node};
      kill.injected = now += 10ms;
    } else {
      for (const auto type : {checker::EventType::invoke, checker::EventType::ok}) {
        file.events.push_back({.index = file.events.size(),
                               .time = now += 5ms,
                               .type = type,
                               .f = word[1] == 'w' ? "write" : "read",
                               .key = word.substr(0, 1),
                               .value = word[2] - '0',
                               .node = node});
      }
    }
  }
  checker::Finding first{"linearizable", checker::Verdict::invalid};
  first.witness = {.key = "z", .call = {.f = "delete"}};
  std::vector<checker::Finding> others;
  std::string names;
  for (const Violation& one :
       register_violations(first, others, *checker::held(std::move(file)), {"x", "y"}, faults, stays_lost))
    names += one.anomaly == "delete" ? "" : names.empty() ? one.anomaly : " " + one.anomaly;
  return names;
}

TEST(LostWrites, AreNeverSeenAfterTheNodeThatAcknowledgedThemHasDroppedThem) {
  const std::pair<const char*, bool> table[] = {
      {"xw1@1 xw2@1 kill@1 xr2@1", false},
      {"xw1@1 xw2@1 xr2@1 kill@1 xr1@1 xw3@1", true},
      {"xw1@1 xw2@1 kill@1 xr1@2 xw3@1", true},
      {"xw1@1 xw2@2 xr2@1 xw3@1 kill@1 xr1@1", true},  // n2 only forwards requests
      {"xw1@1 xw2@1 kill@1 xr1@1 xr2@1", false},
      {"xw1@1 xw2@1 kill@2 xr1@2 xw3@1", false},  // a restarted follower
      {"xw1@1 xw2@1 xr1@1 xw3@1", false},
      {"xw1@1 xw2@1 wait xr1@1 xw3@1", true},
      {"xw1@1 xw2@2 wait xr1@1 xw3@2", false},  // a deposed leader
      {"xw1@1 xw2@1 xr2@2 wait xr1@1 xw3@1", false},
      {"xw1@1 xw2@1 yw1@1 yw2@1 wait xr1@1 xw3@1 yr1@1 yr2@1", false},
      {"yw1@1 yw2@1 yr1@1 yr2@1 xw1@1 xw2@1 wait xr1@1 xw3@1", true},
      {"xw1@1 xw2@1 xw1@1 wait xr1@1", false},
      {"yw1@1 yw2@1 yr1@1 yr2@1 xw1@1 xw2@1 kill@1 xr1@1 xw3@1", true},  // stale reads of another kind
      {"yw1@1 yw2@1 xw1@1 xw2@1 kill@1 xr1@1 xw3@1 yr1@1 yr2@1", false}};
  for (const auto& [script, is_lost] : table)
    EXPECT_EQ(further_anomalies(script).find("lost-write") != std::string::npos, is_lost) << script;
}

TEST(RegisterAnomalies, AreFoundBehindTheFirstViolationOfAKey) {
  const std::pair<const char*, const char*> table[] = {
      {"xw1@1 xr1@1", ""},
      {"xw1@1 xw2@1 xr1@1 xr2@1 xr9@1", "stale-read unknown-value"},
      {"xr9@1 xw1@1 xw2@1 kill@1 xr1@1 xw3@1 wait xw4@1 xr3@1 xr4@1", "lost-write stale-read unknown-value"}};
  for (const auto& [script, anomalies] : table) EXPECT_EQ(further_anomalies(script), anomalies) << script;
  EXPECT_EQ(further_anomalies("yw1@1 yw2@1 yr1@1 yr2@1 xw1@1 xw2@2 xr1@1", /*stays_lost=*/true),
            "stale-read lost-write");
}

}  // namespace
}  // namespace ordeal::harness
