// Bundles and bisection, on a script around raftd whose "bug" is a log line. They run in real time, because only
// such a run redacts its logs, and bisect has no other mode.

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

class ReportUpstream : public OrdealRunsOnClusters {
 protected:
  void SetUp() override {
    OrdealRunsOnClusters::SetUp();
    fs::create_directory(folder_ / "project");
    write_all(folder_ / "project/server", "#!/bin/sh\n. \"$(dirname \"$0\")/code.sh\"\nexec raftd \"$@\"\n");
    write_all(folder_ / "project/code.sh", "echo BUG in the log\n");
    write_all(
        folder_ / "project/t.yaml",
        "extends: raftd\nbinary: ${here}/server\nlog-alarms: [BUG]\nauth: {bearer: literal-secret}\n"
        "files: {token.json: '${captured.token}', a.conf: password = file-secret}\n"
        "environment: {DB_PASS: env-secret, URL: 'pg://u:url-secret@db', DB_PASSWORD: dirname}\n"
        "setup: [{when: before-start, at: first, command: [printenv, TOKEN], capture: {token: {matches: '(.+)'}}}]\n"
        "calibration: {startup: 100ms, failover: 500ms, rate: 1000}\n");
    write_all(folder_ / "s.yaml",
              "name: s\ndescription: s\nnodes: 1\nsteps: [await: {leader: L}, invoke: {at: L, write: 1}]\n");
    shell("chmod +x project/server");
    ::setenv("PATH", (fs::path(ORDEAL_PROGRAM).parent_path().string() + ":" + std::getenv("PATH")).c_str(), 1);
    ::setenv("TOKEN", "captured-secret", 1);
  }

  bool shell(const std::string& command) const {
    return std::system(("cd '" + folder_.string() + "' && " + command).c_str()) == 0;
  }
};

TEST_F(ReportUpstream, ABundleReplaysWithoutItsOriginAndHasNoLocalPathOrSecret) {
  write_all(folder_ / "project/code.sh", R"(echo BUG in the log; cat token.json; echo; echo $DB_PASS $URL
for argument; do shift; case $argument in --pass*) ;; *) set -- "$@" "$argument";; esac; done
)");
  shell("echo 'extra-args: [--passphrase=flag-secret, \"--passfile=${here}/password\"]' >> project/t.yaml");
  write_all(folder_ / "project/password", "changeme\n");
  const Finished run = ordeal({"scenario", "./s.yaml", "--target", "project/t.yaml", "--run-dir", "run", "--compact"});
  ASSERT_EQ(run.exit_code, 1) << run.out << run.err;
  EXPECT_FALSE(shell("grep -r -e -secret --include '*.log' --include '*.html' run"));
  ordeal({"replay", "run", "--times", "1"});
  const Finished report = ordeal({"report", "run", "--bundle", "--to", "bug.tar.gz"});
  ASSERT_EQ(report.exit_code, 0) << report.err;
  ASSERT_TRUE(
      shell("rm -r project run && tar xf bug.tar.gz && test -s bug/history.jsonl -a -s bug/nodes/n1/stdout.log"));
  EXPECT_FALSE(shell("grep -r -e -secret -e changeme -e \"$PWD\" bug"));
  const std::string issue = read_all(folder_ / "bug/ISSUE.md");
  for (const char* part :
       {"BUG in the log", "3. Send the write x = 1 to L. → ok", "failed 1 of 1", "ordeal replay bug.tar.gz"})
    EXPECT_TRUE(contains(issue, part)) << part << " in " << issue;
  EXPECT_TRUE(contains(report.err, "NOT overwritten where it may mean something else, in: files/1/server."))
      << report.err;
  const Finished preview = ordeal({"replay", "bug.tar.gz", "--dry-run"});
  EXPECT_EQ(preview.exit_code, 0);
  const Finished unasked = ordeal({"replay", "bug.tar.gz", "--times", "1"});
  EXPECT_EQ(unasked.exit_code, 254);
  EXPECT_TRUE(contains(unasked.err, "nothing was executed")) << unasked.err;
  const Finished replay = ordeal({"replay", "bug.tar.gz", "--times", "1", "--trust"});
  for (const std::string& text : {preview.out, replay.err})
    EXPECT_TRUE(contains(text, "setup.command: printenv TOKEN")) << text;
  EXPECT_TRUE(contains(replay.out, "(same as the recorded run)")) << replay.out << replay.err;
  EXPECT_EQ(ordeal({"check", "bug"}).exit_code, 1);
}

TEST_F(ReportUpstream, BisectUsesTheCampaignsBuildAndSkipsBrokenCommitsAndOtherFailures) {
  if (!shell("git --version")) GTEST_SKIP() << "git is not installed";
  ASSERT_TRUE(
      shell("cd project && git init -q && for code in true '(' 'echo BUG elsewhere' 'echo BUG in the log'; do "
            "echo \"$code\" > code.sh; git add .; git -c user.name=t -c user.email=t@t commit -qm \"$code\"; done"));
  write_all(folder_ / "c.yaml",
            "name: c\nseeds: [1]\nplans: [{scenario: ./s.yaml}]\nbuilds: [{name: main, target: project/t.yaml, "
            "repository: project, revision: HEAD, command: sh -n code.sh, binary: server}]\n");
  const Finished campaign = ordeal({"campaign", "c.yaml"});
  ASSERT_EQ(campaign.exit_code, 1) << campaign.out << campaign.err;
  shell("ln -s store/campaigns/c/*/00001 run");
  const Finished bisect =
      ordeal({"bisect", "run", "--good", "HEAD~3", "--bad", "HEAD", "--max-replays", "1", "--jobs", "2"});
  EXPECT_EQ(bisect.exit_code, 2);
  EXPECT_TRUE(contains(bisect.out, "skipped commits leave 3 candidates")) << bisect.out << bisect.err;
  EXPECT_TRUE(contains(bisect.err, "a different failure") && contains(bisect.err, "full log")) << bisect.err;
}

}  // namespace
}  // namespace ordeal::harness
