#include "harness/record/directory/sparse_file.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <fstream>

#include "harness/record/testing/temporary_directory.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

std::uint64_t bytes_read_by_this_thread() {
  std::string label;
  std::uint64_t bytes = 0;
  std::ifstream("/proc/thread-self/io") >> label >> bytes;
  return bytes;
}

TEST(MakeSparse, FreesZerosAndPreallocatedSpaceWithoutReadingHoles) {
  constexpr std::uint64_t mib = 1 << 20, size = 1024 * mib, island = 500 * mib + 12'345;
  const TemporaryDirectory directory;
  const std::filesystem::path path = directory.path() / "log";
  const os::Descriptor file = os::open_file(path, O_RDWR | O_CREAT);
  if (fallocate(file.get(), 0, 0, 8 * mib) != 0) GTEST_SKIP() << "the file system cannot preallocate";
  ASSERT_TRUE(file.write_at(0, "first"));
  ASSERT_TRUE(file.write_at(16 * mib, std::string(2 * mib, '\0')));
  ASSERT_TRUE(file.write_at(island, "island"));
  resize_file(path, size);

  const std::uint64_t before = bytes_read_by_this_thread();
  make_sparse(path);
  EXPECT_LT(bytes_read_by_this_thread() - before, 16 * mib);

  struct stat status{};
  ASSERT_EQ(::fstat(file.get(), &status), 0);
  EXPECT_LT(static_cast<std::uint64_t>(status.st_blocks) * 512, mib);
  EXPECT_EQ(file.size(), size);
  EXPECT_EQ(file.read_at(0, 5), "first");
  EXPECT_EQ(file.read_at(island, 6), "island");
}

}  // namespace
}  // namespace ordeal::harness
