#include "harness/cluster/launch.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/close_range.h>
#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <string_view>
#include <tuple>

#include "harness/cluster/cluster_error.h"
#include "nemesis/inject/disk/disk_filter.h"

namespace ordeal::harness {

namespace {

enum class LaunchStep { execute, connect_output, enter_namespaces, enter_folder, watch_disk, be_traced };

// What a child that could not become the program tells its parent.
struct FailedStep {
  LaunchStep step = LaunchStep::execute;
  int error = 0;
};

const char* describe(LaunchStep step) {
  switch (step) {
    case LaunchStep::connect_output:
      return "cannot redirect its input and output";
    case LaunchStep::enter_namespaces:
      return "cannot enter the node's namespaces";
    case LaunchStep::enter_folder:
      return "cannot change to the node directory";
    case LaunchStep::watch_disk:
      return "cannot intercept its system calls, which disk faults require (see `ordeal doctor`)";
    case LaunchStep::be_traced:
      return "cannot be traced";
    default:
      return "cannot be executed";
  }
}

// The signal mask and ignored signals would otherwise survive exec.
void restore_signals() {
  struct sigaction by_default {};
  by_default.sa_handler = SIG_DFL;
  for (int signal = 1; signal < NSIG; ++signal) ::sigaction(signal, &by_default, nullptr);
  sigset_t none;
  ::sigemptyset(&none);
  ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
}

bool connect_output(const Launch& launch) {
  const int nothing = ::open("/dev/null", O_RDONLY);
  if (nothing < 0 || (nothing != STDIN_FILENO && ::dup2(nothing, STDIN_FILENO) < 0)) return false;
  return ::dup2(launch.output[0], STDOUT_FILENO) >= 0 && ::dup2(launch.output[1], STDERR_FILENO) >= 0;
}

void close_others_on_exec() {
  if (::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC) == 0) return;
  // For kernels before 5.11.
  for (int other = STDERR_FILENO + 1; other < 65536; ++other) ::fcntl(other, F_SETFD, FD_CLOEXEC);
}

// What the child does after fork; returns only if it fails. Only async-signal-safe calls, since the harness has other
// threads. That rules out Boost.Process's launcher, which allocates there.
FailedStep become_node(const Launch& launch, char* const* arguments, char* const* environment) {
  ::setsid();  // cannot fail: a forked child leads no process group
  restore_signals();
  if (!connect_output(launch)) return {LaunchStep::connect_output, errno};
  if (launch.node.network_namespace >= 0)
    if (const int error = enter_node(launch.node); error != 0) return {LaunchStep::enter_namespaces, error};
  if (::chdir(launch.working_folder.c_str()) != 0) return {LaunchStep::enter_folder, errno};
  close_others_on_exec();
  if (launch.disk_socket >= 0)
    if (const int error = nemesis::install_disk_filter(launch.disk_socket); error != 0)
      return {LaunchStep::watch_disk, error};
  if (launch.at_first_instruction && ::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) != 0)
    return {LaunchStep::be_traced, errno};
  ::execve(launch.executable.c_str(), arguments, environment);
  return {LaunchStep::execute, errno};
}

// The environment as NAME=VALUE: that of the harness, with the program's own additions.
class Environment {
 public:
  explicit Environment(const std::map<std::string, std::string>& own) {
    for (char** variable = ::environ; *variable != nullptr; ++variable) {
      const std::string_view text(*variable);
      if (!own.contains(std::string(text.substr(0, text.find('='))))) pointers_.push_back(*variable);
    }
    for (const auto& [name, value] : own) texts_.push_back(name + '=' + value);
    for (std::string& text : texts_) pointers_.push_back(text.data());
    pointers_.push_back(nullptr);
  }
  char* const* pointers() const { return pointers_.data(); }

 private:
  std::vector<std::string> texts_;
  std::vector<char*> pointers_;
};

// Waits for the stop that exec causes in a traced program, calls at_first_instruction, and lets the program run.
void meet(pid_t child, const Launch& launch) {
  int status = 0;
  while (::waitpid(child, &status, __WALL) < 0 && errno == EINTR) continue;
  if (!WIFSTOPPED(status)) {  // somebody killed it, and waitpid() has collected it
    throw ClusterError(fmt::format("{}: was killed before it started executing", launch.executable.native()));
  }
  try {
    ::ptrace(PTRACE_SETOPTIONS, child, nullptr, PTRACE_O_EXITKILL);  // in case this thread ends meanwhile
    launch.at_first_instruction(child);
    if (::ptrace(PTRACE_DETACH, child, nullptr, nullptr) == 0) return;
    throw std::runtime_error(fmt::format("cannot detach from the process: {}", std::strerror(errno)));
  } catch (const std::exception& error) {
    ::kill(child, SIGKILL);
    ::waitpid(child, nullptr, __WALL);
    throw ClusterError(fmt::format("{}: {}", launch.executable.native(), error.what()));
  }
}

ClusterError error_of(const Launch& launch, FailedStep failed) {
  return ClusterError(
      fmt::format("{}: {}: {}", launch.executable.native(), describe(failed.step), std::strerror(failed.error)));
}

// The child reports a failure through a pipe, which its exec closes otherwise.
pid_t spawn(const Launch& launch) {
  const Environment environment(launch.environment);
  std::vector<char*> arguments{const_cast<char*>(launch.executable.c_str())};
  for (const std::string& argument : launch.arguments) arguments.push_back(const_cast<char*>(argument.c_str()));
  arguments.push_back(nullptr);

  std::array<int, 2> report{};
  if (::pipe2(report.data(), O_CLOEXEC) != 0) throw error_of(launch, {.error = errno});
  const pid_t child = ::fork();
  if (child == 0) {
    const FailedStep failed = become_node(launch, arguments.data(), environment.pointers());
    std::ignore = ::write(report[1], &failed, sizeof failed);
    ::_exit(127);
  }
  FailedStep failed{.error = errno};
  ::close(report[1]);
  ssize_t got = 0;
  while ((got = ::read(report[0], &failed, sizeof failed)) < 0 && errno == EINTR) continue;
  ::close(report[0]);
  if (child > 0 && got == 0) return child;
  if (child > 0) ::waitpid(child, nullptr, __WALL);
  throw error_of(launch, failed);
}

}  // namespace

pid_t launch(const Launch& launch) {
  const pid_t child = spawn(launch);
  if (launch.at_first_instruction) meet(child, launch);
  return child;
}

}  // namespace ordeal::harness
