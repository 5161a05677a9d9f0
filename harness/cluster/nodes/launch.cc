#include "harness/cluster/nodes/launch.h"

#include <fcntl.h>
#include <linux/close_range.h>
#include <re2/re2.h>
#include <sched.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <string>
#include <utility>

#include "harness/cluster/builds/container.h"
#include "harness/cluster/nodes/process_table.h"
#include "harness/cluster/sandbox/init.h"
#include "harness/cluster/sandbox/private_home.h"
#include "nemesis/inject/disk/disk_filter.h"

namespace ordeal::harness {

namespace {

void close_others_on_exec() {
  if (::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC) == 0) return;
  // For kernels before 5.11.
  for (int other = STDERR_FILENO + 1; other < 65536; ++other) ::fcntl(other, F_SETFD, FD_CLOEXEC);
}

}  // namespace

// A server may log its environment, and CI publishes its logs.
std::map<std::string, std::string> inherited_by_nodes() {
  static const RE2 is_needed(
      R"(PATH|HOME|USER|LOGNAME|SHELL|TERM|TZ|TMPDIR|LANG|LANGUAGE|(LC|LD|XDG|SSL_CERT|MALLOC|GLIBC|GCOV|LLVM)_\w+|\w+SAN_OPTIONS|)"
      R"(GO(COVERDIR|DEBUG|GC|MAXPROCS|MEMLIMIT|RACE|TRACEBACK)|CLASSPATH|_?(JAVA|JDK)_\w+|PYTHON\w+|VIRTUAL_ENV|)"
      R"((PYENV|CONDA|RUST|DOTNET|ERL|NODE|GEM)_\w+|RUBY(LIB|OPT)|PERL5LIB)");
  std::map<std::string, std::string> variables;
  for (char** variable = ::environ; *variable != nullptr; ++variable) {
    const std::string name(*variable, std::strcspn(*variable, "="));
    if (RE2::FullMatch(name, is_needed)) variables.emplace(name, std::getenv(name.c_str()));
  }
  return variables;
}

os::Process launch(os::Command command, const SandboxNode& node, int disk_socket) {
  const auto enter_image = node.container ? node.container->adapt(command) : nullptr;
  const int home = node.private_home ? node.private_home->mount_namespace() : -1;
  // Entering a mount namespace resets the working directory.
  const std::string directory =
      home < 0 ? "" : (std::filesystem::current_path() / std::exchange(command.directory, {})).native();
  command.group_dies_with_parent = !loopback_subnet().empty();  // in case init is killed together with the harness
  const auto mark = command.environment.find(std::string(node_mark));
  const rlimit locks{mark == command.environment.end() ? RLIM_INFINITY : limit_mark_of(mark->second), RLIM_INFINITY};
  command.before_exec = [&]() -> const char* {
    ::setrlimit(RLIMIT_LOCKS, &locks);
    if (home >= 0 && ::setns(home, CLONE_NEWNS) != 0) return "cannot enter the private home directory";
    if (home >= 0 && ::chdir(directory.c_str()) != 0) return "cannot change to its working directory";
    errno = node.network_namespace < 0 ? 0 : enter_node(node);
    if (errno != 0) return "cannot enter the node's namespaces";
    if (const char* step = enter_image ? enter_image() : nullptr) return step;
    close_others_on_exec();
    errno = disk_socket < 0 ? 0 : nemesis::install_disk_filter(disk_socket);
    return errno == 0 ? nullptr : "cannot intercept its system calls, which disk faults require (see `ordeal doctor`)";
  };
  return os::Process(command);
}

}  // namespace ordeal::harness
