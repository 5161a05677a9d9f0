#include "harness/campaign/shards/move_directory.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

TEST(AMovedFolder, HasItsFilesAndLinksAndNoPipesOrSockets) {
  const TemporaryDirectory folder;
  folder.write("from/nodes/n1/data", "x");
  fs::create_symlink("data", folder.path() / "from/nodes/n1/latest");
  ASSERT_EQ(::mkfifo((folder.path() / "from/pipe").c_str(), 0600), 0);
  copy_directory(folder.path() / "from", folder.path() / "copy");
  EXPECT_EQ(fs::read_symlink(folder.path() / "copy/nodes/n1/latest"), "data");
  EXPECT_EQ(fs::file_size(folder.path() / "copy/nodes/n1/data"), 1U);
  EXPECT_FALSE(fs::exists(folder.path() / "copy/pipe"));
  move_directory(folder.path() / "copy", folder.path() / "moved");
  EXPECT_TRUE(fs::exists(folder.path() / "moved/nodes/n1/data"));
  EXPECT_FALSE(fs::exists(folder.path() / "copy"));
}

}  // namespace
}  // namespace ordeal::harness
