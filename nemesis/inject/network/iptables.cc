#include "nemesis/inject/network/iptables.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdlib>
#include <sstream>
#include <stdexcept>

#include <exception>
#include "nemesis/inject/network/iptables_rules.h"
#include "nemesis/inject/network/namespace_visit.h"
#include "os/log.h"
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

std::string hint_for(const std::string& text) {
  if (text.find("Permission denied") != std::string::npos || text.find("Operation not permitted") != std::string::npos)
    return "the node's namespace must belong to the sandbox; try `ordeal doctor`";
  return "load the kernel modules: sudo modprobe -a nf_tables nft_compat nft_counter (legacy iptables: ip_tables "
         "iptable_filter)";
}

std::string run_iptables(const std::vector<std::string>& command, const std::string& input = "") {
  const auto [status, output] = os::run({command}, std::chrono::minutes(1), input);
  if (status == 0) return output;
  const std::string message =
      output.empty() ? os::describe_status(status) : output.substr(0, output.find_last_not_of(" \n") + 1);
  throw std::runtime_error(fmt::format("{}: {}; {}", command.front(), message, hint_for(output)));
}

struct IptablesPrograms {
  std::string restore_path, save_path;
  // -w: iptables-legacy uses a lock.
  void restore(const std::string& rules) const { run_iptables({restore_path, "--noflush", "-w", "10"}, rules); }
  std::string save(const std::string& table) const { return run_iptables({save_path, "-c", "-t", table}); }
};

IptablesPrograms find_working_programs() {
  std::exception_ptr first_failure;
  for (const std::string flavour : {"iptables", "iptables-nft", "iptables-legacy"}) {
    const auto restore = find_program(flavour + "-restore"), save = find_program(flavour + "-save");
    if (!restore || !save) continue;
    try {
      const IptablesPrograms programs{*restore, *save};
      programs.restore(
          "*filter\n:ordeal-trial - [0:0]\n-A ordeal-trial -s 10.77.0.1/32 -j DROP\n"
          "-F ordeal-trial\n-X ordeal-trial\nCOMMIT\n");
      programs.save("filter");
      return programs;
    } catch (const std::runtime_error&) {
      if (!first_failure) first_failure = std::current_exception();
    }
  }
  if (first_failure) std::rethrow_exception(first_failure);
  throw std::runtime_error(
      "partitions need iptables-restore, which is not installed; install iptables (Debian: sudo apt-get install "
      "iptables)");
}

const IptablesPrograms& iptables() {
  static const IptablesPrograms programs = find_working_programs();
  return programs;
}

class IptablesFirewall final : public Firewall {
 public:
  IptablesFirewall(int network_namespace, bool on_host) : namespace_(network_namespace), on_host_(on_host) {
    in_namespace(namespace_, "the node", iptables);  // fails early if no variant works
  }
  std::string name() const override { return "iptables"; }
  void add(const RuleSet& rules) override { restore(rules_to_add(rules, on_host_)); }
  void remove(const RuleSet& rules) override { restore(rules_to_remove(rules, on_host_)); }
  std::map<std::string, std::int64_t> dropped(const RuleSet& rules) override {
    return packets_dropped(rules, in_namespace(namespace_, "the node", [] { return iptables_save("filter"); }));
  }

 private:
  void restore(const std::string& text) const {
    in_namespace(namespace_, "the node", [&] { iptables_restore(text); });
  }

  int namespace_;
  bool on_host_;
};

}  // namespace

void iptables_restore(const std::string& rules) {
  os::log_debug("input of iptables-restore:\n{}", rules);
  iptables().restore(rules);
}

std::string iptables_save(const std::string& table) {
  return iptables().save(table);
}

std::unique_ptr<Firewall> iptables_firewall(int network_namespace, bool on_host) {
  return std::make_unique<IptablesFirewall>(network_namespace, on_host);
}

}  // namespace ordeal::nemesis
