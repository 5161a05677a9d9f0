#include "harness/record/directory/archive.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <random>

#include "harness/record/testing/ended_program.h"
#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

TEST(Archives, AreUnpackedByTar) {
  const TemporaryDirectory folder;
  const std::string long_name = "nodes/n1/data/" + std::string(120, 'd') + "/" + std::string(200, 'f');
  const std::pair<std::string, std::string> files[] = {
      {"plan.yaml", "name: x\n"},         {"empty", ""},
      {"a block", std::string(512, 'b')}, {"history.jsonl", std::string(1'000'000, 'h')},
      {long_name, "far below"},           {"grüße \xff/ü", "any bytes in a name"},
  };
  for (const auto& [name, text] : files) folder.write("store/plan/run/" + name, text);
  fs::create_symlink("/etc/passwd", folder.path() / "store/plan/run/link");

  const StoreFiles store(folder.path() / "store");
  Archive archive(store, "plan/run");
  std::ofstream packed(folder.path() / "run.tar.gz", std::ios::binary);
  std::size_t largest = 0;
  for (std::string bytes = archive.next(); !bytes.empty(); bytes = archive.next()) {
    largest = std::max(largest, bytes.size());
    packed << bytes;
  }
  packed.close();
  EXPECT_LT(largest, 600'000U) << "it is not held in memory";
  ASSERT_EQ(std::system(("cd '" + folder.path().string() + "' && tar xzf run.tar.gz").c_str()), 0);
  for (const auto& [name, text] : files) EXPECT_EQ(text_of(folder.path() / "run" / name), text) << name;
  EXPECT_FALSE(fs::exists(fs::symlink_status(folder.path() / "run/link")));
}

TEST(Archives, CanBeAbandonedInTheMiddleOfAFile) {
  const TemporaryDirectory folder;
  std::string noise(1'000'000, '\0');
  std::minstd_rand random(1);
  for (char& byte : noise) byte = static_cast<char>(random());
  folder.write("plan/run/data", noise);
  const StoreFiles store(folder.path());
  EXPECT_LT(Archive(store, "plan/run").next().size(), noise.size() / 2);
}

}  // namespace
}  // namespace ordeal::harness
