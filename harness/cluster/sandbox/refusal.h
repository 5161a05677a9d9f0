// Explains why a kernel refuses a sandbox: which step failed, why, and what helps. Pure, except for the sysctl reader.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "harness/cluster/sandbox/sandbox.h"

namespace ordeal::harness {

enum class SandboxStep : std::int32_t {
  create_namespaces,
  map_user,
  make_mounts_private,
  mount_proc,
  mount_run,
  write_hosts,
  bind_hosts,
  set_host_name,
  raise_loopback,
  start_harness,
  claim_addresses,
};

// Reads a sysctl such as "kernel.unprivileged_userns_clone"; nullopt: this kernel does not have it.
using SysctlReader = std::function<std::optional<std::string>(const std::string& name)>;
std::optional<std::string> read_sysctl(const std::string& name);

struct SandboxRefusal {
  SandboxStep step = SandboxStep::create_namespaces;
  int error = 0;                // errno
  bool user_namespace = false;  // it was tried with a user namespace, which is needed without CAP_SYS_ADMIN
};

SandboxError explain(const SandboxRefusal& refusal, const SysctlReader& sysctl);

}  // namespace ordeal::harness
