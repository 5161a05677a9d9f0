#include "harness/verdict/sdk_finding.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <fstream>

#include "harness/record/testing/temporary_directory.h"
#include "harness/verdict/decide.h"
#include "harness/verdict/excuses.h"

namespace ordeal::harness {
namespace {

using checker::Verdict;

std::string sdk_line(const char* type, bool must_hit, bool hit, bool condition) {
  return fmt::format(
             R"({{"antithesis_assert":{{"assert_type":"{}","must_hit":{},"hit":{},"condition":{},"message":"m"}}}})",
             type, must_hit, hit, condition) +
         "\n";
}

SdkAssertions assertions_in(const std::string& output, std::uint64_t max_bytes = 1 << 30) {
  const TemporaryDirectory run;
  std::filesystem::create_directories(run.path() / "nodes/n1");
  std::ofstream(sdk_output_file(run.path() / "nodes/n1", 2)) << output;
  return read_sdk_assertions(run.path(), max_bytes);
}

Verdict verdict_on(const SdkAssertions& assertions, const std::string& damaged_node = "n2") {
  RunStages stages;
  stages.damaged[damaged_node] = {};
  return decide(failed_sdk_assertions(assertions), excuses_of({}, {}, stages),
                std::vector{*check_sdk_assertions(assertions)})
      .verdict;
}

TEST(SdkAssertionCheck, FindsAnotherAssertionAfterManyRepetitionsOfOne) {
  std::string output, other = sdk_line("always", true, true, false);
  for (int repetition = 0; repetition < 50; ++repetition) output += other;
  other.replace(other.find("\"m\""), 3, "\"other\"");
  EXPECT_EQ(failed_sdk_assertions(assertions_in(output + other)).back().anomaly, "other");
}

TEST(SdkAssertionCheck, FailsOnlyForAFalseAlwaysOrAReachedUnreachable) {
  const struct {
    std::string line;
    Verdict verdict;
    std::optional<std::uint64_t> hits{};  // nullopt: it is no coverage point
  } table[] = {{sdk_line("always", true, false, false), Verdict::valid, 0},
               {sdk_line("always", true, true, true), Verdict::valid, 1},
               {sdk_line("always", true, true, false), Verdict::invalid, 1},
               {sdk_line("always", false, false, false), Verdict::valid},
               {sdk_line("always", false, true, false), Verdict::invalid},
               {sdk_line("sometimes", true, true, false), Verdict::valid, 0},
               {sdk_line("sometimes", true, true, true), Verdict::valid, 1},
               {sdk_line("reachability", true, false, true), Verdict::valid, 0},
               {sdk_line("reachability", true, true, true), Verdict::valid, 1},
               {sdk_line("reachability", false, false, false), Verdict::valid},
               {sdk_line("reachability", false, true, true), Verdict::invalid},  // from the Python SDK
               {sdk_line("reachability", false, true, false), Verdict::invalid}};
  for (const auto& [line, verdict, hits] : table) {
    const SdkAssertions found = assertions_in(line);
    EXPECT_EQ(verdict_on(found), verdict) << line;
    EXPECT_EQ(verdict_on(found, "n1"), Verdict::valid) << line;
    EXPECT_EQ(found.goals.empty() ? std::nullopt : std::optional(found.goals.at("m")), hits) << line;
  }
}

TEST(SdkAssertionCheck, ToleratesDamagedOutputButDoesNotPassWhatItHasNotRead) {
  const std::string failed = sdk_line("always", true, true, false), torn = failed.substr(0, failed.size() - 2);
  const std::pair<std::string, Verdict> table[] = {{torn, Verdict::valid},
                                                   {torn + "}", Verdict::invalid},
                                                   {torn + "\n" + std::string(9, '\0') + failed, Verdict::invalid},
                                                   {"{\"antithesis_assert\":7}\n", Verdict::unknown},
                                                   {std::string((1 << 20) - 9, 'x') + "\n" + failed, Verdict::invalid},
                                                   {std::string(2 << 20, 'x') + "\n" + failed, Verdict::unknown}};
  for (const auto& [output, verdict] : table)
    EXPECT_EQ(verdict_on(assertions_in(output, 2 << 20)), verdict) << output.size();
  EXPECT_FALSE(check_sdk_assertions(assertions_in("{\"antithesis_sdk\":{}}\n")));
}

}  // namespace
}  // namespace ordeal::harness
