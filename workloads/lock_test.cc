#include "workloads/lock.h"

#include <gmock/gmock.h>

#include <set>

#include "checker/lock/lock_check.h"
#include "checker/testing/judged.h"
#include "workloads/testing/played.h"

namespace ordeal::workloads {
namespace {

using checker::EventType;
using checker::Nil;
using checker::Value;
using testing::ElementsAre;
using testing::HasSubstr;

TEST(LockWorkload, IsMadeOfReadsAndCompareAndSet) {
  const auto saw = [](const Value& value) { return Outcome{EventType::ok, value, ""}; };
  const Outcome done = saw(Nil{}), unknown{EventType::info, Nil{}, "timeout"};
  const Outcome other{EventType::fail, Nil{}, "mismatch"}, refused{EventType::fail, Nil{}, "refused"};
  const Operation acquire = acquire_lock("7", 3), release = release_lock("7", 3, 18), read = read_of_lock("7");
  const Operation replace = acquire_lock("7", 3, Lease{.ms = 500, .instead_of = 17});
  struct Case {
    const Operation& operation;
    std::vector<Outcome> answers;
    std::string next;
  };
  const Case cases[] = {
      {acquire, {}, "read nil"},
      {acquire, {saw(Nil{})}, "cas [nil, 1000004]"},
      {acquire, {saw(17'000'000)}, "cas [17000000, 18000004]"},
      {acquire, {saw(17'000'005)}, "fail taken"},
      {acquire, {saw("text")}, "fail no-lock"},
      {acquire, {refused}, "fail refused"},
      {acquire, {saw(17'000'000), done}, "ok 18"},
      {acquire, {saw(17'000'000), other}, "fail taken"},
      {acquire, {saw(17'000'000), unknown}, "info timeout"},
      {replace, {saw(17'000'005)}, "cas [17000005, 18000004]"},
      {replace, {saw(18'000'005)}, "fail taken"},
      {release, {}, "cas [18000004, 18000000]"},
      {release, {done}, "ok {\"owner\": 3, \"token\": 18}"},
      {release, {other}, "fail mismatch"},
      {read, {}, "read nil"},
      {read, {saw(17'000'005)}, "ok 17"},
      {read, {saw(Nil{})}, "ok nil"},
      {read, {saw("text")}, "ok \"text\""},
  };
  for (const Case& c : cases) EXPECT_EQ(text(c.operation.steps(c.operation, c.answers)), c.next);
}

checker::Finding lock_finding(Fault fault, const LockSpec& spec, std::uint64_t seed) {
  return judged(checker::LockCheck(), played(*spec.generator(seed), fault, seed));
}

TEST(LockWorkload, IsValidOnACorrectTargetAndNotOnOneThatForgets) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const checker::Finding finding = lock_finding(Fault::none, LockSpec{.keys = 3}, seed);
    EXPECT_EQ(finding.verdict, checker::Verdict::valid) << finding.summary;
    EXPECT_THAT(finding.summary, HasSubstr("one holder at a time"));
    EXPECT_EQ(lock_finding(Fault::forgets, LockSpec{.keys = 3}, seed).verdict, checker::Verdict::invalid) << seed;
  }
}

TEST(LockWorkload, ReplacesSlowHoldersWhereThereAreLeases) {
  const LockSpec spec{.keys = 3, .lease = 20};
  const checker::Finding finding = lock_finding(Fault::none, spec, 1);
  EXPECT_EQ(finding.verdict, checker::Verdict::valid) << finding.summary;
  EXPECT_THAT(finding.summary, HasSubstr("took over an expired lease"));
  EXPECT_EQ(lock_finding(Fault::forgets, spec, 1).verdict, checker::Verdict::invalid);
}

TEST(LockWorkload, LeavesALockThatIsNeverReleased) {
  const auto generator = LockSpec{.keys = 1}.generator(1);
  std::set<std::string> tried;
  for (int i = 0; i < 60; ++i) {
    const Operation acquire = generator->next(0);
    tried.insert(acquire.key);
    generator->returned({.type = EventType::fail, .f = acquire.f, .key = acquire.key, .error = "taken"});
  }
  EXPECT_THAT(tried, ElementsAre("0", "1"));
  EXPECT_EQ(generator->final_reads().size(), 2U);
}

}  // namespace
}  // namespace ordeal::workloads
