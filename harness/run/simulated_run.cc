#include "harness/run/simulated_run.h"

#include <fmt/format.h>
#include <openssl/rand.h>
#include <sys/mount.h>
#include <sys/random.h>
#include <sys/wait.h>

#include <boost/algorithm/string/replace.hpp>
#include <csignal>
#include <system_error>

#include "harness/cluster/nodes/cluster_error.h"
#include "harness/cluster/nodes/node_log.h"
#include "harness/cluster/nodes/opened_files.h"
#include "harness/cluster/sandbox/isolation.h"
#include "harness/record/directory/coverage_environment.h"
#include "harness/record/history/open_sink.h"
#include "harness/record/logs/log_marks.h"
#include "harness/record/redaction/printable.h"
#include "harness/run/process/failure.h"
#include "harness/run/process/interruption.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/target/capabilities.h"
#include "os/log.h"
#include "os/sparse_copy.h"
#include "simulator/guest/guest.h"
#include "simulator/model/random_stream.h"
#include "simulator/supervisor/simulate.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

constexpr const char* fixed_run_directory = "/run/ordeal";
constexpr const char* fixed_nodes_directory = "/run/ordeal/nodes";
constexpr const char* fixed_home = "/run/ordeal-home";
constexpr const char* fixed_temporary_directory = "/run/ordeal/nodes/.tmp";

// A new tmpfs has the same inode numbers and the same order of directory entries in every run.
void mount_fixed_directories(const RunDirectory& folder) {
  fs::create_directories(folder.path() / "nodes");
  fs::create_directory(fixed_run_directory);
  if (::mount(folder.path().c_str(), fixed_run_directory, nullptr, MS_BIND, nullptr) != 0 ||
      ::mount("tmpfs", fixed_nodes_directory, "tmpfs", MS_NOSUID | MS_NODEV, "mode=755") != 0)
    throw std::system_error(errno, std::generic_category(), "deterministic mode cannot mount the run directory");
  fs::create_directory(fixed_temporary_directory);
}

// Runs in the supervisor's process.
class SimulationRecorder {
 public:
  SimulationRecorder(const RunDirectory& folder, SimulationRecord record)
      : folder_(folder), record_(std::move(record)) {
    write_file(folder_.path() / simulation_file, to_json(record_));  // in case the run is killed
  }

  void add(const simulator::TraceEvent& event) {
    const std::string_view bytes(reinterpret_cast<const char*>(&event), sizeof event);
    digest_ = simulator::mix(digest_, std::hash<std::string_view>()(bytes));
    if (++record_.events <= max_trace_events) unwritten_ += bytes;
    if (unwritten_.size() > 1 << 20) trace_->write(std::exchange(unwritten_, {}));
  }

  void finish(bool is_complete) {
    const std::unique_ptr<checker::ByteSink> trace = std::move(trace_);
    if (!trace) return;
    for (const fs::path& node : fs::directory_iterator(fixed_nodes_directory)) {
      try {
        os::Copies copies;
        if (node != fixed_temporary_directory)
          os::copy_sparse(node, folder_.path() / "nodes" / node.filename(), copies);
      } catch (const std::system_error& error) {  // the verdict matters more than the data
        os::log_warning("the data of {} was not saved: {}", node.filename().string(), error.what());
        fs::remove_all(folder_.path() / "nodes" / node.filename());
        fs::copy(node, folder_.path() / "nodes" / node.filename());  // without subdirectories
      }
    }
    ::umount2(fixed_nodes_directory, MNT_DETACH);  // or the real directory could not be removed
    trace->write(unwritten_);
    trace->finish();
    record_.is_complete = is_complete;
    record_.trace_digest = fmt::format("{:016x}", digest_);
    record_.files = hash_run_files(folder_);
    write_file(folder_.path() / simulation_file, to_json(record_));
  }

 private:
  const RunDirectory& folder_;
  SimulationRecord record_;
  std::unique_ptr<checker::ByteSink> trace_ = open_sink(folder_.path() / trace_file);
  std::string unwritten_;
  std::uint64_t digest_ = 0;
};

// OpenSSL's own generator mixes in addresses, which the harness inherits from a process with address randomization.
void take_tls_randomness_from_seed() {
  const auto fill = [](unsigned char* bytes, int size) -> int {
    return ::getrandom(bytes, static_cast<std::size_t>(size), 0) == size;
  };
  static const RAND_METHOD method{nullptr, fill, nullptr, nullptr, fill, [] { return 1; }};
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"  // its successor is a whole provider
  RAND_set_rand_method(&method);
#pragma GCC diagnostic pop
}

// Runtimes copy the environment to their heap, so even the length of a variable decides when garbage is collected.
std::string uniform_value(const std::string& name, const std::string& value) {
  if (name == "HOME") {
    fs::create_directory_symlink(fs::absolute(value), fixed_home);
    return fixed_home;
  }
  if (name != "PATH") return value;
  constexpr std::size_t length = 2000;
  std::string padded = value + ":/nonexistent";
  return padded.append(length - padded.size() % length, '/');
}

int run_as_guest(const RunDirectory& folder, const SimulationInput& input, const SimulatedCluster& cluster) try {
  std::vector<char*> original;
  for (char** variable = ::environ; *variable != nullptr; ++variable) original.push_back(*variable);
  take_tls_randomness_from_seed();
  ::clearenv();
  for (const auto& [name, value] : input.environment) ::setenv(name.c_str(), uniform_value(name, value).c_str(), 1);
  return cluster(RunDirectory(fixed_run_directory), [&] {
    ask(simulator::guest::Finish{.was_disturbed = interrupted()});
    for (char* variable : original) ::putenv(variable);
  });
} catch (const ClusterError& error) {  // it names logs, which the user finds in the real directory
  throw ClusterError(boost::replace_all_copy(std::string(error.what()), fixed_run_directory, folder.path().native()));
}

}  // namespace

// Only what is needed to find programs and libraries is inherited. Python would leave compiled modules for the next
// run, and LeakSanitizer needs ptrace.
std::map<std::string, std::string> simulated_environment() {
  std::map<std::string, std::string> variables{{"LANG", "C.UTF-8"},
                                               {"TMPDIR", fixed_temporary_directory},
                                               {"PYTHONDONTWRITEBYTECODE", "1"},
                                               {"DOTNET_EnableDiagnostics", "0"},  // its thread waits to open a FIFO
                                               {"LSAN_OPTIONS", "detect_leaks=0"},
                                               {"TZ", "UTC"}};
  for (const char* name : {"PATH", "HOME", "XDG_CACHE_HOME", "LD_LIBRARY_PATH", "PYTHONPATH", "JAVA_HOME", "CLASSPATH",
                           coverage_variable}) {
    if (const char* value = std::getenv(name); value != nullptr && *value != '\0') variables[name] = value;
  }
  return variables;
}

int run_simulated(const RunDirectory& folder, const Test& test, const SimulationRecord& start,
                  const SimulatedCluster& cluster) {
  using std::chrono::nanoseconds;
  mount_fixed_directories(folder);
  const SimulationInput& input = start.input;
  SimulationRecorder recorder(folder, start);
  simulator::Options options{.seed = test.seed(),
                             .data_directory = fixed_nodes_directory,
                             .trace = [&](const simulator::TraceEvent& event) { recorder.add(event); },
                             .finish = [&](bool was_disturbed) { recorder.finish(!was_disturbed); }};
  options.before_open = std::bind_front(&OpenedFiles::before_open, OpenedFiles(fixed_run_directory));
  const bool commands = !sends_requests(test.target.target);
  if (commands) options.client_cpu_limit = command_time_limit(test.target.target);
  std::string refusal;
  options.refused = [&](std::uint16_t host, const std::string& what) {
    const std::string node = host > 0 ? fmt::format("n{}", host) : commands ? "a test command" : "the adapter";
    refusal = fmt::format("a process of {} {} {}", node, refusal_mark, printable(what));
    if (host > 0) NodeLog(fs::path(fixed_nodes_directory) / node).mark(refusal);
  };
  if (input.branch) options.reseeds[nanoseconds(input.branch->at_ns)] = input.branch->seed;
  if (const auto& debug = input.debug)
    options.debug = {nanoseconds(debug->at_ns), static_cast<std::uint16_t>(debug->node), debug->socket};
  const auto guest = [&] { return report_failure([&] { return run_as_guest(folder, input, cluster); }); };
  const int code = report_failure([&] {
    const int status = simulator::simulate(options, guest);
    return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);  // as the sandbox reports a crash
  });
  recorder.finish(/*is_complete=*/false);  // after an error, the logs explain it
  if (code != 0 && !refusal.empty()) os::log_warning("{}; if it needs that, run it without --deterministic", refusal);
  return code;
}

}  // namespace ordeal::harness
