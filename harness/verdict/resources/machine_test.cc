#include "harness/verdict/resources/machine.h"

#include <gtest/gtest.h>

#include <limits>

#include "nemesis/inject/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

TEST(Machine, TheSmallestLimitOfTheGroupsAboveCounts) {
  const nemesis::TemporaryDirectory groups;
  const fs::path& mount = groups.path();
  fs::create_directories(mount / "a" / "b" / "c");
  EXPECT_EQ(memory_limit_of_group(mount, "/a/b"), std::numeric_limits<std::size_t>::max());
  groups.write("a/memory.max", "4096\n");
  groups.write("a/b/memory.max", "max\n");
  groups.write("a/b/c/memory.max", "8192\n");
  EXPECT_EQ(memory_limit_of_group(mount, "/a/b"), 4096U);
  EXPECT_EQ(memory_limit_of_group(mount, "/a/b/c"), 4096U);
  EXPECT_EQ(memory_limit_of_group(mount, "/"), std::numeric_limits<std::size_t>::max());
}

TEST(Machine, TheDefaultIsAQuarterOfSomething) {
  EXPECT_GT(default_memory_limit(), std::size_t{16} << 20);
  EXPECT_LT(default_memory_limit(), std::size_t{1} << 50);
}

}  // namespace
}  // namespace ordeal::harness
