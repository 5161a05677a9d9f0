#include "harness/spec/target/loopback_section.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/spec/testing/refusal.h"

namespace ordeal::harness {
namespace {

Target target_with_ports(const std::string& lines) {
  return parse_target(
      "name: x\nbinary: x\ncommand: [x]\nready: {tcp: '${ip}:1'}\nclient: raftd\nendpoint: ${ip}:1\n" + lines,
      "t.yaml");
}

TEST(LoopbackSection, VariablesExpandToThePortsOfEachNode) {
  const Target target = target_with_ports(
      "loopback: {http: 9001, raft: [7010, 7020]}\n"
      "transfer: {command: ['${port.http} ${first.port.http} ${member.port.raft} ${peers:{id}={port.raft}}']}");
  NodeVariables variables;
  variables.node = "n2";
  variables.cluster = {{"n1", "1", ""}, {"n2", "2", ""}, {"n3", "8", ""}};
  variables.ports = loopback_ports(target.loopback, 4);
  EXPECT_EQ(substitute(target.transfer->question.command.front(), variables, {"n4", "9", ""}),
            "9002 9001 7040 1=7010,8=7030");
}

TEST(LoopbackSection, ThePeerPortIsDeclaredOrFollowsFromTheOtherKeys) {
  const std::map<std::string, std::string> table{
      {"loopback: {a: 10}", "a"},
      {"loopback: {a: 10}\npeer-port: 7100", ""},
      {"loopback: {a: 10, b: 20}", ""},
      {"loopback: {a: 10, b: 20}\npeer-port: ${port.b}", "b"},
      {"loopback: {a: 10, b: 20}\npeer-port: 20", "b"},
      {"loopback: {a: 10, b: 20}\nmember: localhost:${port.b}", "b"},
  };
  for (const auto& [lines, name] : table) EXPECT_EQ(target_with_ports(lines).loopback.peer_port, name) << lines;
}

TEST(LoopbackSection, RejectsUndeclaredAndImpossiblePorts) {
  const std::map<std::string, std::string> table{
      {"loopback: 9001", "name each port"},
      {"loopback: {a b: 1}", "invalid port name"},
      {"peer-port: ${port.a}", "peer-port: unknown port \"a\""},
      {"loopback: {a: 1}\nenvironment: {P: '${peers:{port.b}}'}", "environment.P: unknown port \"b\""},
      {"loopback: {a: 1}\nenvironment: {P: '${member.port.a}'}", "unknown variable"},
      {"loopback: {a: 10, b: 12}", "the b port of n1 would be 12, which is the a port of n3"},
      {"loopback: {a: [50000, 60000]}", "the a port of n3 would be 70000, which is out of range"},
  };
  for (const auto& row : table) {
    EXPECT_THAT(refusal_by([&] { loopback_ports(target_with_ports(row.first).loopback, 3); }),
                ::testing::HasSubstr(row.second));
  }
}

}  // namespace
}  // namespace ordeal::harness
