// Faults that strike a node while one of its syncs waits for them. The node is a real process.

#include <gmock/gmock.h>

#include <chrono>
#include <memory>
#include <thread>

#include "nemesis/inject/injector.h"
#include "nemesis/inject/process/process_state.h"
#include "nemesis/inject/testing/inert_cluster.h"
#include "nemesis/inject/testing/watched_node.h"

namespace ordeal::nemesis {
namespace {

using ::testing::HasSubstr;

class OneNode : public InertCluster {
 public:
  OneNode(pid_t process, NodeDisk& disk) : process_(process), disk_(disk) {}
  std::vector<Node> nodes() const override { return {"n1"}; }
  NodeDisk* disk(const Node&) const override { return &disk_; }
  std::vector<pid_t> processes(const Node&) const override {
    return state_of(process_) == ProcessState::gone ? std::vector<pid_t>() : std::vector{process_};
  }
  std::optional<os::ExitStatus> await_exit(const Node& node, std::chrono::milliseconds within) override {
    for (const auto end = std::chrono::steady_clock::now() + within; !processes(node).empty();) {
      if (std::chrono::steady_clock::now() > end) return std::nullopt;
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    return "ended";
  }

 private:
  const pid_t process_;
  NodeDisk& disk_;
};

class HeldSyncs : public WatchedNodeTest {
 protected:
  // Returns while the node's sync waits for the fault 1, for longer than any test may take.
  void SetUp() override {
    WatchedNodeTest::SetUp();
    if (IsSkipped()) return;
    disk_->watch_syncs(1, {.count = 1, .longest = std::chrono::hours(1)}, [this] { seen_ = true; });
    spawn([] {
      sysv_signal(SIGTERM, [](int) { _exit(0); });  // ThreadSanitizer would put off a handler of signal()
      const int file = make("a");
      fsync(file);
      put(file, "it went on");
    });
    while (!seen_) std::this_thread::yield();
    cluster_ = std::make_unique<OneNode>(child_, *disk_);
    injector_ = make_injector(*cluster_);
  }

  std::atomic<bool> seen_ = false;
  std::unique_ptr<OneNode> cluster_;
  std::unique_ptr<Injector> injector_;
  const Aim n1_{.nodes = {"n1"}};
};

TEST_F(HeldSyncs, EndWhenTheirNodeIsPausedSinceAProcessStandsStillOnlyBetweenItsCalls) {
  const Evidence paused = injector_->inject(1, Pause{}, n1_);
  EXPECT_TRUE(paused.effect) << paused.note;
  EXPECT_EQ(text("a"), "");
  disk_->unwatch(1);
  injector_->heal(1);
}

TEST_F(HeldSyncs, EndWhenTheirNodeIsStoppedSinceItShutsDownOnlyThen) {
  const Evidence stopped = injector_->inject(1, Stop{}, n1_);
  EXPECT_TRUE(stopped.effect);
  EXPECT_THAT(stopped.note, Not(HasSubstr("was killed")));
  EXPECT_EQ(text("a"), "");
}

}  // namespace
}  // namespace ordeal::nemesis
