#include "workloads/workload.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <functional>
#include <set>

#include "checker/pipeline/catalogue.h"

namespace ordeal::workloads {
namespace {

using testing::Contains;
using testing::ElementsAre;

// The defaults must be values that a plan may contain.
template <typename Spec>
struct Defaults {
  const Spec spec{};
  void number(const About& about, auto value) {
    EXPECT_GE(std::invoke(value, spec), about.least) << about.name;
    EXPECT_LE(std::invoke(value, spec), about.most) << about.name;
  }
  void read_mode(auto value) { EXPECT_THAT(read_modes(), Contains(std::invoke(value, spec))); }
  void mix(const Shares<Spec>& shares) {
    EXPECT_TRUE(std::ranges::any_of(shares, [&](const Share<Spec>& one) { return spec.*one.share > 0; }));
  }
};

TEST(Workloads, DescribeThemselvesInFull) {
  std::set<std::string_view> names;
  Workloads::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    SCOPED_TRACE(Spec::name);
    EXPECT_TRUE(names.insert(Spec::name).second);
    EXPECT_FALSE(Spec::description.empty());
    Defaults<Spec> defaults;
    Spec::describe(defaults);
    const checker::Judge* judge = checker::judge_of_check(Spec::check);
    ASSERT_NE(judge, nullptr);
    EXPECT_TRUE(judge->model || judge->check_of_run || judge->event_check);
    EXPECT_THAT(Spec().requests(), Contains(Spec::name == "log" ? "poll" : "read")) << "the final reads are the least";
    EXPECT_FALSE(Spec::examples().empty());
  });
}

TEST(Workloads, AreARegisterUnlessSaidOtherwise) {
  EXPECT_EQ(name_of(WorkloadSpec()), "register");
  EXPECT_THAT(checks_of(WorkloadSpec()),
              ElementsAre("linearizable", "liveness", "availability", "log-alarms", "status"));
  EXPECT_EQ(checks_of(CounterSpec()).front(), "counter");
  EXPECT_EQ(read_mode_of(SetSpec{.read = "local"}), "local");
}

TEST(Workloads, WriteUnlessTheirSharesLeaveOnlyReads) {
  EXPECT_TRUE(writes(RegisterSpec{}));
  EXPECT_TRUE(writes(RegisterSpec{.write_share = 0, .cas_share = 1}));
  EXPECT_FALSE(writes(RegisterSpec{.write_share = 0, .cas_share = 0}));
  EXPECT_TRUE(writes(CounterSpec{}));
}

}  // namespace
}  // namespace ordeal::workloads
