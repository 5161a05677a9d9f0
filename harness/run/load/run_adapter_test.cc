#include "harness/run/load/run_adapter.h"

#include <gtest/gtest.h>
#include <signal.h>

#include "harness/cluster/sandbox/testing/world.h"

namespace ordeal::harness {
namespace {

TEST(AskingAnAdapterDeathTest, LosesNoSignalThatEndsTheQuestion) {
  ORDEAL_SKIP_UNLESS_POSSIBLE(testing::why_no_sandbox());
  Target target;
  target.client.kind = ClientKind::adapter;
  target.client.adapter = {"sh", "-c", "kill -TERM $PPID; cat"};
  EXPECT_EXIT(ask_adapter(target), ::testing::KilledBySignal(SIGTERM), "");
}

}  // namespace
}  // namespace ordeal::harness
