#include "harness/report/html/operation_explorer.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>

#include "harness/report/testing/sample_runs.h"
#include "harness/report/testing/well_formed.h"

namespace ordeal::harness {
namespace {

using checker::Verdict;

boost::json::value data_of(const std::string& html) {
  const std::string begin = "id=\"operations\">";
  const std::size_t at = html.find(begin) + begin.size();
  return boost::json::parse(html.substr(at, html.find("</script>", at) - at));
}

TEST(OperationExplorer, HoldsEveryOperationWithWhatItAskedAndWasTold) {
  const SampleRun run = sample_run({.verdict = Verdict::invalid, .operations = 100});
  const checker::Witness& witness = *run.results.findings[0].witness;
  const std::string html = operation_explorer(run.results, witness.operations).str();
  EXPECT_EQ(why_not_well_formed(html), "");
  const boost::json::value data = data_of(html);
  EXPECT_EQ(boost::json::serialize(data.at("keys")), R"(["7"])");
  EXPECT_EQ(data.at("key").as_int64(), 0);
  const boost::json::array& rows = data.at("operations").as_array();
  ASSERT_EQ(rows.size(), 5U);
  // Called 1.68 ms after the cas before it, and returned 0.72 ms later; process 5 at the third node.
  EXPECT_EQ(boost::json::serialize(rows[3]), R"([2300,720,2,1,5,2,0,2,1,0,"41"])");
  EXPECT_EQ(boost::json::serialize(rows[4]), R"([2600,870,2,1,3,3,0,2,1,0,"38",1])") << "the impossible one";
  EXPECT_TRUE(rows[1].at(1).is_null()) << "it never returned";
}

TEST(OperationExplorer, TextsStayText) {
  SampleRun run = sample_run({.verdict = Verdict::invalid, .operations = 100});
  const std::string hostile = "</script><script>alert(1)</script>&\"\xff";
  for (checker::Event& event : run.history) event.key = event.node = event.f = event.error = hostile;
  const std::string html = operation_explorer(run.results, run.history).str();
  EXPECT_EQ(why_not_well_formed(html), "");
  EXPECT_EQ(html.find("alert(1)</script>"), std::string::npos);
  EXPECT_TRUE(data_of(html).at("nodes").at(0).as_string().starts_with("</script><script>alert(1)"));
}

TEST(OperationExplorer, StaysSmallWhereValuesAreLong) {
  SampleRun run = sample_run({.operations = 8'000});
  for (checker::Event& event : run.history) event.value = std::string(1'000, 'x');
  const std::string html = operation_explorer(run.results, run.history).str();
  EXPECT_LT(html.size(), 180'000U);
  EXPECT_GT(data_of(html).at("operations").as_array().size(), 500U);
}

TEST(OperationExplorer, IsNotThereWithoutOperationsOrTimes) {
  const SampleRun run = sample_run({.operations = 100});
  EXPECT_EQ(operation_explorer(run.results, {}).str(), "");
  checker::History untimed = run.history;
  for (checker::Event& event : untimed) event.time = {};
  EXPECT_EQ(operation_explorer(run.results, untimed).str(), "");
}

// The hash that `sha256sum` prints, in base64.
std::string sha256_of(std::string_view text) {
  const std::filesystem::path file = std::filesystem::temp_directory_path() / fmt::format("explorer-{}", ::getpid());
  std::ofstream(file, std::ios::binary) << text;
  std::string hex(64, '0');
  FILE* sum = ::popen(("sha256sum " + file.string()).c_str(), "r");
  if (sum == nullptr || std::fread(hex.data(), 1, hex.size(), sum) != hex.size()) ADD_FAILURE() << "no sha256sum";
  if (sum != nullptr) ::pclose(sum);
  std::filesystem::remove(file);
  constexpr std::string_view digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string base64;
  hex += "00";  // up to whole groups: 256 bits are 43 digits of six
  for (std::size_t at = 0; at + 3 <= hex.size(); at += 3) {
    const unsigned long bits = std::stoul(hex.substr(at, 3), nullptr, 16);
    base64 += {digits[bits >> 6], digits[bits & 63]};
  }
  return base64.substr(0, 43) + "=";
}

// Otherwise a browser would not run the script.
TEST(OperationExplorer, TheScriptHasTheHashThatThePageNames) {
  SampleRun run = sample_run({.operations = 100});
  run.links.operations = run.history;
  const std::string html = to_html(run.results, digest_of(run.history), run.links), tag = "<script>";
  const std::size_t begin = html.find(tag) + tag.size();
  const std::string script = html.substr(begin, html.find("</script>", begin) - begin);
  EXPECT_NE(html.find("script-src 'sha256-" + sha256_of(script) + "'"), std::string::npos);
}

}  // namespace
}  // namespace ordeal::harness
