#include "harness/cluster/probes/run_sampler.h"

#include <gtest/gtest.h>

#include "harness/cluster/sandbox/testing/world.h"
#include "harness/record/testing/temporary_directory.h"
#include "nemesis/inject/network/firewall.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using RunSamplerTest = testing::SkippedFor<testing::why_no_partition>;

TEST_F(RunSamplerTest, CountsSentAndDeliveredPacketsAndTheBytesOfLogs) {
  const TemporaryDirectory run;
  testing::in_network(2, [&](const Network& network) {
    const SandboxNode &n1 = network.nodes()[0], &n2 = network.nodes()[1];
    const auto firewall = nemesis::sandbox_firewall(n2.network_namespace);
    RunSampler sampler(network.nodes(), run.path(), [time = 0ns]() mutable { return ++time; });
    run.write("nodes/n2/stderr.log", "hello\n");
    testing::listener_in(n2);
    ASSERT_TRUE(testing::connects(n1, n2.address, 20s));  // only SYN counts, not ACK or FIN
    const nemesis::RuleSet cut{.matches = {{.source = n1.address}}};
    firewall->add(cut);
    const int sender = testing::udp_in(n1);
    for (int packet = 0; packet < 3; ++packet) testing::send_udp(sender, n2);
    ASSERT_TRUE(testing::eventually([&] { return firewall->dropped(cut)[n1.address] >= 3; }));
    const RunSamples& samples = sampler.finish();
    EXPECT_EQ(samples.increase(log_column("n2", "stderr.log"), 0s, 1s), 6U);
    if (firewall->name() != "nftables") return;
    EXPECT_EQ(samples.increase(sent_column("n1", "n2"), 0s, 1s), 4U);
    EXPECT_EQ(samples.increase(delivered_column("n1", "n2"), 0s, 1s), 1U);
    EXPECT_EQ(samples.increase(delivered_column("n2", "n1"), 0s, 1s), 1U);
  });
}

}  // namespace
}  // namespace ordeal::harness
