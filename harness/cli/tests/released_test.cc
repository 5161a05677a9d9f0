// The files that released versions wrote must still open in this one. testdata/released/ has a folder for each version,
// named by its commit: a run folder, and either its history in every format or a campaign's store.

#include <gtest/gtest.h>
#include <sys/wait.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

namespace {

namespace fs = std::filesystem;

std::string quoted(const fs::path& path) {
  return "'" + path.string() + "'";
}

std::string content(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  std::ostringstream text;
  text << in.rdbuf();
  return text.str();
}

struct Finished {
  int exit_code = -1;
  std::string said;  // on standard output and error
};

Finished shell(const std::string& command) {
  Finished finished;
  FILE* pipe = ::popen((command + " 2>&1").c_str(), "r");
  if (pipe == nullptr) return finished;
  for (int c = std::fgetc(pipe); c != EOF; c = std::fgetc(pipe)) finished.said += static_cast<char>(c);
  const int status = ::pclose(pipe);
  finished.exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : 128;
  return finished;
}

std::string ordeal(const std::string& words) {
  return quoted(ORDEAL_PROGRAM) + " " + words;
}

class EarlierVersions : public testing::Test {
 protected:
  void SetUp() override {
    std::string name = (fs::temp_directory_path() / "ordeal-released-XXXXXX").string();
    ASSERT_NE(::mkdtemp(name.data()), nullptr);
    scratch_ = name;
  }
  void TearDown() override { fs::remove_all(scratch_); }

  // Returns the only directory of the archive.
  fs::path unpacked(const std::string& version, const std::string& archive) const {
    const fs::path into = scratch_ / version;
    fs::create_directory(into);
    EXPECT_EQ(shell("tar -C " + quoted(into) + " -xzf " + quoted(fs::path(RELEASED) / version / archive)).exit_code, 0);
    return fs::directory_iterator(into)->path();
  }

  fs::path scratch_;
};

void expect_output(const std::string& arguments, int exit_code, const std::vector<std::string>& parts) {
  const Finished finished = shell(ordeal(arguments));
  EXPECT_EQ(finished.exit_code, exit_code) << finished.said;
  for (const std::string& part : parts)
    EXPECT_NE(finished.said.find(part), std::string::npos) << part << " in\n" << finished.said;
}

TEST_F(EarlierVersions, RunFoldersAreJudgedAndReportedAsTheyWere) {
  const std::pair<std::string, std::vector<std::string>> versions[] = {
      {"45ebd12",
       {"linearizable: 244 operations on 5 keys", "no conflict in 78 status responses from 3 nodes",
        "150 operations succeeded under load, 3 of 4 faults took effect", "kill leader"}},
      {"e19a105",
       {"linearizable: 318 operations on 5 keys", "no conflict in 99 status responses from 3 nodes",
        "204 operations succeeded under load, 3 of 3 faults took effect", "944 events agree"}}};
  for (const auto& [version, findings] : versions) {
    SCOPED_TRACE(version);
    const fs::path folder = unpacked(version, "run-folder.tar.gz");
    expect_output("report " + quoted(folder), 0, {});
    expect_output("check " + quoted(folder), 0, findings);
    EXPECT_TRUE(fs::exists(folder / "report.html"));
  }
}

TEST_F(EarlierVersions, CampaignStoresKeepTheirRunsAndFailures) {
  const fs::path store = unpacked("e19a105", "campaign-store.tar.gz") / "store";
  const std::string merge = "campaign merge " + quoted(store) + " --store ";
  expect_output(merge + quoted(scratch_ / "new") + " --json", 1,
                {"1 new failure; 2 of 4 runs failed, 2 passed", "linearizable/stale-read/links",
                 "stale read: n2 returned 29 for key 2", "stale read: n3 returned 41 for key 1"});
  std::ofstream(scratch_ / "known.yaml") << "[{failure: linearizable/stale-read/links}]";
  expect_output(merge + quoted(scratch_ / "known") + " --known " + quoted(scratch_ / "known.yaml"), 0, {"1 known"});
  expect_output("check " + quoted(store) + "/campaigns/night/*/00004", 1, {"linearizable/stale-read/links"});
}

TEST_F(EarlierVersions, HistoriesOfEachFormHoldTheSameEvents) {
  const fs::path version = fs::path(RELEASED) / "45ebd12";
  const fs::path again = scratch_ / "again.jsonl";
  const std::string text = shell("gzip -dc " + quoted(version / "history.jsonl.gz")).said;
  for (const std::string name : {"history.jsonl.gz", "history.ordh"}) {
    const Finished convert = shell(ordeal("convert " + quoted(version / name) + " " + quoted(again)));
    EXPECT_EQ(convert.exit_code, 0) << convert.said;
    EXPECT_EQ(content(again), text) << name;
  }
  for (const std::string name : {"history.jsonl.gz", "history.ordh", "history.edn"}) {
    const Finished check = shell(ordeal("check --model cas-register --initial nil " + quoted(version / name)));
    EXPECT_EQ(check.exit_code, 0) << check.said;
    EXPECT_NE(check.said.find("244 operations on 5 keys"), std::string::npos) << name << ":\n" << check.said;
  }
}

// A larger collection of such files, and every shipped plan, if they are in ../shared/released or $ORDEAL_RELEASED.
TEST_F(EarlierVersions, KeepTheirPromisesWhereTheyAreCollected) {
  const char* named = std::getenv("ORDEAL_RELEASED");
  const fs::path released = named != nullptr ? fs::path(named) : fs::path(ORDEAL_CONFIGS) / "../../shared/released";
  if (!fs::exists(released / "check")) GTEST_SKIP() << "no " << released / "check" << "; set ORDEAL_RELEASED";
  const Finished check =
      shell("bash " + quoted(released / "check") + " " + quoted(fs::path(ORDEAL_PROGRAM).parent_path()));
  EXPECT_EQ(check.exit_code, 0) << check.said;
}

}  // namespace
