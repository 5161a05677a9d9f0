#include "harness/cluster/groups/supervisor.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "harness/cluster/nodes/process_table.h"
#include "harness/record/logs/log_marks.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/target/roles.h"
#include "os/descriptor.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

// ordeal sends the stop signal to every process of a node, so the supervisor only has to wait.
volatile std::sig_atomic_t node_is_stopping = 0;

constexpr const char* killed_processes_file = "killed.txt";

struct SupervisedRole {
  std::string name;
  std::vector<std::string> command{"env"};
  std::optional<os::Process> process{};
  std::chrono::steady_clock::time_point next_start{};

  void start_if_due(const std::filesystem::path& node_directory) {
    if (process || node_is_stopping != 0 || std::chrono::steady_clock::now() < next_start ||
        exists(hold_file(node_directory, name)))
      return;
    process.emplace(
        os::Command{.arguments = command, .output = STDOUT_FILENO, .errors = STDERR_FILENO, .own_session = false});
  }

  // Returns the wait status if the role has exited in a way that ends the node.
  std::optional<int> reap(const std::filesystem::path& node_directory) {
    const std::optional<int> status = process ? process->wait_status() : std::nullopt;
    if (!status) return std::nullopt;
    const std::string killed = os::open_file(node_directory / killed_processes_file).read_rest();
    const bool was_killed_by_fault = killed.find(fmt::format(" {} ", process->pid())) != std::string::npos;
    process.reset();
    next_start = std::chrono::steady_clock::now() + std::chrono::milliseconds(500);
    if (was_killed_by_fault && !os::is_crash(*status)) return std::nullopt;
    const bool has_crashed = os::is_crash(*status) || (WIFSIGNALED(*status) && WTERMSIG(*status) == SIGKILL);
    const bool restarts = !has_crashed && node_is_stopping == 0 && std::ranges::count(command, restart_assignment) > 0;
    // Only the log shows whether a plain exit status follows a panic (crash_lines.h).
    const std::string line =
        fmt::format("the role {} ended: {}{}\n", name, os::describe_status(*status), restarts ? role_restart_mark : "");
    std::fputs(line.c_str(), stderr);
    if (restarts) ::dprintf(STDOUT_FILENO, "%s", line.c_str());
    return restarts || (node_is_stopping != 0 && !has_crashed) ? std::nullopt : status;
  }
};

int run_roles(std::vector<SupervisedRole> roles, const std::filesystem::path& node_directory) {
  while (true) {
    std::vector<pollfd> running;
    for (SupervisedRole& role : roles) {
      if (const auto status = role.reap(node_directory)) return *status;
      role.start_if_due(node_directory);
      if (role.process) running.push_back({role.process->pollable(), POLLIN, 0});
    }
    if (running.empty() && node_is_stopping != 0) return 0;
    ::poll(running.data(), running.size(), running.size() == roles.size() ? -1 : 50);
  }
}

}  // namespace

void announce_kill(const std::filesystem::path& node_directory, const std::vector<pid_t>& processes) {
  os::open_file(node_directory / killed_processes_file, O_WRONLY | O_CREAT | O_APPEND)
      .write_all(fmt::format(" {} \n", fmt::join(processes, " ")));
}

int supervise_roles(const std::vector<std::string>& arguments) {
  const char* directory = std::getenv(std::string(node_mark).c_str());
  if (directory == nullptr || arguments.empty() || !arguments.front().starts_with(role_assignment))
    throw ConfigError("supervise: only ordeal itself runs this command, for a target with `roles`");
  std::vector<SupervisedRole> roles;
  for (const std::string& argument : arguments) {
    if (argument.starts_with(role_assignment)) roles.push_back({argument.substr(role_assignment.size())});
    roles.back().command.push_back(argument);
  }
  for (const int signal : {SIGTERM, SIGINT, SIGQUIT, SIGHUP, SIGUSR1, SIGUSR2})
    std::signal(signal, [](int) { node_is_stopping = 1; });
  const int status = run_roles(std::move(roles), directory);
  if (WIFSIGNALED(status)) {
    std::signal(WTERMSIG(status), SIG_DFL);
    std::raise(WTERMSIG(status));
  }
  return WEXITSTATUS(status);
}

}  // namespace ordeal::harness
