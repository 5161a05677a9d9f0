// The faults of names on the real network of a sandbox. Tested here, because nemesis must not depend on the harness.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <map>
#include <string>

#include "harness/cluster/sandbox/sandbox.h"
#include "harness/cluster/sandbox/testing/links.h"
#include "harness/cluster/sandbox/testing/world.h"
#include "nemesis/inject/injector.h"

namespace ordeal::harness {
namespace {

using nemesis::DnsFailure;
using nemesis::DnsFailureKind;
using ::testing::HasSubstr;

// A program in a node that looks up each name that the test sends to it. It ends with the sandbox.
class Resolver {
 public:
  explicit Resolver(const SandboxNode& node) {
    std::array<int, 2> ends{};
    if (socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends.data()) != 0) throw std::runtime_error("socketpair");
    pid = fork();
    if (pid == 0) answer(node, ends[1]);
    close(ends[1]);
    socket_ = ends[0];
  }
  std::string operator()(const std::string& name) const {
    std::array<char, 100> found{};
    if (send(socket_, name.data(), name.size(), 0) < 0 || recv(socket_, found.data(), found.size() - 1, 0) < 0)
      return "";
    return found.data();
  }
  pid_t pid = 0;

 private:
  [[noreturn]] static void answer(const SandboxNode& node, int socket) {
    if (enter_node(node) != 0) _exit(1);
    for (;;) {
      std::array<char, 100> name{}, found{"unknown"};
      if (recv(socket, name.data(), name.size() - 1, 0) <= 0) _exit(0);
      addrinfo hints{}, *info = nullptr;
      hints.ai_family = AF_INET;
      if (getaddrinfo(name.data(), nullptr, &hints, &info) == 0)
        getnameinfo(info->ai_addr, info->ai_addrlen, found.data(), found.size(), nullptr, 0, NI_NUMERICHOST);
      if (send(socket, found.data(), found.size(), 0) < 0) _exit(2);
    }
  }
  int socket_ = -1;
};

void strike_names() {
  const Network network(3);
  const Resolver n1(network.nodes()[0]), n2(network.nodes()[1]);
  testing::Links links(network);
  links.running = {{"n1", n1.pid}, {"n2", n2.pid}};
  const auto injector = nemesis::make_injector(links);
  EXPECT_EQ(n1("n2"), "10.77.0.2");

  const nemesis::Evidence injected = injector->inject(1, DnsFailure{}, {.nodes = {"n1"}});
  EXPECT_FALSE(injected.effect) << "nobody has looked a name up yet";
  EXPECT_EQ(injected.note, "n1 resolves n2 to no address");
  EXPECT_EQ(n1("n2"), "unknown");
  EXPECT_EQ(n1("n1"), "10.77.0.1") << "it knows itself";
  EXPECT_EQ(n2("n3"), "10.77.0.3") << "and is the only one that is struck";

  const DnsFailure wrong{.selector = {}, .kind = DnsFailureKind::wrong_node};
  EXPECT_THAT(injector->inject(2, wrong, {.nodes = {"n1", "n2"}}).note, HasSubstr("n1 resolves n2 to 10.77.0.3"));
  EXPECT_EQ(n1("n2"), "10.77.0.3");
  const nemesis::Evidence first = injector->heal(1);
  EXPECT_TRUE(first.effect);
  EXPECT_THAT(first.note, HasSubstr("n1 made 3 name lookups"));
  EXPECT_EQ(n1("n3"), "10.77.0.1") << "the other fault lasts";
  const nemesis::Evidence second = injector->heal(2);
  EXPECT_THAT(second.note, HasSubstr("n1 made 2 name lookups"));
  EXPECT_THAT(second.note, HasSubstr("n2 made 0 name lookups"));
  EXPECT_EQ(n1("n2"), "10.77.0.2");
}

TEST(DnsFailures, AStruckNodeDoesNotFindTheOthersOrFindsTheWrongOnesUntilItHeals) {
  ORDEAL_SKIP_UNLESS_POSSIBLE(testing::why_no_sandbox());
  EXPECT_EQ(testing::in_own_sandbox(strike_names), 0);
}

}  // namespace
}  // namespace ordeal::harness
