#include "harness/cluster/sandbox/refusal.h"

#include <gtest/gtest.h>

#include <cerrno>
#include <map>

namespace ordeal::harness {
namespace {

struct Case {
  SandboxRefusal refusal;
  std::map<std::string, std::string> sysctls;
  std::string message;
};

TEST(Refusal, NamesTheStepTheReasonAndWhatHelps) {
  constexpr auto create = SandboxStep::create_namespaces;
  const std::string no_user = "sandbox: cannot create user, mount, PID, network, UTS and IPC namespaces: ";
  const std::string no_root = "sandbox: cannot create mount, PID, network, UTS and IPC namespaces: ";
  const Case cases[] = {
      {{create, EPERM, true},
       {{"kernel.unprivileged_userns_clone", "0"}, {"kernel.apparmor_restrict_unprivileged_userns", "1"}},
       no_user + "Operation not permitted; sudo sysctl -w kernel.unprivileged_userns_clone=1, or run with sudo"},
      {{create, ENOSPC, true},
       {{"user.max_user_namespaces", "0"}},
       no_user + "No space left on device; sudo sysctl -w user.max_user_namespaces=15000, or run with sudo"},
      {{create, ENOSPC, false},
       {{"user.max_user_namespaces", "0"}, {"user.max_net_namespaces", "0"}},
       no_root + "No space left on device; sudo sysctl -w user.max_net_namespaces=15000"},
      {{create, ENOSPC, true},
       {{"user.max_user_namespaces", "99"}},
       no_user + "No space left on device; too many namespaces exist, or they are nested too deeply: raise the sysctls "
                 "user.max_*_namespaces, or run with sudo"},
      {{create, EPERM, true},
       {},
       no_user +
           "Operation not permitted; if this is a container, start it with --privileged; otherwise run with sudo"},
      {{create, EINVAL, false},
       {},
       no_root + "Invalid argument; the kernel lacks a required namespace type (CONFIG_USER_NS, CONFIG_PID_NS, "
                 "CONFIG_NET_NS, CONFIG_UTS_NS, CONFIG_IPC_NS): use a standard distribution kernel"},
      {{SandboxStep::make_mounts_private, EACCES, true},
       {{"kernel.apparmor_restrict_unprivileged_userns", "1"}},
       "sandbox: cannot make the mounts of the new mount namespace private: Permission denied; "
       "sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0, or run with sudo"},
      {{SandboxStep::make_mounts_private, EINVAL, false},
       {},
       "sandbox: cannot make the mounts of the new mount namespace private: Invalid argument; / is not a mount point; "
       "in a chroot, bind-mount the directory first: mount --bind DIR DIR && chroot DIR"},
      {{SandboxStep::mount_proc, EPERM, true},
       {{"kernel.unprivileged_userns_clone", "1"}, {"kernel.apparmor_restrict_unprivileged_userns", "0"}},
       "sandbox: cannot mount /proc: Operation not permitted; if this is a container, start it with --privileged; "
       "otherwise run with sudo"},
      {{SandboxStep::claim_addresses, EADDRNOTAVAIL, false},
       {},
       "sandbox: cannot bind an address in 127.0.0.0/8: Cannot assign requested address; the loopback interface must "
       "be up: ip link set lo up"},
      {{SandboxStep::start_harness, EAGAIN, false},
       {},
       "sandbox: cannot start the harness process: Resource temporarily unavailable; run `ordeal doctor` to test each "
       "requirement separately"},
  };
  for (const Case& c : cases) {
    const SandboxError error = explain(c.refusal, [&](const std::string& name) -> std::optional<std::string> {
      const auto found = c.sysctls.find(name);
      return found == c.sysctls.end() ? std::nullopt : std::optional(found->second);
    });
    EXPECT_EQ(error.what(), c.message);
  }
}

TEST(Refusal, SysctlsAreReadFromProc) {
  EXPECT_TRUE(read_sysctl("kernel.ostype").has_value());
  EXPECT_EQ(read_sysctl("kernel.no_such_sysctl"), std::nullopt);
}

}  // namespace
}  // namespace ordeal::harness
