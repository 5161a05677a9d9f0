#include "harness/cluster/probes/packet_recorder.h"

#include <gtest/gtest.h>

#include "harness/cluster/sandbox/testing/world.h"
#include "harness/record/redaction/secrets.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using PacketRecorderTest = testing::SkippedFor<testing::why_no_sandbox>;

TEST_F(PacketRecorderTest, KeepsEachPacketOfTheIntervalOnceUpToItsLimit) {
  testing::in_network(2, [](const Network& network) {
    constexpr std::size_t file_header = 24, record = 16 + 20 + 8 + sizeof(int);
    constexpr auto forever = std::chrono::nanoseconds::max();
    PacketRecorder all(network.nodes()), small(network.nodes(), 300), early(network.nodes());
    const int from = testing::udp_in(network.nodes()[0]), to = testing::udp_in(network.nodes()[1]);
    for (int packet = 0; packet < 10; ++packet) {
      testing::send_udp(from, network.nodes()[1], packet);
      ASSERT_TRUE(testing::receives(to, packet, 20s));
    }
    const PacketRecorder::Capture whole = all.finish(0s, forever), last = small.finish(0s, forever);
    EXPECT_TRUE(whole.complete);
    EXPECT_EQ(whole.pcap.size(), file_header + 10 * record);
    EXPECT_FALSE(last.complete);
    EXPECT_LT(last.pcap.size(), 300U);
    EXPECT_EQ(early.finish(0s, 1s).pcap.size(), file_header);
  });
}

TEST_F(PacketRecorderTest, RedactsSecrets) {
  testing::in_network(2, [](const Network& network) {
    PacketRecorder recorder(network.nodes());
    add_secret("hunter2");
    testing::listener_in(network.nodes()[1]);
    os::Descriptor(testing::dial(network.nodes()[0], network.nodes()[1].address))
        .write_all("hunter2\nX-Api-Key: abc\n");
    EXPECT_NE(recorder.finish(0s, std::chrono::nanoseconds::max()).pcap.find("*******\nX-Api-Key: ***\n"),
              std::string::npos);
  });
}

}  // namespace
}  // namespace ordeal::harness
