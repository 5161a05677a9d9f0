// The files that released versions wrote must still open in this one. testdata/released/ has a folder for each version,
// named by its commit: a run folder, and its history in every format.

#include <gtest/gtest.h>
#include <sys/wait.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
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
    for (const auto& version : fs::directory_iterator(RELEASED)) versions_.push_back(version.path());
    ASSERT_FALSE(versions_.empty());
  }
  void TearDown() override { fs::remove_all(scratch_); }

  // Unpacks the version's only run folder.
  fs::path run_folder(const fs::path& version) const {
    const fs::path into = scratch_ / version.filename();
    fs::create_directory(into);
    EXPECT_EQ(shell("tar -C " + quoted(into) + " -xzf " + quoted(version / "run-folder.tar.gz")).exit_code, 0);
    return fs::directory_iterator(into)->path();
  }

  fs::path scratch_;
  std::vector<fs::path> versions_;
};

TEST_F(EarlierVersions, RunFoldersAreJudgedAndReportedAsTheyWere) {
  for (const fs::path& version : versions_) {
    SCOPED_TRACE(version);
    const fs::path folder = run_folder(version);
    const Finished report = shell(ordeal("report " + quoted(folder)));
    EXPECT_EQ(report.exit_code, 0) << report.said;
    const Finished check = shell(ordeal("check " + quoted(folder)));
    EXPECT_EQ(check.exit_code, 0) << check.said;
    for (const std::string part :
         {"linearizable: 244 operations on 5 keys", "no conflict in 78 status responses from 3 nodes",
          "150 operations succeeded under load, 3 of 4 faults took effect", "kill leader"}) {
      EXPECT_NE(check.said.find(part), std::string::npos) << part << " in\n" << check.said;
    }
    EXPECT_TRUE(fs::exists(folder / "report.html"));
  }
}

TEST_F(EarlierVersions, HistoriesOfEachFormHoldTheSameEvents) {
  for (const fs::path& version : versions_) {
    SCOPED_TRACE(version);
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
