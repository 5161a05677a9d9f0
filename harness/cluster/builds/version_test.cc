#include "harness/cluster/builds/version.h"

#include <gmock/gmock.h>

#include <filesystem>

#include "harness/cluster/builds/build_files.h"
#include "harness/cluster/hosts/node_setup.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/spec/testing/refusal.h"

namespace ordeal::harness {
namespace {

using ::testing::HasSubstr;

TEST(Version, IsComparedPartByPart) {
  struct Case {
    const char* version;
    const char* than;
    bool older;
  };
  for (const Case& one : {Case{"3.4", "3.4", false},
                          {"3.4", "3.4.1", true},
                          {"3.4.1", "3.4", false},
                          {"3.9", "3.10", true},
                          {"3.10.2", "3.9.11", false},
                          {"2", "3.0", true},
                          {"3.4.23-rc1", "3.4.23", false},
                          {"", "0.1", true}}) {
    EXPECT_EQ(is_older(one.version, one.than), one.older) << one.version << " " << one.than;
  }
}

std::string refusal(const std::string& script, const std::string& at_least) {
  Target target;
  target.name = "fake";
  target.binary = "sh";
  target.install_hint = "apt-get install fake";
  target.version = VersionProbe{{"${binary}", "-c", script}, R"(version (\S+))", at_least};
  return refusal_by([&] { require_version(target, "/bin/sh"); });
}

TEST(Version, ThatIsNewEnoughIsAccepted) {
  EXPECT_EQ(refusal("echo fake version 1.10.2", "1.9"), "accepted");
  EXPECT_EQ(refusal("echo fake version 1.9 >&2", "1.9"), "accepted");
}

TEST(Version, ThatIsOlderIsRefusedWithWhatToDo) {
  EXPECT_EQ(refusal("echo fake version 1.8.7", "1.9"),
            "target fake: version 1.8.7 is installed, but the target file requires 1.9 or newer; apt-get install fake");
}

TEST(Version, AndTheChecksumOfTheProgramNameItsBuild) {
  const TemporaryDirectory folder;
  const std::filesystem::path program = folder.write("build of/fake", "#!/bin/sh\necho fake version 1.10.2\n");
  std::filesystem::permissions(program, std::filesystem::perms::owner_all);
  Target target;
  target.name = "fake";
  const std::string sum = "60fc40c42df47ddbac97c4f7ac5a410a0fb38bc31f9adc94655dc9571674b3cb";
  EXPECT_EQ(build_of(target, program), (Build{.version = "", .sha256 = sum, .program = program}));
  target.version = VersionProbe{{"${binary}"}, R"(version (\S+))", "99"};
  EXPECT_EQ(build_of(target, program), (Build{.version = "1.10.2", .sha256 = sum, .program = program}))
      << "too old for a run, and told";
  target.version->pattern = "(no such words)";
  EXPECT_EQ(build_of(target, program), (Build{.version = "", .sha256 = sum, .program = program}));
}

TEST(BuildFiles, AreTheCodeThatAnInterpreterRuns) {
  const TemporaryDirectory folder;
  const std::filesystem::path one = folder.write("kv/a", "1"), two = folder.write("kv/b", "2");
  folder.write("kv/__pycache__/a", "3");
  struct Case {
    std::vector<std::string> command;
    std::vector<std::filesystem::path> files;
  };
  Target target;
  target.environment = {{"PYTHONPATH", one.parent_path().parent_path()}};
  for (const Case& c :
       {Case{{"python3.11", "-u", one, two}, {one}}, Case{{"python3", "-m", "kv.a"}, {one, two}},
        Case{{"java", "-jar", two}, {two}}, Case{{"java", "-cp", one.parent_path() / "*", "Main"}, {one, two}},
        Case{{"sh", "-c", "exec /bin/sh " + one.string()}, {one}}, Case{{"server", "--config", one}, {"server"}}}) {
    target.command = c.command;
    EXPECT_EQ(build_files(target, c.command.front()), c.files);
    EXPECT_FALSE(is_only_launcher(target, c.command.front()));
  }
  target.command = {"erl", "-s", "kv"};
  EXPECT_TRUE(is_only_launcher(target, "/usr/bin/erl"));
  target.build = one.parent_path();
  EXPECT_FALSE(is_only_launcher(target, "/usr/bin/erl"));
  const std::string before = build_of(target, "server").sha256;
  folder.write("kv/b", "changed");
  EXPECT_NE(build_of(target, "server").sha256, before);
  target.build += "/missing";
  EXPECT_THAT(refusal_by([&] { build_of(target, "server"); }), HasSubstr("build: found no file"));
}

TEST(Version, ThatIsNotToldIsRefused) {
  EXPECT_THAT(refusal("echo hello", "1"), HasSubstr(R"(printed no version that matches version (\S+): hello)"));
  EXPECT_THAT(refusal("echo broken; exit 7", "1"), HasSubstr("exit status 7: broken"));
}

TEST(Version, SelectsTheSpellingOfAKnob) {
  Target target;
  target.knobs["size"]["small"] = {.arguments = {"--old"}, .since = {{"3.6", {"--new"}}, {"3.10", {"--newest"}}}};
  Plan plan;
  plan.knobs = {{"size", "small"}};
  for (const auto& [version, flag] :
       {std::pair("", "--old"), {"3.5.30", "--old"}, {"3.6.0", "--new"}, {"4", "--newest"}})
    EXPECT_EQ(with_setup(target, plan, {.version = version}).command, std::vector<std::string>{flag}) << version;
}

}  // namespace
}  // namespace ordeal::harness
