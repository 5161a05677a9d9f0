#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/spec/plan/plan.h"
#include "harness/spec/testing/refusal.h"

namespace ordeal::harness {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

std::string complaint(const std::string& yaml) {
  return refusal_by([&] { parse_plan("name: x\n" + yaml, "plan.yaml", {}); });
}

TEST(HostsOfAPlan, RunOneNodeEach) {
  const Plan plan = parse_plan("{name: x, hosts: [root@a, \"ssh://b:2222\", c]}", "plan.yaml", {});
  EXPECT_THAT(plan.hosts, ElementsAre("root@a", "ssh://b:2222", "c"));
  EXPECT_EQ(plan.nodes, 3);
  EXPECT_EQ(parse_plan(to_yaml(plan), "plan.yaml", {}), plan);
  EXPECT_EQ(parse_plan("{name: x, hosts: [a, b, c], nodes: 2}", "plan.yaml", {}).nodes, 2);
  EXPECT_EQ(parse_plan("{name: x, hosts: []}", "plan.yaml", {}).nodes, 5) << "all nodes run here";
}

TEST(HostsOfAPlan, TheLastOnesAreForItsSpares) {
  const Plan plan = parse_plan("{name: x, hosts: [a, b, c, d], spares: 1}", "plan.yaml", {});
  EXPECT_EQ(plan.nodes, 3);
  EXPECT_EQ(plan.spares, 1);
  EXPECT_EQ(parse_plan(to_yaml(plan), "plan.yaml", {}), plan);
}

TEST(HostsOfAPlan, ThatCannotBeUsedAreRefusedWithTheCure) {
  const std::pair<const char*, const char*> cases[] = {
      {"hosts: [a, b]\nnodes: 5", "plan.yaml:3:8: nodes: 5 nodes need one host each, but the plan lists only 2"},
      {"hosts: [a, b, c]\nnodes: 3\nspares: 1",
       "plan.yaml:3:8: nodes: 4 nodes (including spares) need one host each, but the plan lists only 3; set nodes: 2"},
      {"hosts: [a, b]\nspares: 2", "at least one host must run a regular node"},
      {"hosts: [a, a]", "duplicate host \"a\""},
      {"hosts: [-oProxyCommand=x]", "invalid SSH destination"},
      {"hosts: [a b]", "invalid SSH destination"},
      {"hosts: [\"a;b\"]", "invalid SSH destination"},
      {"hosts: a", "[user@a, user@b, user@c]"},
  };
  for (const auto& [yaml, wanted] : cases) EXPECT_THAT(complaint(yaml), HasSubstr(wanted)) << yaml;
}

}  // namespace
}  // namespace ordeal::harness
