// `ordeal` as a user runs it: the real program in a folder of its own; its output goes to files. For tests; from the
// main thread only.

#pragma once

#include <fcntl.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <functional>
#include <set>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

#include "harness/cli/testing/cluster_needs.h"
#include "harness/cli/testing/simulated.h"
#include "harness/report/testing/text_parts.h"
#include "nemesis/inject/testing/machine_needs.h"

namespace ordeal::harness {

namespace fs = std::filesystem;
using Words = std::vector<std::string>;

inline constexpr const char* plan_text = R"(name: short
target: raftd
nodes: 3
duration: 6s
clients: 6
timeout: 1s
workload: {name: register, keys: 3, operations-per-key: 200}
nemesis:
  interval: 1s
  duration: 300ms..1500ms
  max-concurrent: 2
  faults:
    - partition: {kinds: [isolate-one, isolate-leader, halves]}
    - kill: {targets: [one, leader]}
    - pause: {targets: [one, leader], duration: 200ms..1s}
)";

struct Finished {
  int exit_code = -1;  // 128 + n of signal n
  std::string out;
  std::string err;
};

inline std::string read_all(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  std::stringstream text;
  text << in.rdbuf();
  return text.str();
}

inline void write_all(const fs::path& file, const std::string& text) {
  std::ofstream(file, std::ios::binary) << text;
}

// A running `ordeal`; its output goes to files.
class Ordeal {
 public:
  // `before_exec` runs in the child; if it returns false, the child ends with 99.
  Ordeal(const fs::path& folder, const Words& words, const std::function<bool()>& before_exec = {}) {
    static int started = 0;
    const std::string stem = "output-" + std::to_string(started++);
    out_ = folder / (stem + ".out");
    err_ = folder / (stem + ".err");
    std::vector<char*> argv;
    static const std::string program = ORDEAL_PROGRAM;
    argv.push_back(const_cast<char*>(program.c_str()));
    for (const std::string& word : words) argv.push_back(const_cast<char*>(word.c_str()));
    argv.push_back(nullptr);
    pid_ = ::fork();
    if (pid_ != 0) return;
    ::dup2(::open(out_.c_str(), O_WRONLY | O_CREAT, 0600), STDOUT_FILENO);
    ::dup2(::open(err_.c_str(), O_WRONLY | O_CREAT, 0600), STDERR_FILENO);
    if (::chdir(folder.c_str()) != 0 || (before_exec && !before_exec())) ::_exit(99);
    ::execv(program.c_str(), argv.data());
    ::_exit(98);
  }
  ~Ordeal() {
    if (pid_ <= 0) return;
    ::kill(pid_, SIGKILL);
    ::waitpid(pid_, nullptr, 0);
  }
  Ordeal(const Ordeal&) = delete;
  Ordeal& operator=(const Ordeal&) = delete;

  pid_t pid() const { return pid_; }
  std::string out() const { return read_all(out_); }
  std::string err() const { return read_all(err_); }
  bool running() {
    int status = 0;
    if (pid_ <= 0 || ::waitpid(pid_, &status, WNOHANG) == 0) return pid_ > 0;
    finish_with(status);
    return false;
  }

  // Waits until it has printed `text` on standard output or error, or has ended.
  void await_text(const std::string& text) {
    while (running() && !contains(out() + err(), text)) std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }

  Finished wait() {
    int status = 0;
    if (pid_ > 0) {
      ::waitpid(pid_, &status, 0);
      finish_with(status);
    }
    finished_.out = read_all(out_);
    finished_.err = read_all(err_);
    return finished_;
  }

 private:
  void finish_with(int status) {
    pid_ = -1;
    finished_.exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  }

  fs::path out_, err_;
  pid_t pid_ = -1;
  Finished finished_;
};

// Every process whose command line names this folder, as /proc shows it.
inline std::set<std::string> processes_below(const fs::path& folder) {
  std::set<std::string> found;
  for (const auto& entry : fs::directory_iterator("/proc")) {
    const std::string pid = entry.path().filename().string();
    if (pid.find_first_not_of("0123456789") != std::string::npos) continue;
    std::string command = read_all(entry.path() / "cmdline");
    for (char& c : command) c = c == '\0' ? ' ' : c;
    if (command.find(folder.string()) != std::string::npos) found.insert(pid + " " + command);
  }
  return found;
}

// Those that are still there after they had ten seconds to end.
inline std::set<std::string> processes_left_below(const fs::path& folder) {
  for (int attempt = 0; attempt < 500 && !processes_below(folder).empty(); ++attempt) {
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  return processes_below(folder);
}

class OrdealRuns : public testing::Test {
 protected:
  void SetUp() override {
    std::string name = (fs::temp_directory_path() / "ordeal-test-XXXXXX").string();
    ASSERT_NE(::mkdtemp(name.data()), nullptr);
    folder_ = name;
    write_all(folder_ / "short.yaml", plan_text);
  }
  void TearDown() override {
    if (HasFailure()) {
      fprintf(stderr, "kept for inspection: %s\n", folder_.c_str());
    } else {
      fs::remove_all(folder_);
    }
  }

  Finished ordeal(const Words& words, const std::function<bool()>& before_exec = {}) {
    return Ordeal(folder_, words, before_exec).wait();
  }
  static Words with(Words words, const Words& more) {
    words.insert(words.end(), more.begin(), more.end());
    return words;
  }

  fs::path folder_;
};

// The same for tests that start nodes. They are skipped with a message if the machine cannot make a sandbox.
class OrdealRunsOnClusters : public OrdealRuns {
 protected:
  void SetUp() override {
    OrdealRuns::SetUp();
    ORDEAL_SKIP_UNLESS_POSSIBLE(why_no_clusters());
  }
};

// The same in virtual time. A simulated request is expensive, so the plan has a rate.
class OrdealRunsSimulated : public OrdealRunsOnClusters {
 protected:
  void SetUp() override {
    OrdealRunsOnClusters::SetUp();
    write_all(folder_ / "short.yaml", std::string(plan_text) + "rate: 100\n");
  }

  Finished ordeal(const Words& arguments) { return OrdealRuns::ordeal(simulated(arguments)); }
};

}  // namespace ordeal::harness
