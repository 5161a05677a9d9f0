// Good and bad configurations side by side in testdata/. The first line of a bad one is `# error: ` and the exact
// message.

#include <gmock/gmock.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <filesystem>
#include <fstream>
#include <random>
#include <sstream>

#include "harness/spec/plan/plan.h"
#include "harness/spec/target/target.h"
#include "harness/spec/testing/refusal.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

using testing::SizeIs;

std::string testdata_text(const fs::path& file) {
  std::ifstream stream(file, std::ios::binary);
  std::ostringstream text;
  text << stream.rdbuf();
  return text.str();
}

std::vector<fs::path> files(const std::string& suffix) {
  std::vector<fs::path> found;
  for (const auto& entry : fs::recursive_directory_iterator(TESTDATA)) {
    if (entry.path().string().ends_with(suffix)) found.push_back(entry.path());
  }
  std::sort(found.begin(), found.end());
  return found;
}

bool is_plan(const fs::path& file) {
  return file.filename().string().starts_with("plan_");
}

// The message with which `text` is refused; "accepted" if it is not.
std::string verdict(const fs::path& file, const std::string& text) {
  return refusal_by([&] {
    if (is_plan(file)) {
      parse_plan(text, file.filename().string(), {});
    } else {
      parse_target(text, file.filename().string());
    }
  });
}

TEST(BadConfiguration, IsRefusedWithItsExactMessage) {
  const std::string marker = "# error: ";
  const std::vector<fs::path> bad = files(".bad.yaml");
  EXPECT_GE(bad.size(), 100U);
  for (const fs::path& file : bad) {
    const std::string text = testdata_text(file);
    ASSERT_TRUE(text.starts_with(marker)) << file;
    std::string message = verdict(file, text);
    boost::replace_first(message, "anchor is not defined: a;", "anchor is not defined;");  // yaml-cpp 0.8 names it
    EXPECT_EQ(message, text.substr(marker.size(), text.find('\n') - marker.size())) << file;
  }
}

TEST(GoodConfiguration, IsAccepted) {
  const std::vector<fs::path> good = files(".good.yaml");
  EXPECT_THAT(good, SizeIs(15));
  for (const fs::path& file : good) EXPECT_EQ(verdict(file, testdata_text(file)), "accepted") << file;
}

// Texts that no editor writes. They are not in testdata/, since version control systems would not keep them intact.
TEST(BadConfiguration, ThatIsNoTextIsRefusedWithItsPlace) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"", "plan_x: the file is empty; a plan needs at least a name, such as name: quickstart"},
      {"\n\n  \n", "plan_x: the file is empty; a plan needs at least a name, such as name: quickstart"},
      {"# only a comment\n", "plan_x: the file is empty; a plan needs at least a name, such as name: quickstart"},
      {"~\n", "plan_x:1:1: the file is empty; a plan needs at least a name, such as name: quickstart"},
      {std::string("name: x\n\0\0", 10), "plan_x:2:1: unexpected control character 0x00; expected a YAML text file"},
      {"\x7f"
       "ELF",
       "plan_x:1:1: unexpected control character 0x7f; expected a YAML text file"},
      {"name: \x1b[31m", "plan_x:1:7: unexpected control character 0x1b; expected a YAML text file"},
      {"name: \xff\n", "plan_x:1:7: byte 0xff is not UTF-8; save the file as UTF-8 text"},
      {"# \xc3\xa9\nname: \xc3", "plan_x:2:7: byte 0xc3 is not UTF-8; save the file as UTF-8 text"},
      {"# \xc0\xaf\n", "plan_x:1:3: byte 0xc0 is not UTF-8; save the file as UTF-8 text"},      // overlong
      {"# \xed\xa0\x80\n", "plan_x:1:3: byte 0xed is not UTF-8; save the file as UTF-8 text"},  // a surrogate
      {"# \xf4\x90\x80\x80\n", "plan_x:1:3: byte 0xf4 is not UTF-8; save the file as UTF-8 text"},
      {"# \xe2\x82\xac caf\xc3\xa9\nname: x", "accepted"},
      {"\xef\xbb\xbfname: x", "accepted"},  // a byte order mark
      {"name: x\r\nnodes: 3\r\n", "accepted"},
      {"# a comment\rname: x\rnodes: 3\r", "accepted"},
      {std::string("\xff\xfen\0a\0m\0e\0", 10), "plan_x:1:1: the file is encoded as UTF-16; save it as UTF-8"},
      {"```yaml\nname: x\n```\n",
       "plan_x:1:1: the file starts with a Markdown code fence; remove the ``` lines around the YAML"},
      {"name: x\nnemesis:\n\tinterval: 5s\n", "plan_x:3:1: YAML does not allow tabs for indentation; use spaces"},
      {"name: x\nnodes:\xc2\xa0"
       "3\nseed: 1\n",
       "plan_x:2:7: found a no-break space (U+00A0), probably pasted from a web page; replace it with a regular space"},
      {"name: etcd\nbinary: etcd\n",
       "plan_x: this is a target file, not a plan; refer to it from a plan with target: plan_x"},
      {"name: figure-8\nsteps: []\n", "plan_x: this is a scenario, not a plan; run it with: ordeal run plan_x"},
      {"name: x", "accepted"},
  };
  for (const auto& [text, expected] : cases) EXPECT_EQ(verdict("plan_x", text), expected);
}

// Typing errors, many times over: changed bits, and bytes that are lost, doubled or replaced by YAML's own signs.
std::string mutated(std::string text, std::mt19937_64& engine) {
  constexpr std::string_view signs = "[]{}:,-#&*!|>'\"%@`~?\n\t 0.$";
  for (std::uint64_t left = 1 + engine() % 4; left > 0 && !text.empty(); --left) {
    const std::size_t at = engine() % text.size();
    switch (engine() % 5) {
      case 0:
        text[at] = static_cast<char>(text[at] ^ static_cast<char>(1U << (engine() % 8)));
        break;
      case 1:
        text.erase(at, 1 + engine() % 8);
        break;
      case 2:
        text.insert(at, text.substr(engine() % text.size(), engine() % 20));
        break;
      case 3:
        text[at] = signs[engine() % signs.size()];
        break;
      default:
        text.insert(at, 1, signs[engine() % signs.size()]);
        break;
    }
  }
  return text;
}

TEST(MutatedConfiguration, IsAcceptedOrRefusedWithAMessageAndNeverCrashes) {
  int accepted = 0;
  int refused = 0;
  std::mt19937_64 engine(1);
  std::vector<fs::path> good = files(".good.yaml");
  for (const fs::path& file : good) {
    const std::string text = testdata_text(file);
    for (int i = 0; i < 1000; ++i) {
      const std::string message = verdict(file, mutated(text, engine));
      (message == "accepted" ? accepted : refused) += 1;
      EXPECT_TRUE(message == "accepted" || message.starts_with(file.filename().string() + ":")) << message;
      EXPECT_EQ(message.find('\n'), std::string::npos) << message;
    }
  }
  EXPECT_GT(accepted, 300);
  EXPECT_GT(refused, 300);
}

}  // namespace
}  // namespace ordeal::harness
