#include "harness/cluster/probes/resource_usage.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

TEST(ResourceUsage, GroupsFilesAndCountsTheirBytesOnce) {
  TemporaryDirectory data;
  for (const char* directory : {"snap", "logs"}) std::filesystem::create_directory(data.path() / directory);
  for (const char* name : {"snap/00af.db", "snap/b100.db", "tmp17", "logs/debug"}) data.write(name, "12345");
  std::filesystem::create_hard_link(data.path() / "tmp17", data.path() / "tmp18");
  EXPECT_EQ(measure_resources({}, data.path(), {"log?"}),
            (ResourceUsage{.disk = 15, .files = {{"snap/*.db", {2, 10}}, {"tmp*", {1, 5}}}}));
  EXPECT_EQ(measure_resources({-1}, data.path() / "gone", {}), ResourceUsage());
}

TEST(ResourceUsage, AllowsOneDescriptorForEachExistingDataFile) {
  TemporaryDirectory data;
  const std::filesystem::path file = data.write("wal", "");
  const auto measure = [&] { return measure_resources({::getpid()}, data.path(), {}); };
  const ResourceUsage before = measure();
  EXPECT_TRUE(before.memory > 0 && before.reserved > 0 && before.threads > 0);
  const std::ifstream first(file), second(file);
  EXPECT_EQ(measure().descriptors, before.descriptors + 1);
  std::filesystem::remove(file);
  EXPECT_EQ(measure().descriptors, before.descriptors + 2);
}

}  // namespace
}  // namespace ordeal::harness
