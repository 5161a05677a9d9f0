#include "harness/spec/target/target.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <unistd.h>

#include <fstream>

#include "harness/spec/testing/refusal.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::Pair;

const fs::path testdata = TESTDATA;

TEST(Target, NeedsOnlyHowToStartAndAskIt) {
  Target expected;
  expected.name = "one";
  expected.binary = "/opt/one/bin/one";
  expected.command = {"${binary}"};
  expected.ready = {probe_at("http://${ip}:80/"), 200};
  expected.endpoint = "${ip}:80";
  EXPECT_EQ(load_target((testdata / "target_minimal.good.yaml").string(), ""), expected);
}

TEST(Target, IsReadyByDefaultWhenItsEndpointAcceptsConnections) {
  const Target target = parse_target("name: a\nbinary: a\ncommand: [a]\nclient: raftd\nendpoint: ${ip}:80", "a.yaml");
  EXPECT_EQ(target.ready.question, (ProbeSpec{.way = ProbeSpec::Way::tcp, .address = "${ip}:80"}));
}

TEST(Target, AcceptsAnEmptyArgumentButNoEmptyProgram) {
  const std::string start = "name: a\nbinary: a\nclient: raftd\nendpoint: ${ip}:80\ncommand: ";
  EXPECT_THAT(parse_target(start + "[a, --save, '']", "a.yaml").command, ElementsAre("a", "--save", ""));
  EXPECT_THROW(parse_target(start + "['', a]", "a.yaml"), ConfigError);
}

TEST(Target, SaysEverythingThatItsFileSays) {
  Target expected;
  expected.name = "full";
  expected.binary = "full";
  expected.install_hint = "apt-get install full";
  expected.command = {"${binary}",      "--name=${node}",   "--id=${id}", "--listen=${ip}:1",
                      "--data=${data}", "--all=${members}", "$HOME"};
  expected.programs = {{"server", {.matches = "^full"}}, {"helper", {.matches = "^help ", .supervised = true}}};
  expected.member = "${node}=${ip}:2";
  expected.ready = {probe_at("http://${ip}:80/health"), 204};
  expected.ready_within = std::chrono::minutes(1);
  expected.leader = LeaderProbe{probe_at("http://${ip}:80/status"), "leader", "${node}", "", "raft_term"};
  expected.endpoint = "${ip}:80";
  expected.knobs = {{"pace", {{"usual", {}}, {"fast", {{"--tick=1ms", "--of=${node}"}}}}},
                    {"size", {{"small", {.arguments = {"--size=1"}}}}}};
  expected.upgrade = OtherVersion{"full-2", {"${binary}", "--all=${members}"}, {"--new=${id}"}, {{"PACE", "2"}}};
  expected.peer_port = 2;  // taken from `member`
  expected.log_alarms = {"panic:", "fatal error"};
  expected.corruptible = {
      {"wal/*.wal", {nemesis::CorruptKind::bit_flip, nemesis::CorruptKind::truncate}, std::uint64_t{64} << 10},
      {"db", {nemesis::CorruptKind::truncate}, 0}};
  expected.refusals = {"bad crc"};
  expected.halt_messages = {"storage is disabled"};
  EXPECT_EQ(load_target((testdata / "target_full.good.yaml").string(), ""), expected);
}

TEST(Target, IsStartedAndAskedInEveryWayThatItsFileSays) {
  const Target target = load_target((testdata / "target_every_way.good.yaml").string(), "");
  EXPECT_EQ(target.version, (VersionProbe{{"${binary}", "--version"}, R"(server (\d\S*))", "3.4.1"}));
  EXPECT_THAT(target.words_of_first, ElementsAre("--bootstrap"));
  EXPECT_THAT(target.words_of_others, ElementsAre("--join=${first.ip}:80"));
  EXPECT_THAT(target.environment, ElementsAre(Pair("NODE", "${node}"), Pair("THREADS", "2")));
  EXPECT_THAT(target.files, ElementsAre(NodeFile{"${data}/myid", "${id}", false},
                                        NodeFile{"server.conf", "${nodes lines:server.{id}={ip}:2888:3888}\n", true}));
  const ProbeSpec by_command{.way = ProbeSpec::Way::command, .command = {"${binary}", "--init", "${data}"}};
  const ProbeSpec by_http{.request = {.url = "http://${ip}:80/init", .body = R"({"peers":"${peers:{ip}}"})"}};
  const ProbeSpec by_tcp{.way = ProbeSpec::Way::tcp, .address = "${ip}:80", .send = "hello\n"};
  EXPECT_THAT(target.setup,
              ElementsAre(SetupStep{.when = SetupStep::When::before_start,
                                    .at_each = true,
                                    .question = by_command,
                                    .within = std::chrono::seconds(20)},
                          SetupStep{.when = SetupStep::When::first_ready, .question = by_http, .status = 201},
                          SetupStep{.at_each = true, .question = by_tcp, .matches = "^welcome ${node}"}));
  const ProbeSpec ready{.way = ProbeSpec::Way::tcp, .address = "${ip}:80", .send = "ruok"};
  EXPECT_EQ(target.ready, (ReadyProbe{.question = ready, .matches = "imok"}));
  const ProbeSpec leader{.request = {.url = "http://${ip}:80/status", .body = "{}"}};
  EXPECT_EQ(target.leader, (LeaderProbe{.question = leader,
                                        .field = "/leader",
                                        .equals_field = "/header/member_id",
                                        .term_field = "/header/raft_term"}));
  EXPECT_EQ(target.stop_signal, SIGINT);
  EXPECT_THAT(target.log_alarms, ElementsAre("panic:"));
  EXPECT_THAT(target.log_alarm_patterns, ElementsAre(R"(^\S+ FATAL )"));
}

TEST(Target, IsLookedUpByNameInTheConfigFolder) {
  const Target raftd = load_target("raftd", ORDEAL_CONFIGS);
  EXPECT_EQ(raftd.name, "raftd");
  EXPECT_EQ(raftd.client.kind, ClientKind::raftd);
  EXPECT_TRUE(raftd.leader.has_value());
  EXPECT_EQ(raftd.status_path, "/status");
  EXPECT_THAT(raftd.command, Contains("${binary}"));
}

TEST(Target, ThatIsNotThereSaysWhatWasLookedFor) {
  const auto message = [](const std::string& name, const fs::path& folder) {
    return refusal_by([&] { load_target(name, folder); });
  };
  const fs::path configs = ORDEAL_CONFIGS;
  fs::current_path(testing::TempDir());  // a folder without configs/targets/, which would be searched first
  EXPECT_EQ(
      message("rafd", configs),
      fmt::format("target rafd: no such target, looked for configs/targets/rafd.yaml and {}/targets/rafd.yaml; did "
                  "you mean raftd?",
                  configs.string()));
  EXPECT_EQ(message("etcd", "/nowhere"),
            "target etcd: no such target, looked for configs/targets/etcd.yaml and /nowhere/targets/etcd.yaml; specify "
            "the path of a target file, or run ./install.sh to install the bundled files");
  EXPECT_EQ(message("./rafd.yaml", "/nowhere").substr(0, 39), "./rafd.yaml: no such file; looked for /");
  EXPECT_EQ(message(configs.string(), "/nowhere"), configs.string() + ": is a directory; specify a target file");
}

TEST(Substitute, ReplacesEveryVariable) {
  const NodeVariables variables{
      .node = "n2", .id = 2, .ip = "10.77.0.2", .data = "/data", .members = "1=a,2=b", .binary = "/bin/raftd"};
  const std::vector<std::pair<std::string, std::string>> cases{
      {"", ""},
      {"plain", "plain"},
      {"${node}${id}", "n22"},
      {"http://${ip}:80/", "http://10.77.0.2:80/"},
      {"--data=${data} --cluster=${members}", "--data=/data --cluster=1=a,2=b"},
      {"${binary}", "/bin/raftd"},
      {"${$}{ip} $${id}", "${ip} $2"},
      {"$HOME $ {ip} $", "$HOME $ {ip} $"},
  };
  for (const auto& [text, expected] : cases) EXPECT_EQ(substitute(text, variables), expected);
}

TEST(Substitute, WritesOutListsOfNodes) {
  const NodeVariables n2{.node = "n2",
                         .id = 2,
                         .ip = "10.0.0.2",
                         .data = "/run/n2/data",
                         .members = "",
                         .binary = "",
                         .cluster = {{"n1", "1", "10.0.0.1"}, {"n2", "2", "10.0.0.2"}, {"n3", "9", "10.0.0.3"}}};
  const std::vector<std::pair<std::string, std::string>> cases{
      {"--all=${nodes:{node}=http://{ip}:2380}",
       "--all=n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380,n3=http://10.0.0.3:2380"},
      {"${peers:{id}}", "1,9"},
      {"${nodes lines:server.{id}={ip}}\n", "server.1=10.0.0.1\nserver.2=10.0.0.2\nserver.9=10.0.0.3\n"},
      {"a ${peers args:-j {ip}} b", "a -j 10.0.0.1 -j 10.0.0.3 b"},
      {"${peers:x}${node}", "x,xn2"},
      {"${first.node} ${first.ip} ${node-dir}", "n1 10.0.0.1 /run/n2"},
  };
  for (const auto& [text, expected] : cases) EXPECT_EQ(substitute(text, n2), expected);
  EXPECT_THAT(substitute({"${peers args:--join={ip}}", "${peers:{ip}}", "x${peers args:{id}}"}, n2),
              ElementsAre("--join=10.0.0.1", "--join=10.0.0.3", "10.0.0.1,10.0.0.3", "x1 9"));
}

TEST(TargetFile, SaysInWhatItDiffersFromTheOneThatItExtends) {
  const Target raftd = load_target("raftd", ORDEAL_CONFIGS);
  Target expected = raftd;
  expected.name = "raftd-snapshots";
  expected.command.insert(expected.command.end(), {"--snapshot-entries=50", "--log-tail=10"});
  expected.knobs.erase("snapshots");
  expected.calibration.reset();        // it was measured with other arguments
  expected.steps_down_within.reset();  // it is tied to them
  const TargetFile file = load_target_file("raftd-snapshots", ORDEAL_CONFIGS);
  EXPECT_EQ(file.target, expected);
  EXPECT_EQ(parse_target(file.yaml, "target.yaml"), expected);  // the run folder keeps it in this form
  EXPECT_THAT(file.yaml, Not(HasSubstr("extends")));
}

TEST(TargetFile, WithoutExtensionIsKeptAsItIs) {
  EXPECT_THAT(load_target_file("raftd", ORDEAL_CONFIGS).yaml, HasSubstr("# raftd, the Raft key-value server"));
}

class TargetFiles : public testing::Test {
 protected:
  TargetFiles() { fs::create_directories(folder_); }
  ~TargetFiles() override { fs::remove_all(folder_); }

  std::string write(const std::string& name, const std::string& text) const {
    std::ofstream(folder_ / name) << text;
    return (folder_ / name).string();
  }
  std::string refusal(const std::string& file) const {
    return refusal_by([&] { load_target(file, ORDEAL_CONFIGS); });
  }

  const fs::path folder_ = fs::path(testing::TempDir()) / fmt::format("target-files-{}", ::getpid());
};

TEST_F(TargetFiles, ExtendOneBesideThemAndKnowWhereTheyAre) {
  write("base.yaml",
        "name: base\nbinary: x\ncommand: [\"${here}/start\", a]\nready: {http: \"http://${ip}:80/\", status: 204}\n"
        "client: raftd\nendpoint: ${ip}:80\ninstall: nowhere\n");
  const Target target = load_target(
      write("more.yaml", "extends: base.yaml\nname: more\nextra-args: [b]\nready: {status: 201}\ninstall: ~\n"),
      ORDEAL_CONFIGS);
  EXPECT_THAT(target.command, ElementsAre((folder_ / "start").lexically_normal().string(), "a", "b"));
  EXPECT_EQ(target.ready, (ReadyProbe{probe_at("http://${ip}:80/"), 201}));
  EXPECT_EQ(target.install_hint, "");
}

TEST(RaftdsFile, SetsNoOptionByAKnobAndForTheOtherVersionSinceRaftdRefusesOneThatComesTwice) {
  const Target raftd = load_target("raftd", ORDEAL_CONFIGS);
  for (const std::string& word : raftd.upgrade->words) {
    const std::string option = word.substr(0, word.find('=')) + "=";
    for (const auto& [knob, choices] : raftd.knobs) {
      for (const auto& [choice, words] : choices) {
        EXPECT_THAT(words.arguments, testing::Not(testing::Contains(testing::StartsWith(option))))
            << knob << ": " << choice;
      }
    }
  }
}

TEST_F(TargetFiles, TellElectionTimeoutsForTheTimingsThatTheyHave) {
  using namespace std::chrono_literals;
  const auto timeouts = [&](const std::string& line) {
    return load_target(write("mine.yaml", "extends: etcd\n" + line), ORDEAL_CONFIGS).election_timeouts;
  };
  EXPECT_THAT(timeouts("election-timeout: 2s"), ElementsAre(Pair("", 2s)));
  EXPECT_THAT(timeouts("knobs: {timing: {slow: ~}}"), ElementsAre(Pair("fast", 200ms), Pair("usual", 1s)));
  EXPECT_THAT(timeouts("knobs: ~"), testing::IsEmpty());
  EXPECT_THAT(
      refusal(write("long.yaml", "extends: etcd\nelection-timeout: {fast: 2h}")),
      HasSubstr(
          "long.yaml:2:26: election-timeout.fast: the election timeout is out of range; use a value from 1ms to 1m"));
  EXPECT_THAT(refusal(write("typo.yaml", "extends: etcd\nelection-timeout: {fast: ~, fsat: 1s}")),
              HasSubstr("election-timeout.fsat: not a choice of knobs.timing; did you mean fast?"));
}

TEST_F(TargetFiles, AreRefusedWithThePlaceOfWhatIsWrong) {
  const std::string circle = write("circle.yaml", "extends: circle.yaml\n");
  EXPECT_EQ(refusal(circle),
            circle + ":1:10: extends: circular or too deeply nested inheritance; remove extends from one of the files");
  const std::string wrong = write("wrong.yaml", "extends: raftd\nname: x\nready: {status: 99}\n");
  EXPECT_EQ(refusal(wrong), wrong + ":3:17: ready.status: 99 is out of range; use a value from 100 to 599");
  EXPECT_THAT(refusal(write("lost.yaml", "extends: rafd\n")), HasSubstr("did you mean raftd?"));
  const std::string words = write("words.yaml", "extends: raftd\nextra-args: --more\n");
  EXPECT_EQ(refusal(words),
            words + ":2:13: extra-args: expected a list, got \"--more\"; use a list such as [--verbose]");
}

TEST(Substitute, DoesNotReplaceWhatAValueSays) {
  EXPECT_EQ(substitute("${node}", {.node = "${ip}", .id = 1, .ip = "x", .data = "", .members = "", .binary = ""}),
            "${ip}");
}

TEST_F(TargetFiles, MayContainEmptyValuesAndLiteralDollarSigns) {
  const Target target = load_target(write("t.yaml",
                                          "{extends: raftd, binary: 'a${$}', environment: {E: ''}, files: "
                                          "{'${data}/a': '', '${data}/b': '${$}{here}'}}"),
                                    ORDEAL_CONFIGS);
  EXPECT_EQ(target.binary, "a$");
  EXPECT_EQ(target.environment.at("E"), "");
  EXPECT_EQ(target.files.at(0).text, "");
  EXPECT_EQ(substitute(target.files.at(1).text, NodeVariables()), "${here}");
  EXPECT_THAT(refusal(write("t.yaml", "{extends: raftd, files: {'${data}/a': '${log.dir}'}}")),
              HasSubstr("write ${$}"));
}

}  // namespace
}  // namespace ordeal::harness
