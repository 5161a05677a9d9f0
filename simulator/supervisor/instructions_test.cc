#include "simulator/supervisor/instructions.h"

#include <gtest/gtest.h>

namespace ordeal::simulator {
namespace {

TEST(RandomInstructions, AreFoundOnlyWhereTheyAreExecuted) {
  const std::tuple<const char*, std::string, std::vector<std::size_t>> cases[] = {
      {"rdrand %eax; jc", "\x0f\xc7\xf0\x72\x01", {301}},
      {"rdseed %r9; mov; cmovc", "\x49\x0f\xc7\xf9\x89\x07\x0f\x42\xc2", {302}},
      {"the distance of a call; jc", "\xe8\x01\x0f\xc7\xff\x72\x01", {}},
      {"a constant; jc", "\x3d\x01\x0f\xc7\xf0\x72\x01", {}},
      {"data between functions", "\x0f\xc7\xf0\x90\x90", {}},
      {"rdpid; jc", "\xf3\x0f\xc7\xf8\x72\x01", {}},
      {"the end of the file", "\x0f\xc7", {}}};
  for (const auto& [name, code, offsets] : cases)
    EXPECT_EQ(find_random_instructions(std::string(300, '\x90') + code), offsets) << name;
}

}  // namespace
}  // namespace ordeal::simulator
