#include "nemesis/inject/network/iptables_rules.h"

#include <fmt/format.h>

#include <cassert>
#include <charconv>
#include <optional>
#include <sstream>
#include <string_view>
#include <utility>

namespace ordeal::nemesis {
namespace {

struct FaultChain {
  std::string name, target;
  std::string hook;  // the chain that jumps to it, with any condition
};

// For a partition, the first one counts. A fault may have chains for both directions on the same host.
std::vector<FaultChain> chains_of(const RuleSet& rules, bool on_host) {
  assert(rules.fault < 100'000'000'000'000);  // a chain's name may have at most 28 characters
  const bool out = !rules.outgoing_to.empty();
  const auto name = [&](const char* duty) { return fmt::format("ordeal-{}-{}", rules.fault, duty); };
  const std::string hook = out ? "ordeal-out" : on_host ? "ordeal-in" : "INPUT";
  if (rules.action == RuleSet::Action::drop)
    return {{name(out ? "sent" : "count"), "", hook}, {name(out ? "lost" : "drop"), " -j DROP", hook}};
  const std::string queue = fmt::format(" -j NFQUEUE --queue-num {} --queue-bypass", rules.queue);
  if (rules.action == RuleSet::Action::watch) return {{name("watch"), queue, "PREROUTING ! -i lo"}};
  return {{name(out ? "held" : "queue"), queue, hook + (out ? " ! -o lo" : " ! -i lo")}};
}

std::string in_transaction(const RuleSet& rules, const std::string& commands) {
  return fmt::format("*{}\n{}COMMIT\n", rules.action == RuleSet::Action::drop ? "filter" : "mangle", commands);
}

// "[12:720] -A ordeal-7-count -s 10.77.0.2/32" -> {"10.77.0.2", 12}
std::optional<std::pair<std::string, std::int64_t>> counter_of(std::string_view line, std::string_view chain_name) {
  const std::string rule = fmt::format("] -A {} -s ", chain_name);
  const auto rule_at = line.find(rule);
  if (!line.starts_with('[') || rule_at == std::string_view::npos) return std::nullopt;
  std::int64_t packets = 0;
  if (std::from_chars(line.data() + 1, line.data() + rule_at, packets).ec != std::errc{}) return std::nullopt;
  const std::string_view source = line.substr(rule_at + rule.size());
  return std::pair(std::string(source.substr(0, source.find_first_of("/ "))), packets);
}

}  // namespace

std::string rules_to_add(const RuleSet& rules, bool on_host) {
  const std::vector<FaultChain> chains = chains_of(rules, on_host);
  std::string text;
  for (const FaultChain& chain : chains) text += fmt::format(":{} - [0:0]\n", chain.name);
  for (const PacketMatch& match : rules.matches) {
    std::string conditions;
    if (!match.source.empty()) conditions += fmt::format(" -s {}/32", match.source);
    if (!rules.outgoing_to.empty()) conditions += fmt::format(" -d {}/32", rules.outgoing_to);
    if (match.from_port) conditions += fmt::format(" -p tcp --sport {}", *match.from_port);
    if (match.to_port) conditions += fmt::format(" -p tcp --dport {}", *match.to_port);
    for (const FaultChain& chain : chains) text += fmt::format("-A {}{}{}\n", chain.name, conditions, chain.target);
  }
  const int front = on_host ? 2 : 1;  // behind the exemption of rules_for_host()
  for (const FaultChain& chain : chains) {
    text += chain.target.empty() ? fmt::format("-I {} {} -j {}\n", chain.hook, front, chain.name)
                                 : fmt::format("-A {} -j {}\n", chain.hook, chain.name);
  }
  return in_transaction(rules, text);
}

std::string rules_to_remove(const RuleSet& rules, bool on_host) {
  std::string text;
  for (const FaultChain& chain : chains_of(rules, on_host))
    text += fmt::format("-D {0} -j {1}\n-F {1}\n-X {1}\n", chain.hook, chain.name);
  return in_transaction(rules, text);
}

std::string rules_to_clear(const std::string& table, const std::string& saved) {
  constexpr std::string_view ours = "ordeal-", rule = "] -A ";
  std::string jumps, emptied, removed;
  std::istringstream lines(saved);
  for (std::string line; std::getline(lines, line);) {
    const std::string_view text = line;
    if (text.starts_with(':') && text.substr(1).starts_with(ours)) {  // ":ordeal-7-drop - [0:0]"
      const std::string_view name = text.substr(1, text.find(' ') - 1);
      emptied += fmt::format("-F {}\n", name);
      removed += fmt::format("-X {}\n", name);
    }
    const auto at = text.find(rule);  // "[14:840] -A INPUT -j ordeal-7-drop"
    if (at == std::string_view::npos || text.find(" -j ordeal-") == std::string_view::npos) continue;
    const std::string_view what = text.substr(at + rule.size());
    if (!what.starts_with(ours)) jumps += fmt::format("-D {}\n", what);
  }
  return removed.empty() ? "" : fmt::format("*{}\n{}{}{}COMMIT\n", table, jumps, emptied, removed);
}

std::string rules_for_host(const std::string& table, const std::string& address, std::uint16_t port) {
  return fmt::format(
      "*{0}\n:ordeal-in - [0:0]\n:ordeal-out - [0:0]\n"
      "-A ordeal-in -s {1}/32 -p tcp --dport {2} -j RETURN\n-A ordeal-out -d {1}/32 -p tcp --sport {2} -j RETURN\n"
      "-I INPUT 1 -j ordeal-in\n-I OUTPUT 1 -j ordeal-out\nCOMMIT\n",
      table, address, port);
}

std::map<std::string, std::int64_t> packets_dropped(const RuleSet& rules, const std::string& saved) {
  std::map<std::string, std::int64_t> packets;
  const std::string name = chains_of(rules, false).front().name;
  std::istringstream lines(saved);
  for (std::string line; std::getline(lines, line);)
    if (const auto counter = counter_of(line, name)) packets[counter->first] += counter->second;
  return packets;
}

}  // namespace ordeal::nemesis
