// A user who only types the command at the end of each result makes progress.

#include <gmock/gmock.h>

#include <iterator>
#include <sstream>

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

// The arguments of the suggested command, which must be on the last line.
Words suggested_in(std::string output) {
  std::erase(output, '`');
  std::istringstream line(output.substr(output.rfind('\n', output.size() - 2) + 1));
  std::string label, program;
  line >> label >> program;
  EXPECT_THAT(label, testing::AnyOf("next", "Next:")) << output;
  return {std::istream_iterator<std::string>(line), {}};
}

TEST_F(OrdealRunsSimulated, LeadFromAFirstRunToASearchOfTheUsersServer) {
  EXPECT_EQ(suggested_in(ordeal({"doctor"}).out), (Words{"run", "quickstart"}));
  const Words init = suggested_in(ordeal({"scenario", "split-brain"}).out);
  const Words check = suggested_in(ordeal(init).out);
  EXPECT_EQ(suggested_in(ordeal(with(check, {"--without-faults"})).out),
            (Words{"campaign", "general", "--target", "./my-server.yaml", "--stop-on-failure"}));
}

TEST_F(OrdealRunsSimulated, LeadFromAFailedCampaignToShrinkingAndThenToABundle) {
  write_all(folder_ / "stale.yaml",
            "{name: stale, seeds: [1], replays: 1, plans: [{plan: ./short.yaml, set: [workload.read=local]}]}");
  const Words shrink = suggested_in(ordeal({"campaign", "stale.yaml"}).out);
  ASSERT_THAT(shrink, testing::IsSupersetOf({"shrink", "--regression"}));
  const fs::path run = shrink.at(1);
  EXPECT_THAT(read_all(folder_ / run / "../campaign.html"), testing::HasSubstr(" shrink " + run.string()));
  EXPECT_EQ(suggested_in(ordeal({"report", run}).out), shrink);
  write_all(folder_ / run / "regression.yaml", "");
  EXPECT_EQ(suggested_in(ordeal({"report", run}).out), (Words{"report", run, "--bundle"}));
}

TEST_F(OrdealRuns, SuggestADiagramOfAViolationWithTheSameFlags) {
  write_all(folder_ / "h.edn", "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value 2}\n");
  EXPECT_EQ(ordeal(suggested_in(ordeal({"check", "h.edn", "--initial", "1", "--explain"}).out)).exit_code, 1);
  EXPECT_TRUE(fs::exists(folder_ / "violation.svg"));
}

TEST_F(OrdealRuns, SuggestRunningAPlanWithTheFlagsOfItsCheck) {
  EXPECT_THAT(ordeal({"plan", "check", "short.yaml", "--set", "nodes=5", "--seed", "3"}).err,
              testing::EndsWith(" run short.yaml --set=nodes=5 --seed=3\n"));
}

}  // namespace
}  // namespace ordeal::harness
