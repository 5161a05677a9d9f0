#include "workloads/long_fork.h"

#include <gmock/gmock.h>

#include <set>

#include "checker/pipeline/catalogue.h"
#include "workloads/testing/played_transactions.h"

namespace ordeal::workloads {
namespace {

using checker::List;
using checker::Value;

checker::Finding long_fork_finding(Mistake mistake) {
  const std::unique_ptr<checker::ObjectCheck> check = checker::judge_named("long-fork")->event_check();
  play_transactions(*LongForkSpec{}.generator(7), mistake, *check);
  return check->finding({});
}

TEST(LongForkWorkload, FindsTwoWritesThatWereSeenInDifferentOrders) {
  EXPECT_EQ(long_fork_finding(Mistake::none).verdict, checker::Verdict::valid);
  const checker::Finding forked = long_fork_finding(Mistake::misses_last_but_one);
  EXPECT_EQ(forked.verdict, checker::Verdict::invalid);
  EXPECT_THAT(forked.summary, testing::HasSubstr("long fork"));
}

TEST(LongForkWorkload, ReadsTheGroupOfEachKeyRightAfterWritingIt) {
  const auto generator = LongForkSpec{.group = 3}.generator(1);
  std::set<std::string> written;
  Operation write = generator->next(1);
  for (int i = 0; i < 300; ++i) {
    const List& access = *write.value.get_if<List>()->front().get_if<List>();
    ASSERT_EQ(access[0], Value("w"));
    const std::string key = *access[1].get_if<std::string>();
    EXPECT_TRUE(written.insert(key).second) << key << " is written twice";
    const Operation read = generator->next(1);
    std::set<std::string> group;
    for (const Value& item : *read.value.get_if<List>()) {
      EXPECT_EQ((*item.get_if<List>())[0], Value("r"));
      group.insert(*(*item.get_if<List>())[1].get_if<std::string>());
    }
    EXPECT_EQ(group.size(), 3U);
    EXPECT_TRUE(group.contains(key));
    write = generator->next(1);
  }
}

}  // namespace
}  // namespace ordeal::workloads
