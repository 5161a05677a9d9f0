#include "harness/cluster/sandbox/refusal.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <fstream>

namespace ordeal::harness {
namespace {

std::string refused_step(const SandboxRefusal& refusal) {
  switch (refusal.step) {
    case SandboxStep::create_namespaces:
      return refusal.user_namespace ? "create user, mount, PID, network, UTS and IPC namespaces"
                                    : "create mount, PID, network, UTS and IPC namespaces";
    case SandboxStep::map_user:
      return "map the user into the new user namespace";
    case SandboxStep::make_mounts_private:
      return "make the mounts of the new mount namespace private";
    case SandboxStep::mount_proc:
      return "mount /proc";
    case SandboxStep::mount_run:
      return "mount a tmpfs on /run";
    case SandboxStep::write_hosts:
      return "write the hosts file on the tmpfs";
    case SandboxStep::bind_hosts:
      return "mount the private hosts file over /etc/hosts";
    case SandboxStep::set_host_name:
      return "set the host name";
    case SandboxStep::raise_loopback:
      return "bring up the loopback interface";
    case SandboxStep::start_harness:
      return "start the harness process";
    case SandboxStep::claim_addresses:
      return "bind an address in 127.0.0.0/8";
  }
  return "?";
}

// A limit for namespaces that is set to zero, most likely on purpose.
std::optional<std::string> forbidding_limit(const SysctlReader& sysctl, bool user_namespace) {
  constexpr std::array limits = {"user.max_user_namespaces", "user.max_mnt_namespaces", "user.max_pid_namespaces",
                                 "user.max_net_namespaces",  "user.max_uts_namespaces", "user.max_ipc_namespaces"};
  const auto* zero = std::find_if(limits.begin() + (user_namespace ? 0 : 1), limits.end(),
                                  [&](const char* name) { return sysctl(name) == "0"; });
  return zero == limits.end() ? std::nullopt : std::optional<std::string>(*zero);
}

std::string refusal_hint(const SandboxRefusal& refusal, const SysctlReader& sysctl) {
  const bool user = refusal.user_namespace;
  const std::string or_sudo = user ? ", or run with sudo" : "";
  if (refusal.step == SandboxStep::claim_addresses) return "the loopback interface must be up: ip link set lo up";
  if (refusal.error == ENOSPC && refusal.step == SandboxStep::create_namespaces) {
    const auto limit = forbidding_limit(sysctl, user);
    if (limit) return fmt::format("sudo sysctl -w {}=15000{}", *limit, or_sudo);
    return fmt::format(
        "too many namespaces exist, or they are nested too deeply: raise the sysctls user.max_*_namespaces{}", or_sudo);
  }
  if (refusal.error == EPERM || refusal.error == EACCES) {
    if (user && sysctl("kernel.unprivileged_userns_clone") == "0")
      return "sudo sysctl -w kernel.unprivileged_userns_clone=1, or run with sudo";
    const auto apparmor = sysctl("kernel.apparmor_restrict_unprivileged_userns");
    if (user && apparmor && *apparmor != "0")
      return "sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0, or run with sudo";
    return fmt::format("if this is a container, start it with --privileged{}", user ? "; otherwise run with sudo" : "");
  }
  if (refusal.error == EINVAL && refusal.step == SandboxStep::make_mounts_private)
    return "/ is not a mount point; in a chroot, bind-mount the directory first: mount --bind DIR DIR && chroot DIR";
  if (refusal.error == EINVAL || refusal.error == ENOSYS)
    return "the kernel lacks a required namespace type (CONFIG_USER_NS, CONFIG_PID_NS, CONFIG_NET_NS, CONFIG_UTS_NS, "
           "CONFIG_IPC_NS): use a standard distribution kernel";
  return fmt::format("run `ordeal doctor` to test each requirement separately{}", or_sudo);
}

}  // namespace

std::optional<std::string> read_sysctl(const std::string& name) {
  std::string path = "/proc/sys/" + name;
  std::replace(path.begin() + 10, path.end(), '.', '/');
  std::ifstream file(path);
  std::string value;
  if (!(file >> value)) return std::nullopt;
  return value;
}

SandboxError explain(const SandboxRefusal& refusal, const SysctlReader& sysctl) {
  return SandboxError(fmt::format("sandbox: cannot {}: {}", refused_step(refusal), std::strerror(refusal.error)),
                      refusal_hint(refusal, sysctl));
}

}  // namespace ordeal::harness
