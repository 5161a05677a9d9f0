#include "harness/run/agent/agent.h"

#include <fcntl.h>
#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <sstream>
#include <string>

#include "harness/cluster/nodes/cluster_error.h"
#include "harness/cluster/sandbox/sandbox.h"
#include "harness/run/agent/agent_work.h"
#include "harness/run/agent/host_lock.h"
#include "harness/run/agent/undo_host.h"
#include "harness/run/before_start.h"
#include "harness/run/process/outlive_readers.h"
#include "nemesis/plan/schedule.h"

namespace ordeal::harness {
namespace {

using std::chrono::seconds;

constexpr seconds hello_within{60}, lock_within{15};  // an earlier run may still be undoing its changes

// The address that ssh came from, and the address and port at which it reached this host.
struct Login {
  std::string from, address;
  std::uint16_t port = 0;
};

Login login() {
  const char* connection = std::getenv("SSH_CONNECTION");  // "10.0.0.1 50000 10.0.0.2 22"
  std::istringstream words(connection == nullptr ? "" : connection);
  Login found;
  std::string its_port;
  words >> found.from >> its_port >> found.address >> found.port;
  if (!words || found.address.find(':') != std::string::npos) {
    throw ClusterError("the SSH connection does not use IPv4, which nodes require; specify the host's IPv4 address");
  }
  return found;
}

AgentTask prepare(const Frame& hello, const Login& login) {
  AgentTask task{.plan = parse_plan(hello.text("plan"), "plan", {}),
                 .target = parse_target(hello.text("target"), "target"),
                 .setup = node_setup_of(hello.fields.at("setup")),
                 .clients = login.from,
                 .folder = agent_folder()};
  task.target = with_setup(std::move(task.target), task.plan, task.setup);
  const bool rules = task.setup.uses_firewall;
  if (rules && ::geteuid() != 0) {
    throw ClusterError(
        "partitions, packet faults and faults triggered by `append` require root on the host; log in as root@HOST, or "
        "remove these faults from the plan or scenario");
  }
  require_mechanisms(task.setup.mechanisms);
  make_agent_folder();
  if (rules) prepare_rules(login.from, login.port);
  return task;
}

}  // namespace

int be_agent() {
  outlive_readers();
  // From here on standard output is standard error: nothing that is printed may get between the frames.
  const os::Descriptor to_harness(::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1));
  ::dup2(STDERR_FILENO, STDOUT_FILENO);
  FrameReader from_harness(STDIN_FILENO);
  const std::optional<Frame> hello = from_harness.next(hello_within);
  if (!hello) return 1;
  AgentTask task;
  os::Descriptor lock;
  try {
    lock = lock_host(lock_within);
    undo_host();
    const Login found = login();
    task = prepare(*hello, found);
    write_frame(to_harness, {{{"address", found.address}, {"port", found.port}}});
  } catch (const std::runtime_error& error) {
    write_frame(to_harness, {{{"error", error.what()}}});
    return 1;
  }
  const int code =
      run_in_sandbox([&]() -> int { do_agent_work(task, from_harness, to_harness); }, SandboxNetwork::of_machine);
  undo_host();
  return code;
}

}  // namespace ordeal::harness
