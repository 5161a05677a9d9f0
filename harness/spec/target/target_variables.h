// The variables of a target's YAML. Pure; any thread.
//
//   ${node} n1, ${id} 1, ${ip} 10.77.0.1       the node's name, number and address
//   ${host}                                    the node's name, if other nodes shall look it up to find the node
//   ${data}, ${node-dir}                       its data folder, and the folder that holds it and its output
//   ${binary}                                  the target's program
//   ${first.node}, ${first.ip}                 those of the cluster's first node
//   ${nodes:{node}=http://{ip}:2380}           for every node of the cluster {node}, {id}, {ip}, {host} filled in, with
//                                              commas between
//   ${peers:...}                               the same for every other node
//   ${nodes lines:...}, ${peers args:...}      with line ends or blanks instead of commas; in a command, a word that
//                                              consists only of an `args` variable becomes several words
//   ${peers split:--peer {ip}}, ${nodes ;:...} like `args`, but also split at spaces; with this punctuation mark
//   between
//   ${nodes@ROLE:...}, ${peers@ROLE args:...}  only the nodes of this role
//   ${group}, ${group-size}                    the group under test, and the size of the groups in this run
//   ${index}, {index}                          the node's number minus one
//   ${members}                                 ${nodes:...} with the target's `member` as its format
//   ${member.node}, ${member.id}, ${member.ip} those of the member that a request is about; its number is the one that
//                                              `members.list` reports, or a new one if it is being added
//   ${node-count}                              the number of nodes in ${nodes:...}
//   ${tls.ca}, ${tls.cert}, ${tls.key}         the paths of the node's generated PEM files
//   ${captured.NAME}                           a value that a setup step has captured; empty until then
//   ${port.NAME}                               a loopback port; also after first. and member., and in node lists
//   ${scratch}, {data}                         the directory of the test commands; in node lists, a node's ${data}
//   ${point}                                   the failpoint that an action has chosen
//   ${here}                                    the folder of the file that contains it; replaced when the file is read

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/spec/schema/reader.h"
#include "harness/spec/target/probe_spec.h"

namespace ordeal::harness {

inline constexpr std::string_view captured_prefix = "captured.";
// The test commands have a directory beside those of the nodes, with the same layout.
inline constexpr std::string_view commands_directory = "test";

// The member that a request is about, or any member of the cluster.
struct MemberVariables {
  std::string node;
  std::string id;
  std::string ip;
  bool operator==(const MemberVariables&) const = default;
};

struct NodeVariables {
  std::string node;
  int id = 0;
  std::string ip;
  std::string data;
  std::string members;
  std::string binary;
  std::vector<MemberVariables> cluster{};  // including the node itself, sorted by name
  // Looks up a captured value by its name without the prefix. May be empty.
  std::function<std::optional<std::string>(const std::string&)> captured{};
  std::map<std::string, std::map<std::string, std::uint16_t>> ports{};  // loopback ports, by node and name
  std::map<std::string, std::vector<std::string>> roles{};              // their nodes
  std::string group{};
  int group_size = 0;
};

// The variables that a template may use.
struct Allowed {
  std::vector<std::string_view> names;
  bool lists = false;  // ${nodes:...} and ${peers:...}
  bool captured = lists;
};
extern const Allowed of_node, of_no_node, of_node_and_member, of_member_template;

// Checks that the text uses only allowed variables, and gives them their current names. Throws ConfigError.
std::string template_of(const Setting& setting, const Allowed& allowed);
// The words of a command; `example` shows valid ones in messages.
std::vector<std::string> words_of(const Setting& setting, std::string_view example, const Allowed& allowed = of_node);

// Replaces ${...}. template_of() has already refused unknown variables (assertion).
std::string substitute(std::string_view text, const NodeVariables& variables, const MemberVariables& member = {});
std::vector<std::string> substitute(const std::vector<std::string>& words, const NodeVariables& variables,
                                    const MemberVariables& member = {});
ProbeSpec substitute(ProbeSpec question, const NodeVariables& variables, const MemberVariables& member = {});
// Omits the headers that use a value which has not been captured yet.
std::vector<HeaderTemplate> substitute_headers(const std::vector<HeaderTemplate>& headers,
                                               const NodeVariables& variables, const MemberVariables& member = {});

}  // namespace ordeal::harness
