#include "harness/batch/make_build.h"

#include <gtest/gtest.h>

#include "harness/record/testing/temporary_directory.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

class BuildFromGit : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!shell("command -v git")) GTEST_SKIP() << "git is not installed";
    ASSERT_TRUE(shell("for r in repo lib; do git init -q $r && echo $r > $r/server && commit $r; done"));
  }

  bool shell(const std::string& command) const {
    const std::string commit =
        "commit() { git -C $1 add . && git -C $1 -c user.name=t -c user.email=t@t commit -qm m; }; ";
    return os::run({.arguments = {"sh", "-c", commit + command}, .directory = folder_.path()}, std::chrono::minutes(1))
               .wait_status == 0;
  }

  // The command finds the test's directory at ../.., and the binary exists before the command runs.
  std::filesystem::path build(const std::string& command, const std::string& repository = "repo") const {
    return make_build({.name = "b",
                       .binary = "server",
                       .command = command,
                       .repository = folder_.path() / repository,
                       .revision = "HEAD"},
                      folder_.path())
        .binary;
  }

  const TemporaryDirectory folder_;
};

TEST_F(BuildFromGit, IsRepeatedInACleanCheckoutUntilItSucceeds) {
  for (const std::string failure : {"false", "kill -9 $$"}) {
    const std::string command = "echo built >> server; rm ../../fixed || " + failure;
    EXPECT_THROW(build(command), std::runtime_error);
    EXPECT_THROW(build(command), std::runtime_error);
    folder_.write("fixed", "");
    EXPECT_EQ(content_of(build(command)), "repo\nbuilt\n");
    EXPECT_EQ(content_of(build(command)), "repo\nbuilt\n") << "another execution would fail";
  }
}

TEST_F(BuildFromGit, HasItsOwnBinaryForEachCommandAndRestoresADeletedBinary) {
  const std::filesystem::path first = build("echo 1 > server");
  EXPECT_EQ(content_of(build("echo 2 > server")), "2\n");
  EXPECT_EQ(content_of(first), "1\n");
  std::filesystem::remove(first);
  EXPECT_EQ(content_of(build("echo 1 > server")), "1\n");
}

TEST_F(BuildFromGit, FindsSubmodulesWhereTheRepositoryFindsThem) {
  const std::string git = "git -c protocol.file.allow=always ";
  ASSERT_TRUE(shell(git + "-C repo submodule add ../lib lib && commit repo && git clone repo other/clone && "
                          "cp -r repo other/moved"));
  const std::string command = git + "submodule update --init && cp lib/server . # ";
  for (const char* repository : {"repo", "repo/.git", "other/clone", "other/moved"})
    EXPECT_EQ(content_of(build(command + repository, repository)), "lib\n") << repository;
}

}  // namespace
}  // namespace ordeal::harness
