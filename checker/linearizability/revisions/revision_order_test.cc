// Sorting by revision against the brute force, and cases that can be followed by hand.

#include "checker/linearizability/revisions/revision_order.h"

#include <gtest/gtest.h>

#include "checker/linearizability/response_order.h"
#include "checker/linearizability/witness/brute_force.h"
#include "checker/testing/compact_histories.h"
#include "checker/testing/histories.h"
#include "checker/testing/model_histories.h"
#include "checker/testing/prepared_key.h"
#include "checker/testing/sample_size.h"

namespace ordeal::checker {
namespace {

using RevisionAnswer = OrderResult::Answer;

struct Drawn {
  std::uint64_t values, keys, info_percent;
  std::uint64_t histories;
  std::uint64_t decided_percent;  // at least so many per cent of the cases must be decided
};

class RevisionsAgainstBruteForce : public testing::TestWithParam<Drawn> {};

TEST_P(RevisionsAgainstBruteForce, TheOrderOfRevisionsIsNeverWrong) {
  const Drawn& param = GetParam();
  const std::uint64_t histories = sample_size(param.histories);
  std::mt19937_64 random(13);
  std::uint64_t decided = 0, linearizable = 0;
  const LinearizableOptions options{.model = ModelName::kv_revisions};
  for (std::uint64_t i = 0; i < histories; ++i) {
    SCOPED_TRACE(i);
    const History history = model_history(
        random,
        {.model = options.model, .values = param.values, .keys = param.keys, .info_percent = param.info_percent});
    const std::vector<Operation> operations = pair_operations(history);
    const bool twin = linearizable_by_brute_force(operations, options, Operation::never, twin_steps).value();
    linearizable += twin ? 1 : 0;
    const CollectedKey key(history, options);
    const OrderResult result = revision_order(key.question());
    if (result.answer == RevisionAnswer::not_applicable) continue;
    ++decided;
    ASSERT_EQ(result.answer == RevisionAnswer::linearizable, twin) << json_lines_of(history);
    if (twin) continue;
    const std::optional<std::uint32_t> failure = first_failure_by_order(key.question());
    if (!failure) continue;
    ASSERT_EQ(linearizable_by_brute_force(operations, options, *failure + 1, twin_steps), false)
        << json_lines_of(history);
    ASSERT_EQ(linearizable_by_brute_force(operations, options, *failure, twin_steps), true) << json_lines_of(history);
  }
  RecordProperty("decided", static_cast<int>(decided));
  EXPECT_GE(100 * decided, param.decided_percent * histories);
  EXPECT_GT(10 * linearizable, histories);
  EXPECT_LT(10 * linearizable, 9 * histories);
}

INSTANTIATE_TEST_SUITE_P(Histories, RevisionsAgainstBruteForce,
                         testing::Values(Drawn{3, 2, 0, 50'000, 100}, Drawn{3, 2, 30, 50'000, 100},
                                         Drawn{2, 1, 50, 50'000, 100}, Drawn{0, 3, 30, 50'000, 100}));

// Writes the history of a store: changes without an answer, some of which were read.
class Lost {
 public:
  void change(const std::string& f, const std::string& key, Value value) {
    for (const EventType type : {EventType::invoke, EventType::info}) add(process_, type, f, key, value);
    ++process_;
  }
  void put(const std::string& key, Value value, std::int64_t revision) {
    add(0, EventType::invoke, "put", key, std::move(value));
    add(0, EventType::ok, "put", key, Map{{"revision", revision}});
  }
  void get(const std::string& key, Value value, std::int64_t modified, std::int64_t revision) {
    add(0, EventType::invoke, "get", key, {});
    add(0, EventType::ok, "get", key,
        Map{{"value", std::move(value)}, {"mod_revision", modified}, {"revision", revision}});
  }
  RevisionAnswer judge() const {
    return revision_order(CollectedKey(history_, {.model = ModelName::kv_revisions}).question()).answer;
  }

 private:
  void add(Process process, EventType type, const std::string& f, const std::string& key, Value value) {
    history_.push_back(
        {.index = history_.size(), .process = process, .type = type, .f = f, .key = key, .value = std::move(value)});
  }

  History history_;
  Process process_ = 1;
};

TEST(RevisionOrder, FindsAPlaceForThousandsOfPutsWithoutAnAnswer) {
  for (const std::int64_t puts : {10, 1'000, 30'000}) {
    SCOPED_TRACE(puts);
    Lost valid;
    for (std::int64_t i = 0; i < puts; ++i) valid.change("put", "k" + std::to_string(i), i);
    Lost one_too_many = valid, made_later = valid;
    valid.get("k0", 0, puts - 2, puts - 2);
    valid.get("k1", 1, 2, puts - 2);
    EXPECT_EQ(valid.judge(), RevisionAnswer::linearizable);
    one_too_many.get("k0", 0, 2, puts + 2);
    EXPECT_EQ(one_too_many.judge(), RevisionAnswer::not_linearizable);
    made_later.get("k0", 0, puts - 2, puts - 2);
    made_later.get("k0", 0, 2, puts - 2);
    EXPECT_EQ(made_later.judge(), RevisionAnswer::not_linearizable);
  }
}

TEST(RevisionOrder, FindsWhoDeletedAndReplacedWhatReadsSaw) {
  for (const std::int64_t keys : {1, 2'000}) {
    SCOPED_TRACE(keys);
    Lost history;
    std::int64_t revision = 1;
    for (std::int64_t i = 0; i < keys; ++i) {
      const std::string key = "k" + std::to_string(i);
      history.put(key, 1, ++revision);
      history.change("cas", key, List{1, 2});
      history.change("delete", key, {});
      history.change("put", "unseen" + key, 7);
      history.get(key, 2, revision + 1, revision + 1);
      ++revision;
      if (i % 2 == 0) continue;
      history.get(key, {}, 0, revision + 2);
      revision += 2;
    }
    EXPECT_EQ(history.judge(), RevisionAnswer::linearizable);
    history.get("k0", 1, 2, revision);
    EXPECT_EQ(history.judge(), RevisionAnswer::not_linearizable);
  }
}

}  // namespace
}  // namespace ordeal::checker
