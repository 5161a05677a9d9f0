#include "harness/cluster/builds/version.h"

#include <gmock/gmock.h>

#include <filesystem>

#include "harness/cluster/builds/build_files.h"
#include "harness/cluster/hosts/node_setup.h"
#include "harness/cluster/nodes/node_description.h"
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
                          {"2.0-rc.5", "2.0.1", true},
                          {"2.0+build5", "2.0.1", true},
                          {"2.0+build5", "2", false},
                          {"v2.0", "1", false},
                          {"V7", "v8", true},
                          {"1.9", "v1.10", true},
                          {"etcd Version: 3.5.1", "3.5.1", false},
                          {"nats-server: v2.10.4", "2.9", false},
                          {"kv-2.1.0-rc1", "2.1", false},
                          {"kv-2.1.0-rc1", "2.1.1", true},
                          {"s3-gateway_2.1", "3", true},
                          {"kv9 release-7", "7", false},
                          {"kv9 release-7", "8", true},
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
  EXPECT_EQ(refusal("echo fake version v2.0", "1"), "accepted");
}

TEST(Version, ThatIsOlderIsRefusedWithWhatToDo) {
  EXPECT_EQ(refusal("echo fake version 1.8.7", "1.9"),
            "target fake: /bin/sh: version 1.8.7 is installed, but the target file requires 1.9 or newer; apt-get "
            "install fake");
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

TEST(Version, OfTheUpgradeSelectsItsOwnSpellingAlsoOnAHost) {
  using Arguments = std::vector<std::string>;
  Target target;
  target.command = {"kv"};
  target.knobs["size"]["small"] = {.environment = {{"SIZE", "1"}}, .since = {{"0", {"--old"}}, {"v2", {"--new"}}}};
  Plan plan;
  plan.knobs = {{"size", "small"}};
  const struct {
    const char *version, *other_version;
    Arguments replacement, own, other;
  } table[] = {{"v1.0", "v2.0", {}, {"kv", "--old"}, {"kv", "--new", "--more"}},
               {"2.1", "0.9", {}, {"kv", "--new"}, {"kv", "--old", "--more"}},
               {"1", "2", {"newer"}, {"kv", "--old"}, {"newer", "--new", "--more"}}};
  for (const auto& row : table) {
    target.upgrade = OtherVersion{.binary = {}, .command = row.replacement, .words = {"--more"}};
    const NodeSetup sent =
        node_setup_of(to_json(NodeSetup{.version = row.version, .other_version = row.other_version}));
    const Target own = with_setup(target, plan, sent), other = other_version_of(own);
    EXPECT_EQ(own.command, row.own);
    EXPECT_EQ(other.command, row.other);
    EXPECT_EQ(other.environment.at("SIZE"), "1");
    EXPECT_EQ(other.running_version, row.other_version);
  }
}

TEST(Version, OfTheUpgradeIsUnknownIfTheProbeWouldDescribeTheOriginal) {
  const struct {
    std::vector<std::string> probe;
    OtherVersion other;
    const char* version;
  } table[] = {{{"${binary}", "2.0"}, {.binary = "echo"}, "2.0"},
               {{"${binary}", "2.0"}, {.binary = "", .command = {"${binary}", "--new"}}, "2.0"},
               {{"${binary}", "2.0"}, {.binary = "", .command = {"other", "kv-1.0.jar"}}, ""},
               {{"${binary}", "kv-1.0.jar"}, {.binary = "", .command = {"${binary}", "kv-2.0.jar"}}, ""},
               {{"echo", "2.0"}, {.binary = "other"}, ""}};
  Target target;
  target.command = {"${binary}", "kv-1.0.jar"};
  for (const auto& row : table) {
    target.version = VersionProbe{row.probe, R"((\S+))", "1"};
    target.upgrade = row.other;
    EXPECT_EQ(require_other_version(target, "/bin/echo"), row.version) << &row - table;
  }
}

}  // namespace
}  // namespace ordeal::harness
