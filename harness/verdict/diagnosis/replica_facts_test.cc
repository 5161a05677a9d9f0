#include "harness/verdict/diagnosis/replica_facts.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::EventType;
using checker::List;
using checker::Map;

Event noted_at(int second, const char* f, const Map& value) {
  return {.time = std::chrono::seconds(second),
          .process = checker::nemesis_process,
          .type = EventType::info,
          .f = f,
          .value = value};
}

Event status_at(int second, const char* node, const char* role, int term, int commit) {
  return noted_at(second, "status",
                  {{"node", node}, {"role", role}, {"term", term}, {"commit", commit}, {"log_end", commit}});
}

// n1 receives nothing from these nodes.
Event cut_at(int second, const char* phase, const List& senders = {"n2", "n3"}) {
  return noted_at(second, "partition", {{"id", 1}, {"phase", phase}, {"grudge", Map{{"n1", senders}}}});
}

std::optional<Circumstance> first_cause(std::vector<Event> events, bool is_outage = false) {
  std::ranges::stable_sort(events, {}, &Event::time);
  Isolations isolations({"n1", "n2", "n3"});
  for (const Event& event : events) isolations.observe(event);
  ReplicaFacts facts(isolations);
  for (const Event& event : events) facts.observe(event);
  if (const auto seen = facts.outage(); seen && is_outage) return seen->circumstance;
  return facts.isolated_write() ? std::optional(facts.isolated_write()->circumstance) : std::nullopt;
}

TEST(ReplicaFacts, IncludeAWriteOnlyIfNoMajorityCanHaveAcknowledgedIt) {
  const auto with_write = [](std::vector<Event> events) {
    events.push_back(status_at(1, "n1", "leader", 1, 5));
    for (const auto& [second, type] : {std::pair(10, EventType::invoke), std::pair(12, EventType::ok)})
      events.push_back({.time = std::chrono::seconds(second), .process = 1, .type = type, .f = "write", .node = "n1"});
    return first_cause(events);
  };
  EXPECT_EQ(with_write({cut_at(9, "injected"), cut_at(13, "healed")}), Circumstance::isolated_write);
  EXPECT_FALSE(with_write({cut_at(9, "injected", List{"n3"})}));
  EXPECT_FALSE(with_write({cut_at(11, "injected")})) << "the others may have had it by then";
  EXPECT_FALSE(with_write({cut_at(9, "injected"), cut_at(11, "healed")}));
  EXPECT_FALSE(with_write(
      {cut_at(9, "injected"),
       noted_at(13, "partition", {{"id", 1}, {"grudge", Map()}, {"began_ns", std::int64_t{11'000'000'000}}})}));
  EXPECT_FALSE(with_write({noted_at(2, "voters", {{"voters", List{"n1"}}}), cut_at(9, "injected")}));
  EXPECT_FALSE(with_write({noted_at(2, "voters", {{"voters", checker::Value()}}), cut_at(9, "injected")}));
}

TEST(ReplicaFacts, NameWhatIsStuckInAnOutage) {
  const auto outage = [](const char* role, int commit, int follower_commit) {
    return first_cause({status_at(1, "n1", role, 1, 5), status_at(1, "n2", "follower", 1, 5),
                        status_at(9, "n1", role, 1, commit), status_at(9, "n2", "follower", 1, follower_commit)},
                       true);
  };
  EXPECT_EQ(outage("candidate", 5, 5), Circumstance::no_leader);
  EXPECT_FALSE(outage("leader", 9, 5));
  EXPECT_EQ(outage("leader", 5, 5), Circumstance::stuck_leader);
  EXPECT_FALSE(outage("leader", 9, 8));
}

}  // namespace
}  // namespace ordeal::harness
