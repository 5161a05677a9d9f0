// Campaigns on a real Slurm cluster, which is made for the test, as a user starts them. Skipped without Slurm.

#include <gtest/gtest.h>
#include <signal.h>

#include <optional>

#include "harness/cli/testing/ordeal_program.h"
#include "harness/cli/testing/slurm_cluster.h"

namespace ordeal::harness {
namespace {

// These runs use real time, so that they are still going when a test interrupts them.
class OnSlurm : public OrdealRunsOnClusters {
 protected:
  void SetUp() override {
    OrdealRunsOnClusters::SetUp();
    if (IsSkipped()) return;
    if (const auto missing = SlurmCluster::missing_program()) {
      GTEST_SKIP() << *missing << " is not installed: campaigns on Slurm were NOT tried";
    }
    cluster_.emplace(folder_ / "slurm");
    write_all(
        folder_ / "night.yaml",
        "name: night\nseeds: [1, 2, 3, 4]\njobs: 1\nplans: [{plan: ./short.yaml, set: [duration=4s, rate=200]}]\n");
  }
  void TearDown() override {
    cluster_.reset();
    OrdealRunsOnClusters::TearDown();
  }

  static Words on_two_nodes(const Words& more = {}) {
    return with({"campaign", "night.yaml", "--engine", "slurm", "--shards", "2"}, more);
  }
  static void await_a_run(Ordeal& campaign) {
    campaign.await_text("short on ");
    ASSERT_TRUE(campaign.running()) << campaign.wait().err;
  }

  std::optional<SlurmCluster> cluster_;
};

TEST_F(OnSlurm, ANightThatLosesItsNodesIsPlayedToItsEnd) {
  Ordeal campaign(folder_, on_two_nodes({"--notify", "cat > told", "--sbatch", "--comment='not $(now)'"}));
  await_a_run(campaign);
  cluster_->lose_all_nodes();
  const Finished night = campaign.wait();
  EXPECT_EQ(night.exit_code, 0) << night.out << night.err;
  EXPECT_TRUE(contains(night.out, "; 4 runs passed\n")) << night.out;
  EXPECT_EQ(read_all(folder_ / "told"), night.out);
  EXPECT_TRUE(contains(night.err, "ended early; resubmitting the shard")) << night.err;
  for (const char* file : {"campaign.html", "00001/report.html", "00004/report.html", "shards/2.log"}) {
    bool found = false;
    for (const auto& one : fs::directory_iterator(folder_ / "store/campaigns/night")) {
      found = found || fs::exists(one.path() / file);
    }
    EXPECT_TRUE(found) << file;
  }
}

// Defaults that users keep in their profile. With them, squeue and scancel would not see the jobs.
bool set_slurm_defaults() {
  return ::setenv("SQUEUE_PARTITION", "other", 1) == 0 && ::setenv("SQUEUE_NAMES", "other", 1) == 0 &&
         ::setenv("SCANCEL_PARTITION", "other", 1) == 0 && ::setenv("SBATCH_WAIT", "1", 1) == 0;
}

TEST_F(OnSlurm, ANightThatIsInterruptedLeavesNoJobAndGoesOnLater) {
  Ordeal campaign(folder_, on_two_nodes(), set_slurm_defaults);
  await_a_run(campaign);
  EXPECT_FALSE(contains(campaign.err(), "resubmitting")) << campaign.err();
  EXPECT_EQ(cluster_->ask({"squeue", "--noheader", "--states=all", "--format=%C"}).output, "2\n2\n") << "CPUs per job";
  ::kill(campaign.pid(), SIGINT);
  const Finished part = campaign.wait();
  EXPECT_EQ(part.exit_code, 2) << part.out << part.err;
  EXPECT_FALSE(contains(part.out, "; 0 runs passed\n")) << part.out;
  EXPECT_EQ(cluster_->ask({"squeue", "--noheader", "--states=running,pending"}).output, "");
  const Finished rest = ordeal(on_two_nodes({"--resume"}));
  EXPECT_EQ(rest.exit_code, 0) << rest.out << rest.err;
  EXPECT_TRUE(contains(rest.out, "; 4 runs passed\n")) << rest.out;
}

TEST_F(OnSlurm, WhatSlurmRefusesIsSaidInItsWords) {
  const Finished refused = ordeal(on_two_nodes({"--sbatch", "--partition=none"}));
  EXPECT_EQ(refused.exit_code, 255);
  EXPECT_TRUE(contains(refused.err, "invalid partition specified: none")) << refused.err;
  const Finished too_many =
      ordeal({"campaign", "night.yaml", "--engine", "slurm", "--shards", "10", "--notify", "cat > told"});
  EXPECT_EQ(too_many.exit_code, 255);
  EXPECT_TRUE(contains(read_all(folder_ / "told"), "less than the cluster's MaxArraySize")) << too_many.err;
}

TEST_F(OnSlurm, ACampaignThatIsKilledLeavesNoJob) {
  Ordeal campaign(folder_, on_two_nodes({"--sbatch", "--hold", "--notify", "touch told"}));
  campaign.await_text("2 pending");
  ASSERT_TRUE(campaign.running()) << campaign.wait().err;
  ::kill(campaign.pid(), SIGKILL);
  while (!fs::exists(folder_ / "told")) std::this_thread::sleep_for(std::chrono::milliseconds(20));
  EXPECT_EQ(cluster_->ask({"squeue", "--noheader"}).output, "");
}

}  // namespace
}  // namespace ordeal::harness
