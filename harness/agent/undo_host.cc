#include "harness/agent/undo_host.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <string>

#include "harness/cluster/cluster_error.h"
#include "nemesis/inject/network/iptables.h"
#include "nemesis/inject/network/iptables_rules.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

constexpr const char* tables[] = {"filter", "mangle"};  // for the faults `partition` and `packets`

std::filesystem::path rules_mark() {
  return agent_folder() / "rules";
}

// iptables in the network of this host.
class HostRules {
 public:
  void restore(const std::string& rules) { iptables_.restore({in_host(rules)}); }
  std::string save(const std::string& table) { return iptables_.save({in_host("")}, table).front(); }

 private:
  nemesis::InNode in_host(const std::string& rules) const { return {"this host", network_.get(), rules}; }

  const os::Descriptor network_{::open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC)};
  nemesis::Iptables iptables_;
};

}  // namespace

std::filesystem::path agent_folder() {
  const char* temporary = std::getenv("TMPDIR");
  return std::filesystem::path(temporary == nullptr ? "/var/tmp" : temporary) / fmt::format("ordeal-{}", ::getuid());
}

void make_agent_folder() {
  const std::string folder = agent_folder().native();
  if (::mkdir(folder.c_str(), 0700) == 0) return;
  throw ClusterError(
      fmt::format("{}: cannot be created: {}; set TMPDIR on the host to a writable directory with free space", folder,
                  std::strerror(errno)));
}

void prepare_rules(const std::string& address, std::uint16_t port) {
  std::ofstream(rules_mark()) << "iptables rules may remain in the chains named ordeal-*\n";
  HostRules rules;
  for (const char* table : tables) rules.restore(nemesis::rules_for_host(table, address, port));
}

void undo_host() {
  struct stat found {};
  if (::lstat(agent_folder().c_str(), &found) != 0 || found.st_uid != ::getuid()) return;
  if (std::filesystem::exists(rules_mark())) {
    HostRules rules;
    for (const char* table : tables) {
      const std::string clear = nemesis::rules_to_clear(table, rules.save(table));
      if (!clear.empty()) rules.restore(clear);
    }
  }
  std::filesystem::remove_all(agent_folder());
}

}  // namespace ordeal::harness
