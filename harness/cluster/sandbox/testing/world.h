// What the sandbox's tests share: new processes, and a look at the machine from outside.

#pragma once

#include <gtest/gtest.h>
#include <sys/types.h>

#include <chrono>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "harness/cluster/sandbox/sandbox.h"
#include "nemesis/inject/testing/machine_needs.h"

namespace ordeal::harness::testing {

// Runs `body` in a new process and returns its exit code (255 and a printed message when `body` throws). The test
// program itself cannot do that: it may have threads, keeps its namespaces, and outlives what it tests.
int in_fresh_process(const std::function<int()>& body);
pid_t start_fresh_process(const std::function<int()>& body);
int await_exit_code(pid_t child);  // 128 + n for signal n

// Runs `body` in a sandbox of a new process. 0: no expectation failed there; the output says which ones did.
int in_own_sandbox(const std::function<void()>& body);

// Runs `body` in a sandbox, and if the user is root, once more as an unprivileged user.
void for_every_user(const std::function<void()>& body);

// Runs `body` with a network of so many nodes in a sandbox of its own; a failed expectation there fails the test here.
template <typename OneNetwork = Network, typename Body>
void in_network(int nodes, const Body& body) {
  EXPECT_EQ(in_own_sandbox([&] {
              OneNetwork network(nodes);
              body(network);
            }),
            0);
}

// The same as in_fresh_process() in a new user namespace, where `body` runs as `uid`, has every capability, and may set
// limits.
int in_user_namespace(unsigned uid, const std::function<int()>& body);
void drop_capabilities();

// Why this machine or user cannot have a sandbox; empty: it can. Tests that need one skip with it. If a
// probe of the machine crashed, these three also fail the test.
std::string why_no_sandbox();
// Why a node cannot have iptables rules here; empty: it can.
std::string why_no_partition();
// Why a node cannot have a queue of packets here; empty: it can.
std::string why_no_queue();

// The fixture of tests that are all skipped where one of these functions gives a reason.
template <std::string (*WhyNot)()>
class SkippedFor : public ::testing::Test {
 protected:
  void SetUp() override { ORDEAL_SKIP_UNLESS_POSSIBLE(WhyNot()); }
};

int open_own_network();  // a file descriptor of the network namespace that the thread is in

// Polls until `holds` returns true; false: it did not within `longest`, the longest time that a loaded machine may
// need.
bool eventually(const std::function<bool()>& holds, std::chrono::seconds longest = std::chrono::seconds(20));

std::vector<pid_t> all_processes();
std::set<std::string> namespaces_of(
    const std::vector<pid_t>& processes);  // "net:[4026531840]"; of those it may look at

// Puts the thread into a node's network namespace; sockets that are made meanwhile stay there. The destructor puts it
// back.
class InNode {
 public:
  explicit InNode(const SandboxNode& node);
  ~InNode();
  InNode(const InNode&) = delete;
  InNode& operator=(const InNode&) = delete;

 private:
  int home_;
};

int listener_in(const SandboxNode& node);  // TCP, port 7000
// Whether a connection can be made within the time. The listener need not accept it.
bool connects(const SandboxNode& from, const std::string& address, std::chrono::milliseconds within);
// Connects to the listener_in() at that address.
int dial(const SandboxNode& from, const std::string& address);
int udp_in(const SandboxNode& node);  // port 7777
void send_udp(int from, const SandboxNode& to, int content = 0);
// Whether a datagram with this content arrives within the time; others are dropped.
bool receives(int udp_socket, int content, std::chrono::milliseconds within);
// The next content that arrives within the time.
bool receive_udp(int udp_socket, int& content, std::chrono::milliseconds within);

}  // namespace ordeal::harness::testing
