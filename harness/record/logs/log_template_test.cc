#include "harness/record/logs/log_template.h"

#include <gtest/gtest.h>

#include <utility>

namespace ordeal::harness {
namespace {

TEST(LogTemplate, KeepsOnlyTheConstantText) {
  const std::pair<const char*, const char*> table[] = {
      {"12:00:01 info term 7: led by n2 [10.0.0.2, 10.0.0.3] key=abc", "info term * led by * key=*"},
      {"7:M 28 Dec 2026 added peer deadbeef in /var/lib/x", "added peer * in *"},
      {R"(can't put "my \" own data" or 'more of it' token="a b c")", "can't put * or * token=*"},
      {R"({"level":"info","msg":"8e9e became leader at term 2","user":"alice"})", "became leader at term *"},
      {R"(level=warn msg="no key \"a b c\"" peer=alice)", "no key"},
      {R"([INFO] [raft.rs:1] ["became follower"] [term=2])", "became follower"},
      {"\x1b[32mINFO\x1b[0m ready", "ready"},
      {"members 1 at a:1, 2 at b:1, 3 at c:1", "members * at *"},
      {"cut off \"in a quote\\", "cut off *"},
      {"\tat some stack frame", ""},
      {"123 \xff ...", ""},
      {"", ""}};
  for (const auto& [line, expected] : table) EXPECT_EQ(log_template(line), expected) << line;
}

}  // namespace
}  // namespace ordeal::harness
