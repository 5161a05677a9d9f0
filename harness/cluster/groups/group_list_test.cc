#include "harness/cluster/groups/group_list.h"

#include <gmock/gmock.h>

namespace ordeal::harness {
namespace {

auto group_list_at(const std::string& name, const std::string& body) {
  NodeVariables node;
  node.node = name;
  for (const char* member : {"n1", "n2", "n3", "n4"}) node.cluster.push_back({member, "", ""});
  node.roles["meta"] = {"n1"};
  return parse_group_list(body, {}, node);
}

TEST(GroupList, AnInvalidListIsRejectedWithItsCause) {
  const std::pair<std::string, std::string> cases[]{{"<html>", "expected a JSON list"},
                                                    {"[7]", "`name`"},
                                                    {R"([{"name":"<b>"}])", "`name`"},
                                                    {R"([{"name":"meta"}])", "name of a role"},
                                                    {R"([{"name":"a","members":"n1"}])", "must be a list"},
                                                    {R"([{"name":"a","members":["n9"]}])", "names of nodes"},
                                                    {R"([{"name":"a","slot":4,"slots":4}])", "`slot`"},
                                                    {R"([{"name":"a","slot":1}])", "`slots`"}};
  for (const auto& [body, cause] : cases)
    EXPECT_THAT(std::get<std::string>(group_list_at("n1", body)), ::testing::HasSubstr(cause));
}

TEST(GroupList, NodesThatDisagreeMakeAGroupDemandLess) {
  const auto combined = [](const std::string& of_n2) {
    const std::string of_n1 = R"([{"name":"a","members":["n1","n2","n3"],"from":"a","leader":"n1","term":3}])";
    return combine_groups(
               {}, {{"n1", std::get<0>(group_list_at("n1", of_n1))}, {"n2", std::get<0>(group_list_at("n2", of_n2))}})
        .at("a");
  };
  const checker::Group agreed{"a", {"n1", "n2", "n3"}, 2, {}, {.from = "a"}, "n1"};
  EXPECT_EQ(combined(R"([{"name":"a","members":["n3","n2","n1"],"from":"a","leader":"n2","term":2}])"), agreed);
  EXPECT_EQ(combined(R"([{"name":"a","leader":"n3","term":9}])"), agreed);
  EXPECT_EQ(combined(R"([{"name":"a","members":["n2","n3","n4"],"from":"a"}])").quorum, 4U);
  EXPECT_EQ(combined(R"([{"name":"a","members":["n1","n2","n3"],"from":"a","to":"m"}])").keys, checker::GroupKeys());
}

}  // namespace
}  // namespace ordeal::harness
