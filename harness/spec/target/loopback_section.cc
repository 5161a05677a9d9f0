#include "harness/spec/target/loopback_section.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <optional>
#include <vector>

#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/units.h"
#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

constexpr int highest_port = 65535;

Loopback loopback_of(const Setting& setting) {
  Loopback loopback;
  for (const Entry& entry : entries_of(setting, "name each port of the first node, such as {http: 9001, raft: 7001}")) {
    const Setting ports = setting_of(setting, entry);
    if (!re2::RE2::FullMatch(entry.key, R"([\w-]+)")) refuse(ports, "invalid port name; use letters, digits, - and _");
    for (const Setting& port : one_or_list_of(ports, "[9010, 9020]"))
      loopback.ports[entry.key].push_back(static_cast<int>(whole_number_of(port, 1, highest_port)));
  }
  return loopback;
}

// Braces without a dollar sign are a placeholder only in a node list.
void require_declared_ports(const Setting& setting, const Loopback& loopback) {
  static const re2::RE2 variable(R"((\$?)\{(?:first\.|member\.)?port\.([^}]*)\})"), list(R"(\$\{(nodes|peers)\b)");
  re2::StringPiece rest(setting.node.text);
  for (std::string dollar, name; re2::RE2::FindAndConsume(&rest, variable, &dollar, &name);) {
    if (loopback.ports.contains(name) || (dollar.empty() && !re2::RE2::PartialMatch(setting.node.text, list))) continue;
    refuse(setting, fmt::format("unknown port \"{0}\"; declare it, as in loopback: {{{0}: 9001}}", quotable(name)));
  }
  for (const YamlNode& item : setting.node.items) require_declared_ports({item, setting.path}, loopback);
  for (const Entry& entry : setting.node.entries)
    require_declared_ports({entry.value, setting.path + (setting.path.empty() ? "" : ".") + entry.key}, loopback);
}

// For "${id}=${ip}:7100" the result is 7100; nullopt if the text does not end with a colon and a number.
std::optional<std::uint16_t> port_in(const std::string& member) {
  const std::size_t colon = member.rfind(':');
  if (colon == std::string::npos) return std::nullopt;
  const auto port = parse_decimal<std::uint16_t>(member.substr(colon + 1));
  return port == 0 ? std::nullopt : port;
}

// [9010, 9020] continues with 9030, and [9001] with 9002.
int port_at(const std::vector<int>& listed, std::size_t index) {
  if (index < listed.size()) return listed[index];
  const int step = listed.size() == 1 ? 1 : listed.back() - listed[listed.size() - 2];
  return listed.back() + step * static_cast<int>(index + 1 - listed.size());
}

}  // namespace

void describe_ports(Keys& keys, Target& target) {
  Loopback& loopback = target.loopback;
  const Shape port = an_integer(1, highest_port);
  const Shape variable(Shape::Kind::scalar, "variable", R"("type":"string","pattern":"[$][{]port[.]")");
  const Given given =
      keys.add("loopback", map_shape(port | list_shape(port)), "[Ports of nodes that use 127.0.0.1](#loopback)");
  const Given declared =
      keys.add("peer-port", port | variable,
               "TCP port for traffic between nodes; faults with `scope: peers` affect only this port",
               {.by_default = "port at the end of `member`, if any"});
  if (!keys.is_reading()) return;
  if (given) loopback = loopback_of(*given);
  require_declared_ports(keys.map(), loopback);
  const std::string& text = declared ? declared->node.text : target.member;
  if (!re2::RE2::PartialMatch(text, R"(\$\{port\.([^}]*)\}$)", &loopback.peer_port)) {
    target.peer_port =
        declared ? static_cast<std::uint16_t>(whole_number_of(*declared, 1, highest_port)) : port_in(text);
    for (const auto& [name, ports] : loopback.ports) {
      if (target.peer_port ? ports.front() == *target.peer_port : loopback.ports.size() == 1) loopback.peer_port = name;
    }
  }
  if (!loopback.peer_port.empty())
    target.peer_port = static_cast<std::uint16_t>(loopback.ports.at(loopback.peer_port).front());
}

std::map<std::string, std::map<std::string, std::uint16_t>> loopback_ports(const Loopback& loopback, int node_count) {
  std::map<std::string, std::map<std::string, std::uint16_t>> by_node;
  std::map<int, std::string> uses;
  for (const auto& [name, listed] : loopback.ports) {
    for (int index = 0; index < node_count; ++index) {
      const int port = port_at(listed, static_cast<std::size_t>(index));
      const std::string node = fmt::format("n{}", index + 1), use = fmt::format("the {} port of {}", name, node);
      const auto [earlier, is_free] = uses.emplace(port, use);
      if (!is_free || port < 1 || port > highest_port) {
        throw ConfigError(fmt::format(
            "loopback: {} would be {}, which is {}; list a port for each node, or limit the target's `nodes`", use,
            port, is_free ? "out of range" : earlier->second));
      }
      by_node[node][name] = static_cast<std::uint16_t>(port);
    }
  }
  return by_node;
}

}  // namespace ordeal::harness
