// Makes lookups of names fail: rewrites a node's /etc/hosts, which is a separate file for each node, and restores it
// when the node's last fault heals. If faults on a node overlap, the latest counts.
//
// A program looks up a name only when it connects, and existing connections remain. So the evidence is how often the
// file was opened meanwhile: a node that never opened it was not affected.

#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <netdb.h>
#include <sched.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <future>
#include <iterator>
#include <map>
#include <sstream>
#include <stdexcept>

#include "nemesis/inject/findings.h"
#include "nemesis/inject/injectors.h"
#include "os/descriptor.h"

namespace ordeal::nemesis {
namespace {

// Counts how often a file was opened.
class Openings {
 public:
  explicit Openings(const std::filesystem::path& file) : queue_(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC)) {
    // The kernel merges equal events that follow each other. Watching the closings as well separates them.
    if (::inotify_add_watch(queue_.get(), file.c_str(), IN_OPEN | IN_CLOSE) >= 0) return;
    throw std::runtime_error(fmt::format("cannot watch {}: {}; raise the sysctl fs.inotify.max_user_instances",
                                         file.native(), std::strerror(errno)));
  }

  std::int64_t since_last_asked() {
    std::int64_t count = 0;
    std::array<inotify_event, 64> events{};  // events of a file carry no name
    for (ssize_t size = 0; (size = ::read(queue_.get(), events.data(), sizeof events)) > 0;) {
      for (std::size_t i = 0; i < static_cast<std::size_t>(size) / sizeof(inotify_event); ++i) {
        if ((events[i].mask & IN_OPEN) != 0) ++count;
      }
    }
    return count;
  }

 private:
  os::Descriptor queue_;
};

bool enter(pid_t process, const char* name, int kind) {
  const os::Descriptor space(::open(fmt::format("/proc/{}/ns/{}", process, name).c_str(), O_RDONLY | O_CLOEXEC));
  return space.get() >= 0 && ::setns(space.get(), kind) == 0;
}

// The address that a program in the namespaces of `process` finds for a name, or "no address"; nullopt: it has ended.
std::optional<std::string> address_found_by(pid_t process, const Node& name) {
  const auto look_up = [&]() -> std::optional<std::string> {
    ::unshare(CLONE_FS);  // a thread that shares its working folder may not enter a mount namespace
    if (!enter(process, "net", CLONE_NEWNET) || !enter(process, "mnt", CLONE_NEWNS)) return std::nullopt;
    addrinfo hints{}, *found = nullptr;
    hints.ai_family = AF_INET;
    if (::getaddrinfo(name.c_str(), nullptr, &hints, &found) != 0) return "no address";
    std::array<char, INET_ADDRSTRLEN> text{};
    ::getnameinfo(found->ai_addr, found->ai_addrlen, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
    ::freeaddrinfo(found);
    return text.data();
  };
  return std::async(std::launch::async, look_up).get();  // in a thread of its own, which ends afterwards
}

class DnsInjector final : public Injector {
 public:
  explicit DnsInjector(Cluster& cluster) : cluster_(cluster) {}
  Evidence inject(std::uint64_t id, const Fault& fault, const Aim& aim) override;
  Evidence heal(std::uint64_t id) override;

 private:
  struct Struck {
    DnsFailureKind kind;
    std::int64_t lookups = 0;
  };
  // The hosts file of a struck node.
  struct Names {
    Names(const std::filesystem::path& hosts, std::string text)
        : file(hosts), healthy(std::move(text)), openings(hosts) {}
    const std::filesystem::path file;
    const std::string healthy;  // its text without a fault
    Openings openings;
    std::map<std::uint64_t, Struck> faults{};
  };

  Names& names_of(const Node& node);
  std::string text_under(DnsFailureKind kind, const Node& node, const std::string& healthy) const;
  void credit(Names& names) const;
  void write(const Node& node, Names& names, Findings& findings) const;

  Cluster& cluster_;
  std::map<Node, Names> names_;
  std::map<std::uint64_t, Nodes> active_;
};

DnsInjector::Names& DnsInjector::names_of(const Node& node) {
  if (const auto known = names_.find(node); known != names_.end()) return known->second;
  const std::filesystem::path file = cluster_.hosts_file(node);
  const os::Descriptor in = os::open_file(file);
  if (!in.is_open())
    throw std::runtime_error(fmt::format("{} has no private hosts file; dns-failure works only in the sandbox", node));
  return names_.try_emplace(node, file, in.read_rest()).first->second;
}

// The node itself, localhost and the harness can still be found.
std::string DnsInjector::text_under(DnsFailureKind kind, const Node& node, const std::string& healthy) const {
  const std::vector<Node> nodes = cluster_.nodes();
  std::istringstream lines(healthy);
  std::string text;
  for (std::string address, name; lines >> address >> name;) {
    const auto other = std::ranges::find(nodes, name);
    if (name != node && other != nodes.end()) {
      if (kind == DnsFailureKind::unresolved) continue;
      address = cluster_.address(std::next(other) == nodes.end() ? nodes.front() : *std::next(other));
    }
    text += fmt::format("{} {}\n", address, name);
  }
  return text;
}

void DnsInjector::credit(Names& names) const {
  const std::int64_t lookups = names.openings.since_last_asked();
  for (auto& [id, struck] : names.faults) struck.lookups += lookups;
}

// Writes the hosts file according to the node's active faults, and looks up a name to check it.
void DnsInjector::write(const Node& node, Names& names, Findings& findings) const {
  credit(names);
  const bool well = names.faults.empty();
  std::ofstream out(names.file);  // in place, since the file is mounted over /etc/hosts, and a new file would not be
  out << (well ? names.healthy : text_under(names.faults.rbegin()->second.kind, node, names.healthy));
  if (!out.flush()) throw std::runtime_error(fmt::format("cannot write {}", names.file.native()));
  out.close();
  const std::vector<Node> nodes = cluster_.nodes();
  const auto other = std::ranges::find_if(nodes, [&](const Node& one) { return one != node; });
  const std::vector<pid_t> processes = cluster_.processes(node);
  if (other != nodes.end() && !processes.empty()) {
    const std::optional<std::string> found = address_found_by(processes.front(), *other);
    if (found && !well) findings.note(fmt::format("{} resolves {} to {}", node, *other, *found));
    if (found && well && *found != cluster_.address(*other))
      throw std::runtime_error(
          fmt::format("{} still resolves {} to {} after healing; this is a bug in ordeal", node, *other, *found));
  }
  names.openings.since_last_asked();  // discards those that we have caused
}

Evidence DnsInjector::inject(std::uint64_t id, const Fault& fault, const Aim& aim) {
  active_[id] = aim.nodes;
  Findings findings;
  for (const Node& node : aim.nodes) {
    Names& names = names_of(node);
    credit(names);
    names.faults[id] = {.kind = std::get<DnsFailure>(fault).kind};
    write(node, names, findings);
  }
  return findings.evidence();
}

Evidence DnsInjector::heal(std::uint64_t id) {
  Findings findings;
  for (const Node& node : take_out(active_, id)) {
    Names& names = names_.at(node);
    credit(names);
    const Struck struck = names.faults.extract(id).mapped();
    findings.count("lookups", struck.lookups);
    findings.note(fmt::format("{} made {}", node, quantity(struck.lookups, "name lookup", "name lookups")));
    if (struck.lookups > 0) findings.saw_effect();
    write(node, names, findings);
    if (names.faults.empty()) names_.erase(node);
  }
  return findings.evidence();
}

}  // namespace

Injector& injector_of(KindTag<DnsFailure>, Injectors& all) {
  return all.only<DnsInjector>(all.cluster);
}

}  // namespace ordeal::nemesis
