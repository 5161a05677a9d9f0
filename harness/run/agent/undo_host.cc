#include "harness/run/agent/undo_host.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <string>

#include "harness/cluster/nodes/cluster_error.h"
#include "nemesis/inject/network/iptables.h"
#include "nemesis/inject/network/iptables_rules.h"

namespace ordeal::harness {
namespace {

constexpr const char* tables[] = {"filter", "mangle"};  // for the faults `partition` and `packets`

std::filesystem::path rules_mark() {
  return agent_folder() / "rules";
}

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
  for (const char* table : tables) nemesis::iptables_restore(nemesis::rules_for_host(table, address, port));
}

void undo_host() {
  struct stat found{};
  if (::lstat(agent_folder().c_str(), &found) != 0 || found.st_uid != ::getuid()) return;
  if (std::filesystem::exists(rules_mark())) {
    for (const char* table : tables) {
      const std::string clear = nemesis::rules_to_clear(table, nemesis::iptables_save(table));
      if (!clear.empty()) nemesis::iptables_restore(clear);
    }
  }
  std::filesystem::remove_all(agent_folder());
}

}  // namespace ordeal::harness
