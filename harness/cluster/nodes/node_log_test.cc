#include "harness/cluster/nodes/node_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

#include "harness/cluster/nodes/cluster_error.h"
#include "harness/record/testing/temporary_directory.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class NodeLogTest : public ::testing::Test {
 protected:
  void start() { log.open_for_start("starting n1"); }
  void append(const std::string& file, const std::string& text) const {
    std::ofstream(folder.path() / file, std::ios::app | std::ios::binary) << text;
  }

  const TemporaryDirectory folder;
  NodeLog log{folder.path()};
};

TEST_F(NodeLogTest, AMarkIsALineOfItsOwnEvenBehindAnUnfinishedOne) {
  start();
  append("stderr.log", "unfinis");
  log.mark("n1 ended");
  EXPECT_EQ(content_of(folder.path() / "stdout.log"), "--- ordeal: starting n1\n--- ordeal: n1 ended\n");
  EXPECT_EQ(content_of(folder.path() / "stderr.log"), "--- ordeal: starting n1\nunfinis\n--- ordeal: n1 ended\n");
}

TEST_F(NodeLogTest, TheLastLinesAreThoseOfTheNodeSinceItsLastStart) {
  EXPECT_THAT(log.last_lines(), IsEmpty());
  start();
  append("stderr.log", "of the first life\n");
  start();
  EXPECT_THAT(log.last_lines(), IsEmpty());
  append("stdout.log", "o1\no2\no3\n");
  append("stderr.log", "e1\n\x1b[1me2");
  log.mark("n1 ended");
  EXPECT_THAT(log.last_lines(), ElementsAre("o1", "o2", "o3", "e1", "\\x1b[1me2"));
  EXPECT_THAT(log.last_lines(3), ElementsAre("o3", "e1", "\\x1b[1me2"));
  EXPECT_THAT(log.last_lines(1), ElementsAre("\\x1b[1me2"));
}

TEST_F(NodeLogTest, OfALargeLogOnlyWholeLinesOfItsEndAreShown) {
  start();
  std::string many;
  for (int i = 0; i < 5000; ++i) many += "abcdefghij\n";
  append("stderr.log", many);
  EXPECT_THAT(log.last_lines(100000), Each("abcdefghij"));
  EXPECT_THAT(log.last_lines(20), SizeIs(20));
  append("stderr.log", std::string(1000000, 'x'));
  EXPECT_THAT(log.last_lines(20), ElementsAre(std::string(400, 'x') + "..."));
}

TEST_F(NodeLogTest, LongStacksDoNotHideThePanicAboveThem) {
  start();
  std::string text = "term 5\npanic: term went back\n\ngoroutine 1 [running]:\n";
  for (int i = 0; i < 500; ++i) text += "main.vote()\n";
  append("stderr.log", text);
  EXPECT_THAT(log.last_lines(3), ElementsAre("panic: term went back", "", "goroutine 1 [running]:"));
}

TEST(NodeLog, AFileThatCannotBeOpenedIsAnErrorAtTheStartAndNoneAtAMark) {
  TemporaryDirectory folder;
  std::filesystem::create_directories(folder.path() / "stderr.log");
  NodeLog log(folder.path());
  EXPECT_THROW(log.open_for_start("starting n1"), ClusterError);
  log.mark("n1 ended");
  EXPECT_EQ(content_of(folder.path() / "stdout.log"), "--- ordeal: starting n1\n--- ordeal: n1 ended\n");
}

TEST_F(NodeLogTest, ANodeThatReopensItsOutputErasesNothing) {
  const auto outputs = log.open_for_start("starting n1");
  os::Process(
      {.arguments = {"sh", "-c", "echo a >&2; echo b >/dev/stderr; echo c 1<>/dev/stderr"}, .errors = outputs[1].get()})
      .wait();
  log.mark("n1 ended");
  EXPECT_EQ(content_of(folder.path() / "stderr.log"), "--- ordeal: starting n1\na\nb\nc\n--- ordeal: n1 ended\n");
}

}  // namespace
}  // namespace ordeal::harness
