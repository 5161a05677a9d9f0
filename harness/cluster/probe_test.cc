#include "harness/cluster/probe.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/cluster/cluster_error.h"

namespace ordeal::harness {
namespace {

TEST(ProbeUrl, SaysAddressPortAndTarget) {
  struct Case {
    const char* url;
    const char* address;
    int port;
    const char* target;
  };
  for (const Case& c : {Case{"http://10.77.0.1:8100/status", "10.77.0.1", 8100, "/status"},
                        {"http://10.77.0.1/v1/health?full=1", "10.77.0.1", 80, "/v1/health?full=1"},
                        {"http://10.77.0.1:65535", "10.77.0.1", 65535, "/"}}) {
    SCOPED_TRACE(c.url);
    const ProbeUrl url = parse_probe_url(c.url);
    EXPECT_EQ(url.address, c.address);
    EXPECT_EQ(url.port, c.port);
    EXPECT_EQ(url.target, c.target);
  }
}

TEST(ProbeUrl, AnythingElseIsRefusedWithWhatWouldBeRight) {
  const std::string right = "; expected http://ADDRESS:PORT/PATH with a numeric address";
  const struct Case {
    const char *url, *message;
  } cases[] = {
      {"", ": unsupported URL scheme"},
      {"https://10.77.0.1/", "https://10.77.0.1/: unsupported URL scheme"},
      {"http://n1:80/", "http://n1:80/: invalid IPv4 address"},
      {"http://", "http://: invalid IPv4 address"},
      {"http://10.77.0.1:/", "http://10.77.0.1:/: invalid port"},
      {"http://10.77.0.1:0/", "http://10.77.0.1:0/: invalid port"},
      {"http://10.77.0.1:65536/", "http://10.77.0.1:65536/: invalid port"},
      {"http://10.77.0.1:80x/", "http://10.77.0.1:80x/: invalid port"},
  };
  for (const Case& c : cases) {
    EXPECT_THAT([&] { parse_probe_url(c.url); }, ::testing::ThrowsMessage<ClusterError>(c.message + right)) << c.url;
  }
}

}  // namespace
}  // namespace ordeal::harness
