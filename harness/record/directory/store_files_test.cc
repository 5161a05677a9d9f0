#include "harness/record/directory/store_files.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include "harness/record/testing/temporary_directory.h"
#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

class StoreFilesTest : public testing::Test {
 protected:
  StoreFilesTest() {
    folder_.write("secret", "not for anybody");
    folder_.write("store/plan/run/log", "0123456789");
    fs::create_symlink("../../../secret", store_ / "plan/run/link");
    fs::create_directory_symlink("../..", store_ / "plan/up");
    ::mkfifo((store_ / "plan/run/pipe").c_str(), 0600);
  }

  const TemporaryDirectory folder_;
  const fs::path store_ = folder_.path() / "store";
};

TEST_F(StoreFilesTest, AreReadFromTheirBeginAndFromTheirEnd) {
  const StoreFiles files(store_);
  EXPECT_EQ(files.read("plan/run/log", 4), "0123");
  EXPECT_EQ(files.read_end("plan/run/log", 4), "6789");
  EXPECT_EQ(files.read_end("plan/run/log", 400), "0123456789");
  EXPECT_EQ(files.open("plan/run/log")->size, 10U);
  EXPECT_TRUE(files.open("plan/run")->is_folder);
}

TEST_F(StoreFilesTest, LeadOverNoLinkAndOutOfNoStore) {
  const StoreFiles files(store_);
  for (const char* path : {"plan/run/link", "plan/up/secret", "plan/up", "../secret", "plan/../../secret",
                           "/etc/passwd", "plan/run/log/x", "plan/run/pipe", "missing", ".", ""}) {
    EXPECT_FALSE(files.open(path)) << path;
    EXPECT_EQ(files.read(path, 100), "") << path;
  }
  ASSERT_EQ(files.list("plan").size(), 1U);
  ASSERT_EQ(files.list("plan/run").size(), 1U);
  EXPECT_EQ(files.list("plan/run")[0].name, "log");
  EXPECT_TRUE(files.list("plan/up").empty());
}

TEST_F(StoreFilesTest, NeedAStore) {
  EXPECT_THROW(StoreFiles(store_ / "missing"), ConfigError);
  EXPECT_THROW(StoreFiles(store_ / "plan/run/log"), ConfigError);
}

}  // namespace
}  // namespace ordeal::harness
