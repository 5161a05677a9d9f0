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

// A chain's name may have at most 28 characters.
std::string chain(std::uint64_t fault, const char* duty) {
  assert(fault < 100'000'000'000'000);
  return fmt::format("ordeal-{}-{}", fault, duty);
}

// A fault may have chains for both directions on the same host.
std::string counting_chain(std::uint64_t fault, const Hook& hook) {
  return chain(fault, hook.receiver.empty() ? "count" : "sent");
}
std::string dropping_chain(std::uint64_t fault, const Hook& hook) {
  return chain(fault, hook.receiver.empty() ? "drop" : "lost");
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

Hook hook_on_host() {
  return {.chain = "ordeal-in", .first = 2};
}

Hook hook_on_host(const std::string& client_address) {
  return {.chain = "ordeal-out", .first = 2, .receiver = client_address};
}

std::vector<std::string> port_conditions(std::optional<std::uint16_t> port) {
  if (!port) return {""};
  return {fmt::format(" -p tcp --sport {}", *port), fmt::format(" -p tcp --dport {}", *port)};
}

std::string rules_to_cut(std::uint64_t fault, const std::vector<std::string>& sources,
                         std::optional<std::uint16_t> port, const Hook& hook) {
  const std::string count = counting_chain(fault, hook), drop = dropping_chain(fault, hook);
  const std::string to = hook.receiver.empty() ? "" : fmt::format(" -d {}/32", hook.receiver);
  std::string text = fmt::format("*filter\n:{} - [0:0]\n:{} - [0:0]\n", count, drop);
  for (const std::string& source : sources)
    for (const std::string& one : port_conditions(port))
      text += fmt::format("-A {0} -s {1}/32{3}{4}\n-A {2} -s {1}/32{3}{4} -j DROP\n", count, source, drop, to, one);
  return text + fmt::format("-I {0} {1} -j {2}\n-A {0} -j {3}\nCOMMIT\n", hook.chain, hook.first, count, drop);
}

std::string rules_to_mend(std::uint64_t fault, const Hook& hook) {
  std::string text = "*filter\n";
  for (const std::string& one : {counting_chain(fault, hook), dropping_chain(fault, hook)})
    text += fmt::format("-D {0} -j {1}\n-F {1}\n-X {1}\n", hook.chain, one);
  return text + "COMMIT\n";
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

std::map<std::string, std::int64_t> packets_dropped(std::uint64_t fault, const std::string& saved, const Hook& hook) {
  std::map<std::string, std::int64_t> packets;
  const std::string name = counting_chain(fault, hook);
  std::istringstream lines(saved);
  for (std::string line; std::getline(lines, line);)
    if (const auto counter = counter_of(line, name)) packets[counter->first] += counter->second;
  return packets;
}

bool mentions(std::uint64_t fault, const std::string& saved) {
  return saved.find(fmt::format("ordeal-{}-", fault)) != std::string::npos;
}

}  // namespace ordeal::nemesis
