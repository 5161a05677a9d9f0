#include "harness/record/results/witness_json.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "checker/testing/object_events.h"

namespace ordeal::harness {
namespace {

using checker::call;
using checker::History;
using checker::ok;

constexpr const char* odd_key = "k\"<1>";

TEST(WitnessJson, HoldsAllThatTheDocumentationPromises) {
  const History history = checker::history_of(odd_key, {{0, call, "write", 1},
                                                        {0, ok, "write", 1},
                                                        {1, call, "write", 2},
                                                        {1, ok, "write", 2},
                                                        {2, call, "read", {}},
                                                        {2, ok, "read", 1}});
  const checker::LinearizableResult result = check_linearizable(history, {});
  ASSERT_TRUE(result.finding.witness.has_value());
  const boost::json::value json = boost::json::parse(boost::json::serialize(witness_json(*result.finding.witness)));
  EXPECT_EQ(json.at("key").as_string(), "k\"<1>");
  EXPECT_EQ(json.at("culprit").as_int64(), 5);
  EXPECT_EQ(json.at("prefix").at("last_event").as_int64(), 5);
  EXPECT_EQ(json.at("prefix").at("operations").as_int64(), 3);
  EXPECT_EQ(json.at("operation").at("call").at("index").as_int64(), 4);
  EXPECT_EQ(json.at("operation").at("completion").at("value").as_int64(), 1);
  EXPECT_EQ(json.at("last_configurations").at(0).at("state").as_string(), "the register could be 2");
  EXPECT_EQ(json.at("last_configurations").at(0).at("pending").as_string(), "");
  EXPECT_EQ(json.at("last_configurations").at(0).at("why_not").as_string(), "in that state, a read cannot return 1");
  EXPECT_EQ(json.at("operations").as_array().size(), 6U);
  EXPECT_EQ(json.at("operations_in_all").as_int64(), 3);
  EXPECT_EQ(json.at("begins").as_string(), "");
  EXPECT_EQ(boost::json::serialize(json.at("order")), "[0,2]");
  EXPECT_EQ(boost::json::serialize(json.at("blocks").at("values")), "[\"1\",\"2\"]");
  EXPECT_EQ(boost::json::serialize(json.at("blocks").at("operations")), "[0,2,4]");
  EXPECT_TRUE(json.at("confirmed").as_bool());
}

TEST(WitnessJson, OfOtherChecksLeavesOpenWhatTheyDoNotSay) {
  const boost::json::object json = witness_json(checker::Witness{});
  EXPECT_TRUE(json.at("blocks").is_null());
  EXPECT_TRUE(json.at("confirmed").is_null());
  EXPECT_TRUE(json.at("key").is_null());
}

TEST(Orders, AreShownOperationByOperationWhereTheyAreShort) {
  History history = checker::history_of(
      odd_key, {{0, call, "write", 1}, {1, call, "read", {}}, {1, ok, "read", checker::Nil{}}, {0, ok, "write", 1}});
  EXPECT_EQ(orders_text(checker::orders_of(history, {})),
            "key k\"<1>: one possible linearization, verified by replay\n"
            "    1  process 1's read of nil (invoked at event 1)\n"
            "    2  process 0's write of 1 (invoked at event 0)\n");
  EXPECT_EQ(boost::json::serialize(orders_json(checker::orders_of(history, {}))),
            "[{\"key\":\"k\\\"<1>\",\"operations\":2,\"verified\":true,\"order\":[1,0]}]");
  history[2].value = 7;
  EXPECT_EQ(orders_text(checker::orders_of(history, {})),
            "key k\"<1>: no linearization of its 2 operations was found within the limits; this does not affect the "
            "verdict\n");
}

TEST(Orders, AreCountedWhereTheyAreLong) {
  History history;
  for (int at = 0; at < 3000; ++at) {
    history.push_back(
        {.index = history.size(), .process = at / 2, .type = at % 2 == 0 ? call : ok, .f = "write", .value = at / 2});
  }
  const std::vector<checker::ObjectOrder> orders = checker::orders_of(history, {});
  EXPECT_EQ(orders_text(orders),
            "the history: linearization of 1,500 operations, verified by replay (use --json to print it)\n");
  ASSERT_EQ(orders.size(), 1U);
  EXPECT_EQ(orders[0].calls.size(), 1500U);
}

}  // namespace
}  // namespace ordeal::harness
