#include "nemesis/inject/network/iptables.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdlib>
#include <sstream>
#include <stdexcept>

#include "nemesis/inject/network/namespace_visit.h"
#include "os/process.h"

namespace ordeal::nemesis {
namespace {

// Searches PATH, and also the folders where Debian keeps administrators' programs, which an ordinary user's PATH lacks.
std::optional<std::string> find_program(const std::string& name) {
  const char* path = std::getenv("PATH");
  std::istringstream folders(fmt::format("{}:/usr/local/sbin:/usr/sbin:/sbin", path == nullptr ? "" : path));
  for (std::string folder; std::getline(folders, folder, ':');) {
    const std::string program = folder + "/" + name;
    if (program.front() == '/' && access(program.c_str(), X_OK) == 0) return program;
  }
  return std::nullopt;
}

std::string cure_of(const std::string& said) {
  if (said.find("Permission denied") != std::string::npos || said.find("Operation not permitted") != std::string::npos)
    return "the node's namespace must belong to the sandbox; try `ordeal doctor`";
  return "load the kernel modules: sudo modprobe -a nf_tables nft_compat nft_counter (legacy iptables: ip_tables "
         "iptable_filter)";
}

std::string trimmed(std::string text) {
  text.erase(text.find_last_not_of(" \n") + 1);
  return text;
}

std::vector<std::string> run(const std::vector<std::string>& words, const std::vector<InNode>& in_nodes) {
  std::vector<std::string> outputs;
  std::string complaints;
  for (const InNode& where : in_nodes) {
    const NamespaceVisit visit(where.network_namespace, where.node);
    const os::Completed result = os::run({words}, std::chrono::minutes(1), where.rules);
    if (result.wait_status != 0)
      complaints += fmt::format("{}: {}: {}; ", where.node, words[0], trimmed(result.output));
    outputs.push_back(result.output);
  }
  if (!complaints.empty()) throw std::runtime_error(complaints + cure_of(complaints));
  return outputs;
}

}  // namespace

const Iptables::Programs& Iptables::programs(const InNode& first) {
  if (programs_) return *programs_;
  std::string complaints;
  for (const char* flavour : {"iptables", "iptables-nft", "iptables-legacy"}) {
    const auto restore = find_program(fmt::format("{}-restore", flavour));
    const auto save = find_program(fmt::format("{}-save", flavour));
    if (!restore || !save) continue;
    try {
      const InNode trial{first.node, first.network_namespace,
                         "*filter\n:ordeal-trial - [0:0]\n-A ordeal-trial -s 10.77.0.1/32 -j DROP\n"
                         "-F ordeal-trial\n-X ordeal-trial\nCOMMIT\n"};
      run({*restore, "--noflush", "-w", "10"}, {trial});
      run({*save, "-c", "-t", "filter"}, {trial});
      programs_ = Programs{*restore, *save};
      return *programs_;
    } catch (const std::runtime_error& error) {
      if (complaints.empty()) complaints = error.what();
    }
  }
  if (complaints.empty())
    throw std::runtime_error(
        "partitions need iptables-restore, which is not installed; install iptables (Debian: sudo apt-get install "
        "iptables)");
  throw std::runtime_error(complaints);
}

void Iptables::restore(const std::vector<InNode>& in_nodes) {
  // -w: iptables-legacy uses a lock, and the commands for all nodes run at the same time.
  if (!in_nodes.empty()) run({programs(in_nodes.front()).restore, "--noflush", "-w", "10"}, in_nodes);
}

std::vector<std::string> Iptables::save(const std::vector<InNode>& in_nodes, const std::string& table) {
  if (in_nodes.empty()) return {};
  return run({programs(in_nodes.front()).save, "-c", "-t", table}, in_nodes);
}

const std::string& Iptables::restore_program(const InNode& first) {
  return programs(first).restore;
}

}  // namespace ordeal::nemesis
