#include "harness/cluster/sandbox/isolation.h"

#include <fmt/format.h>
#include <re2/re2.h>
#include <sys/socket.h>

#include "harness/cluster/builds/find_binary.h"
#include "harness/cluster/probes/probe_cache.h"
#include "harness/spec/target/capabilities.h"
#include "nemesis/inject/clock/clock_patch.h"
#include "nemesis/inject/disk/disk_filter.h"
#include "nemesis/inject/network/ipv4_packet.h"
#include "nemesis/inject/network/socket_name.h"

namespace ordeal::harness {
namespace {

// The cache keeps no empty result, hence the prefix.
std::string cached_reason(const std::string& name, const std::function<std::string()>& why_not) {
  return cached_probe("why no " + name, {}, [&] { return ">" + why_not(); }).substr(1);
}

// A probe that crashed says nothing about the machine.
std::string reason_in(const Probe& probe) {
  return probe.works || probe.crashed ? "" : probe.detail + "; " + probe.cure;
}

const std::string& why_no_relay() {
  static const std::string why = cached_reason("relay", [] { return reason_in(probe_relay()); });
  return why;
}

// The declaration covers the target's own program and variants beside it, such as mutants, and no adapter or command.
bool is_self_contained(const Target& target, const std::filesystem::path& binary) {
  const auto own = find_binary(target.binary, std::filesystem::read_symlink("/proc/self/exe").parent_path());
  std::error_code missing;
  return target.is_self_contained && own && binary.filename().native().starts_with(own->filename().native()) &&
         equivalent(binary.parent_path(), own->parent_path(), missing) && sends_requests(target) &&
         target.client.kind != ClientKind::adapter;
}

}  // namespace

const std::string& why_no_namespaces() {
  static const std::string why = chosen_isolation == Isolation::none
                                     ? "--isolation none disables namespaces; omit it"
                                     : cached_reason("sandbox", [] { return reason_in(probe_sandbox()); });
  return why;
}

const MachineGaps& machine_gaps() {
  static const MachineGaps gaps = [] {
    const bool is_isolated = why_no_namespaces().empty();
    MachineGaps all{{Facility::namespaces, why_no_namespaces()},
                    {Facility::partitions, is_isolated ? "" : why_no_relay()},
                    {Facility::packets,
                     is_isolated ? cached_reason("queue", [] { return reason_in(probe_packets()); }) : why_no_relay()},
                    {Facility::clocks, cached_reason("clocks", nemesis::why_no_clock_control)},
                    {Facility::disks, cached_reason("disks", nemesis::why_no_disk_filter)}};
    std::erase_if(all, [](const auto& gap) { return gap.second.empty(); });
    return all;
  }();
  return gaps;
}

SandboxNetwork network_for(const Target& target, const std::filesystem::path& binary) {
  const std::string& why = why_no_namespaces();
  if (why.empty()) return SandboxNetwork::own;
  if (const std::string_view need = need_for_namespaces(target); !need.empty())
    throw SandboxError(fmt::format("target {} needs namespaces for {}", target.name, need), why);
  if (chosen_isolation == Isolation::required ||
      (chosen_isolation == Isolation::automatic && !is_self_contained(target, binary))) {
    throw SandboxError(why,
                       "or pass `--isolation optional` to run the nodes as ordinary processes, which share the "
                       "network of this machine");
  }
  why_no_relay();  // while the process has a single thread
  return SandboxNetwork::loopback;
}

bool can_relay() {
  return why_no_relay().empty();
}

void require_free_port(const SandboxNode& node, const std::string& endpoint) {
  std::uint16_t port = 0;
  if (!RE2::PartialMatch(endpoint, R"(:(\d+))", &port)) return;
  const os::Descriptor trial(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int on = 1;
  ::setsockopt(trial.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  const nemesis::SocketName name({nemesis::ipv4_number(node.address.c_str()), port}, AF_INET);
  if (::bind(trial.get(), name.get(), name.size()) == 0 || errno != EADDRINUSE) return;
  throw SandboxError(fmt::format("{}: another program on this machine listens on port {}", node.name, port),
                     "stop it, or change the port in the target file, because the nodes have no namespaces");
}

}  // namespace ordeal::harness
