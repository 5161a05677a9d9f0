#include "checker/linearizability/zones/zones.h"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <string>

#include "checker/linearizability/search/search.h"
#include "checker/testing/histories.h"
#include "checker/testing/prepared_key.h"
#include "checker/testing/sample_size.h"

namespace ordeal::checker {
namespace {

using ZonesAnswer = ZonesResult::Answer;

Budget unlimited() {
  return {{}, std::chrono::hours(1), std::size_t{1} << 40};
}

constexpr std::uint64_t most_steps = 100'000'000;  // of the brute force

struct Counts {
  std::size_t valid = 0, invalid = 0;
  std::map<std::string_view, std::size_t> not_applicable;
};

// The core must be a contradiction on its own: with all others optional, and those that only observe left out.
void expect_contradiction(KeyHistory& key, const std::vector<std::uint32_t>& core, const std::string& words) {
  std::vector<PreparedOperation> relaxed;
  std::size_t at = 0;
  for (std::uint32_t i = 0; i < key.prepared.size(); ++i) {
    PreparedOperation operation = key.prepared[i];
    const bool in_core = at < core.size() && core[at] == i;
    at += in_core ? 1 : 0;
    if (!in_core) operation.returned = PreparedOperation::forever;
    if (in_core || !operation.observes()) relaxed.push_back(operation);
  }
  Budget budget = unlimited();
  EXPECT_EQ(search(key.problem(relaxed), budget).answer, SearchResult::Answer::not_linearizable) << words;
}

void compare(const History& history, const LinearizableOptions& options, bool unique, Counts& counts) {
  PreparedKey p(history, options);
  Budget budget = unlimited();
  const ZonesResult result = judge_by_zones(p.problem(), budget);
  if (result.answer == ZonesAnswer::not_applicable) {
    ++counts.not_applicable[result.reason];
    return;
  }
  ++(result.answer == ZonesAnswer::linearizable ? counts.valid : counts.invalid);
  ASSERT_EQ(result.answer == ZonesAnswer::linearizable, p.by_brute_force(history.size(), most_steps))
      << json_lines_of(history);
  if (result.answer == ZonesAnswer::linearizable) return;
  ASSERT_LE(result.contradiction.size(), 8U);
  if (unique) {
    expect_contradiction(p.key, result.contradiction, json_lines_of(history));
  }
  const FirstFailing first = first_failing_by_zones(p.problem(), budget);
  if (first.answer == ZonesAnswer::not_applicable) return;
  ASSERT_EQ(first.answer, ZonesAnswer::not_linearizable) << json_lines_of(history);
  std::size_t position = 0;  // position among the history's events
  while (history[position].index != p.key.event_indices[first.position]) ++position;
  ASSERT_FALSE(p.by_brute_force(position + 1, most_steps)) << position << "\n" << json_lines_of(history);
  ASSERT_TRUE(p.by_brute_force(position, most_steps)) << position << "\n" << json_lines_of(history);
}

void expect_share(const Counts& counts, std::size_t rounds, std::size_t decided_percent) {
  EXPECT_GT(100 * (counts.valid + counts.invalid), decided_percent * rounds);
  EXPECT_GT(20 * counts.valid, counts.valid + counts.invalid);
  EXPECT_GT(20 * counts.invalid, counts.valid + counts.invalid);
}

TEST(Zones, AgreesWithBruteForceAboutRandomHistoriesWithUniqueValues) {
  std::mt19937_64 random(13);
  const std::size_t rounds = sample_size(200000);
  Counts counts;
  for (std::size_t round = 0; round < rounds; ++round) {
    const History history = random_history(random, {.most_operations = 8, .unique_values = true});
    const LinearizableOptions options{.failed_cas = static_cast<FailedCas>(round % 3)};
    ASSERT_NO_FATAL_FAILURE(compare(history, options, true, counts)) << "round " << round;
  }
  expect_share(counts, rounds, 90);
}

TEST(Zones, AgreesWithBruteForceWhereValuesRepeat) {
  std::mt19937_64 random(14);
  const std::size_t rounds = sample_size(300000);
  Counts counts;
  for (std::size_t round = 0; round < rounds; ++round) {
    const History history = random_history(random, {.most_operations = 8});
    LinearizableOptions options;
    if (round % 2 == 0) options.initial = std::int64_t{0};
    ASSERT_NO_FATAL_FAILURE(compare(history, options, false, counts)) << "round " << round;
  }
  expect_share(counts, rounds, 30);
}

TEST(Zones, AgreesWithBruteForceAboutSimulatedHistoriesThatAreBrokenHereAndThere) {
  std::mt19937_64 random(15);
  const std::size_t rounds = sample_size(200000);
  Counts counts;
  for (std::size_t round = 0; round < rounds; ++round) {
    History history = simulated_history(random, {.operations = 4 + draw(random, 7),
                                                 .processes = 2 + draw(random, 4),
                                                 .info_percent = draw(random, 40),
                                                 .values = draw(random, 2) * (3 + draw(random, 5))});
    if (draw(random, 2) == 0) {
      Event& event = history[draw(random, history.size())];
      if (event.f == "read" && event.type == EventType::ok) event.value = static_cast<std::int64_t>(draw(random, 6));
      if (event.f == "write" && event.type == EventType::ok && draw(random, 3) == 0) event.type = EventType::fail;
    }
    ASSERT_NO_FATAL_FAILURE(compare(history, {}, false, counts)) << "round " << round;
  }
  expect_share(counts, rounds, 70);
}

// A write of the value that is there already may be needed, because it can overwrite another one that takes effect
// late. An engine that left it out as useless once called these histories invalid.
TEST(Zones, AreNotWrongAboutAnIndeterminateWriteThatHidesAnotherOne) {
  const History hides_4 = history_of(
      "0 invoke write 1; 0 ok write 1; 1 invoke write 1; 1 info write 1; 2 invoke write 4; 3 invoke cas [1 2];"
      "3 ok cas [1 2]; 2 ok write 4; 4 invoke write 3; 5 invoke read; 5 ok read 2");
  const History hides_1 = history_of(
      "0 invoke write 2; 0 info write 2; 1 invoke cas [2 3]; 2 invoke write 2; 2 ok write 2; 3 invoke write 1;"
      "1 ok cas [2 3]; 3 ok write 1; 4 invoke read; 4 ok read 3");
  for (const History& history : {hides_4, hides_1}) {
    PreparedKey p(history, {.initial = std::int64_t{0}});
    Budget budget = unlimited();
    EXPECT_NE(judge_by_zones(p.problem(), budget).answer, ZonesAnswer::not_linearizable);
    EXPECT_TRUE(p.by_brute_force(history.size(), most_steps));
  }
}

TEST(Zones, SayWhichOperationsContradictEachOther) {
  PreparedKey p(history_of(
      "0 invoke write 1; 0 ok write 1; 1 invoke read; 1 ok read 1; 0 invoke write 2; 2 invoke read; 2 ok read 2;"
      "0 ok write 2; 1 invoke read; 1 ok read 1; 1 invoke read; 1 ok read 2"));
  Budget budget = unlimited();
  const ZonesResult result = judge_by_zones(p.problem(), budget);
  ASSERT_EQ(result.answer, ZonesAnswer::not_linearizable);
  EXPECT_EQ(result.contradiction, (std::vector<std::uint32_t>{0, 2, 3, 4, 5}));
  EXPECT_EQ(first_failing_by_zones(p.problem(), budget).position, 9U);
  EXPECT_EQ(first_failing_by_zones(p.problem(), budget, 9).answer, ZonesAnswer::linearizable);
}

TEST(Zones, KeepTheMemoryLimitAndSayThatTheyMet) {
  std::mt19937_64 random(16);
  PreparedKey p(simulated_history(random, {.operations = 20000}));
  Budget large = unlimited();
  const ZonesResult judged = judge_by_zones(p.problem(), large);
  EXPECT_LE(judged.bytes, 24 * p.operations.size());
  Budget small({}, std::chrono::hours(1), judged.bytes / 4);
  const ZonesResult refused = judge_by_zones(p.problem(), small);
  EXPECT_EQ(refused.answer, ZonesAnswer::not_applicable);
  EXPECT_EQ(refused.exceeded, Budget::Exceeded::memory);
}

}  // namespace
}  // namespace ordeal::checker
