#include "harness/cluster/groups/supervisor.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "harness/cluster/nodes/process_table.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/target/roles.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

// ordeal sends the stop signal to every process of a node, so the supervisor only has to wait.
volatile std::sig_atomic_t node_is_stopping = 0;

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
  std::optional<int> reap() {
    const std::optional<int> status = process ? process->wait_status() : std::nullopt;
    if (!status) return std::nullopt;
    process.reset();
    next_start = std::chrono::steady_clock::now() + std::chrono::milliseconds(500);
    if (WIFSIGNALED(*status) && WTERMSIG(*status) == SIGKILL) return std::nullopt;
    fmt::print(stderr, "the role {} ended: {}\n", name, os::describe_status(*status));
    const bool may_exit = node_is_stopping != 0 || std::ranges::count(command, restart_assignment) > 0;
    return may_exit && !os::is_crash(*status) ? std::nullopt : status;
  }
};

int run_roles(std::vector<SupervisedRole> roles, const std::filesystem::path& node_directory) {
  while (true) {
    std::vector<pollfd> running;
    for (SupervisedRole& role : roles) {
      if (const auto status = role.reap()) return *status;
      role.start_if_due(node_directory);
      if (role.process) running.push_back({role.process->pollable(), POLLIN, 0});
    }
    if (running.empty() && node_is_stopping != 0) return 0;
    ::poll(running.data(), running.size(), running.size() == roles.size() ? -1 : 50);
  }
}

}  // namespace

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
