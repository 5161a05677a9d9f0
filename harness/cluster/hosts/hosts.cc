#include "harness/cluster/hosts/hosts.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/cluster/builds/version.h"
#include "harness/cluster/hosts/host_address.h"
#include "harness/cluster/nodes/cluster_error.h"
#include "harness/spec/plan/nemesis_section.h"

namespace ordeal::harness {
namespace {

CopiedProgram program_at(const std::filesystem::path& file) {
  const std::string sum = build_of(Target(), file).sha256;
  if (sum.empty())
    throw ClusterError(fmt::format("{}: cannot be read, so it cannot be copied to the hosts", file.native()));
  return {.file = std::filesystem::absolute(file), .sha256 = sum};
}

// The libraries that the portable archive includes, if any, and then ordeal itself.
std::vector<CopiedProgram> own_files() {
  const std::filesystem::path program = std::filesystem::read_symlink("/proc/self/exe");
  std::vector<CopiedProgram> files;
  std::error_code absent;
  for (const std::filesystem::path& file :
       std::filesystem::directory_iterator(program.parent_path().parent_path() / "lib/ordeal", absent)) {
    if (file.filename().string().find(".so.") != std::string::npos)
      files.emplace_back(program_at(file)).is_library = true;
  }
  files.push_back(program_at(program));
  return files;
}

// Each host needs an address of its own: nodes reach each other by these addresses, and partitions block them.
void require_apart(const Hosts& hosts) {
  for (const HostOfNode& host : hosts) {
    const auto same = std::ranges::find(hosts, host.address, &HostOfNode::address);
    if (same->node == host.node) continue;
    throw ClusterError(fmt::format("hosts {} and {} have the same address {}; each node needs a separate host",
                                   same->connection->host(), host.connection->host(), host.address));
  }
}

}  // namespace

Hosts connect_hosts(const Plan& plan, const std::string& target_yaml, const NodeSetup& setup) {
  Hosts hosts;
  if (plan.hosts.empty()) return hosts;
  std::vector<CopiedProgram> programs = own_files();
  for (const std::string& binary : setup.binaries) programs.push_back(program_at(binary));
  const boost::json::object hello{{"plan", to_yaml(plan)}, {"target", target_yaml}, {"setup", to_json(setup)}};
  // Starts all logins first, since each takes a while.
  for (const std::string& node : node_names(plan.nodes + plan.spares)) {
    hosts.push_back({.node = node, .connection = std::make_unique<HostConnection>(plan.hosts[hosts.size()])});
  }
  // Copying may take longer than a running agent waits.
  for (const HostOfNode& host : hosts) host.connection->install(programs);
  for (HostOfNode& host : hosts) {
    const Frame login = host.connection->start_agent(hello);
    host.address = login.text("address");
    require_reachable_address(host.connection->host(), host.address, static_cast<std::uint16_t>(login.number("port")));
  }
  require_apart(hosts);
  return hosts;
}

}  // namespace ordeal::harness
