// Data folders that released versions wrote must open in this one. testdata/released/ has a folder for each version,
// named by its commit: a cluster of one server, with a snapshot and a log behind it.

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <string>

#include "target-raftd/daemon/testing/raftd_process.h"

namespace raftd::daemon {
namespace {

namespace fs = std::filesystem;

TEST(ReleasedData, OpensWithItsValuesAndSessions) {
  int opened = 0;
  for (const auto& packed : fs::directory_iterator(RELEASED_DATA)) {
    SCOPED_TRACE(packed.path());
    TestCluster cluster(1);
    fs::create_directories(cluster.data(1));
    const std::string unpack =
        "tar --strip-components=1 -C '" + cluster.data(1).string() + "' -xzf '" + packed.path().string() + "'";
    ASSERT_EQ(std::system(unpack.c_str()), 0);
    ASSERT_EQ(cluster.start_all(), 1);
    const int port = cluster.port(1);
    EXPECT_EQ(get(port, "k3")["value"], "v58");
    EXPECT_EQ(get(port, "k4").status, 404U) << "it was deleted";
    const Headers third{{"Session", "s1"}, {"Serial", "3"}};
    EXPECT_EQ(http(port, "POST", "/kv/counter/add", R"({"delta":2})", third)["value"], "6")
        << "a retry is applied once";
    EXPECT_EQ(get(port, "counter")["value"], "6");
    ++opened;
  }
  EXPECT_GT(opened, 0);
}

}  // namespace
}  // namespace raftd::daemon
