// Targets with several releases, as a user runs them.

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <re2/re2.h>

#include "harness/cli/testing/ordeal_program.h"
#include "harness/record/logs/log_alarms.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {
namespace {

class Releases : public OrdealRunsSimulated {
 protected:
  void write_program(const std::string& name, const std::string& script) {
    write_all(folder_ / name, "#!/bin/sh\n" + script + "\n");
    fs::permissions(folder_ / name, fs::perms::owner_all);
  }

  // kv1 and kv2 are raftd, but each accepts only its own spelling of a flag.
  void SetUp() override {
    OrdealRunsSimulated::SetUp();
    for (const char* release : {"1", "2"}) {
      write_program(fmt::format("kv{}", release),
                    fmt::format(R"([ "$1" = --version ] && echo "kv v{0}.0-rc1" && exit
for a; do shift; case $a in --batch{0}) ;; --batch?) exit 2;; *) set -- "$@" "$a";; esac; done
exec {1}/raftd "$@")",
                                release, fs::path(ORDEAL_PROGRAM).parent_path().native()));
    }
    write_program("silent", "exit 1");
    write_all(folder_ / "base.yaml", R"(extends: raftd
version: {command: ["${binary}", --version], pattern: '(.+)', at-least: v1}
knobs: {batches: {small: {since: {1: [--batch1], v2: [--batch2]}}}}
)");
    write_all(folder_ / "upgrade.yaml", R"(name: upgrade
nodes: 3
duration: 5s
clients: 3
rate: 50
knobs: {batches: small}
nemesis: {interval: 2s, duration: 1s, faults: [{upgrade: {targets: [all]}}]}
)");
  }

  Finished run(const std::string& keys, const Words& flags = {}) {
    write_all(folder_ / "kv.yaml", "extends: ./base.yaml\n" + keys);
    return ordeal(with({"run", "upgrade.yaml", "--target=./kv.yaml", "--seed=1"}, flags));
  }
};

TEST_F(Releases, EachGetTheirOwnFlagsInAnUpgradeAndInADowngrade) {
  for (const char* keys : {"binary: ./kv1\nupgrade: {binary: ./kv2}", "binary: ./kv2\nupgrade: {binary: ./kv1}"}) {
    const Finished ended = run(keys);
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
    EXPECT_TRUE(has_parts(read_all(folder_ / "store/latest/nodes/n1/starts.jsonl"),
                          {"kv v1.0-rc1", "--batch1", "kv v2.0-rc1", "--batch2"}));
  }
}

TEST_F(Releases, ThatAreTooOldOrUnknownAreRejectedBeforeANodeStarts) {
  const struct {
    const char* keys;
    Words flags;
    const char* error;
  } table[] = {
      {"binary: ./kv2\nversion: {at-least: 2}", {"--binary=./kv1"}, "kv1: version kv v1.0-rc1 is installed"},
      {"binary: ./kv2\nversion: {at-least: 2}\nupgrade: {binary: ./kv1}", {}, "kv1: version kv v1.0-rc1 is installed"},
      {"binary: ./kv2\nupgrade: {binary: ./silent}", {}, "the version of `upgrade` is unknown"},
      {"binary: ./kv2\nupgrade: {command: [./kv1]}", {}, "the version of `upgrade` is unknown"},
      {"binary: ./kv2\nversion: ~", {}, "`since` needs the version of the server"}};
  for (const auto& row : table) {
    const Finished ended = run(row.keys, row.flags);
    EXPECT_EQ(ended.exit_code, 254) << row.keys;
    EXPECT_TRUE(contains(ended.err, row.error)) << ended.err;
    EXPECT_FALSE(fs::exists(folder_ / "store/latest")) << row.keys;
  }
}

TEST_F(Releases, ThatPrintNoVersionRunWithAWarningIfBinaryNamesThem) {
  const Finished ended = run("version: {pattern: 'release (.+)'}", {"--binary=./kv1"});
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  EXPECT_TRUE(contains(ended.err, "knobs.batches.small ignores `since`")) << ended.err;
}

TEST_F(Releases, OfAStoredRunStayRepeatableAlthoughANewRunWouldBeRejected) {
  ASSERT_EQ(run("binary: ./kv1").exit_code, 0);
  const fs::path stored = fs::canonical(folder_ / "store/latest");
  const std::string yaml = read_all(stored / "target.yaml");
  for (const auto& [pattern, replacement] : {std::pair(R"("version":\n(  .*\n)+)", ""), {": v1", ": v2"}}) {
    std::string changed = yaml;
    ASSERT_TRUE(RE2::Replace(&changed, pattern, replacement));
    write_all(stored / "target.yaml", changed);
    EXPECT_EQ(OrdealRuns::ordeal({"check", stored}).exit_code, 0) << pattern;
    const Finished replay = OrdealRuns::ordeal({"replay", stored});
    EXPECT_TRUE(contains(replay.out, "failed       0 of 1")) << replay.out << replay.err;
  }
}

TEST_F(Releases, OfEtcdWithoutItsCurrentApiAreRejected) {
  write_program("etcd", "echo etcd Version: 3.3.25");
  const Finished ended = ordeal({"run", "quickstart", "--target=etcd", "--binary=etcd"});
  EXPECT_EQ(ended.exit_code, 254);
  EXPECT_TRUE(has_parts(ended.err, {"3.3.25", "3.4 or newer"})) << ended.err;
}

TEST(ShippedReleases, HaveAMinimumUnlessTheProgramIsOursOrTheUsers) {
  for (const std::string& name : yaml_files(ORDEAL_CONFIGS "/targets")) {
    const bool is_released = !name.starts_with("raft") && !name.starts_with("maelstrom");
    EXPECT_EQ(load_target(name, ORDEAL_CONFIGS).version.has_value(), is_released) << name;
  }
}

TEST(ShippedReleases, OfEtcdRaiseAnAlarmForAHashMismatchInEachWording) {
  const Target etcd = load_target("etcd", ORDEAL_CONFIGS);
  const AlarmMatcher alarms(etcd.log_alarms, etcd.log_alarm_patterns);
  for (const auto& [line, is_alarm] :
       {std::pair("W | etcdserver: hash 11 at revision 7 from member 8e9e05c52164694d, expected hash 12", true),
        {"W | etcdserver: mismatched hashes 11 and 12 for revision 7", true},
        {R"({"msg":"same compact revision then hashes must match"})", true},
        {R"({"msg":"found hash mismatch"})", true},
        {"W | etcdserver: hash-kv error \"context deadline exceeded\" on peer at revision 7", false}})
    EXPECT_EQ(alarms.find(line, /*continues_line=*/false) != std::string::npos, is_alarm) << line;
}

}  // namespace
}  // namespace ordeal::harness
