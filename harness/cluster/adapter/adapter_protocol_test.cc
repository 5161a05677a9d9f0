#include "harness/cluster/adapter/adapter_protocol.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::EventType;
using checker::List;
using checker::Map;
using checker::Nil;
using checker::Value;

const AdapterPlace place{.node = "n2", .endpoint = "10.77.0.2:6379", .read_mode = "local"};

TEST(AdapterProtocol, WritesEachOperationAsOneLine) {
  const struct {
    workloads::Operation operation;
    const char* fields;
  } table[] = {
      {{"read", "7", Nil{}}, R"("f":"read","key":"7","timeout":1500,"read":"local")"},
      {{"write", "7", Value(41)}, R"("f":"write","key":"7","timeout":1500,"value":41)"},
      {{"write", "7", Nil{}}, R"("f":"delete","key":"7","timeout":1500)"},
      {{"cas", "7", List{Nil{}, Value(41)}}, R"("f":"cas","key":"7","timeout":1500,"expected":null,"value":41)"},
      {{"increment", "c", Map{{"delta", 1}, {"session", "7-3"}, {"serial", 2}, {"again", 0}}},
       R"("f":"increment","key":"c","timeout":1500,"delta":1,"serial":2,"session":"7-3")"},
      {{"txn", "", List{List{"r", "4", Nil{}}, List{"w", "5", 1}}},
       R"("f":"txn","key":"","timeout":1500,"read":"local","value":[["r","4",null],["w","5",1]])"},
      {{"cas-all", "", List{List{"4", Nil{}, 1}, List{"5", 1, 2}}},
       R"("f":"cas-all","key":"","timeout":1500,"value":[["4",null,1],["5",1,2]])"},
      {{"change", "", Map{{"4", 1}, {"5", Nil{}}}}, R"("f":"change","key":"","timeout":1500,"value":{"4":1,"5":null})"},
      {{"watch", "", Map{{"from", 812}, {"for", 100}}},
       R"("f":"watch","key":"","timeout":1500,"value":{"from":812,"for":100})"},
  };
  for (const auto& [operation, fields] : table) {
    const std::string line = call_line(9, place, operation, 1499500us);
    EXPECT_EQ(line.find('\n'), line.size() - 1);
    EXPECT_EQ(boost::json::parse(line),
              boost::json::parse(std::string(R"({"id":9,"node":"n2","endpoint":"10.77.0.2:6379",)") + fields + "}"));
  }
}

TEST(AdapterProtocol, LeavesPaddingToAnAdapterThatDeclaresIt) {
  EXPECT_FALSE(std::get<0>(parse_abilities(R"({"protocol":1,"operations":["write"]})")).padding);
  EXPECT_TRUE(std::get<0>(parse_abilities(R"({"protocol":1,"operations":["write"],"padding":true})")).padding);
  AdapterPlace large = place;
  large.value_bytes = 4096;
  EXPECT_TRUE(call_line(9, large, {"write", "7", 41}, 1s).ends_with("\"bytes\":4096,\"value\":41}\n"));
}

TEST(AdapterProtocol, ReadsAnswers) {
  const struct {
    const char* line;
    EventType type;
    std::optional<Value> value;
    const char* error;
  } table[] = {
      {R"({"id":9,"type":"ok"})", EventType::ok, std::nullopt, ""},
      {R"({"id":9,"type":"ok","value":41})", EventType::ok, Value(41), ""},
      {R"({"id":9,"type":"ok","value":"41"})", EventType::ok, Value(41), ""},
      {R"({"id":9,"type":"ok","value":null,"more":[]})", EventType::ok, Value(Nil{}), ""},
      {R"({"id":9,"type":"ok","value":"x"})", EventType::ok, Value("x"), ""},
      {R"({"id":9,"type":"ok","value":[1]})", EventType::ok, Value("[1]"), ""},
      {R"({"id":9,"type":"fail","error":"mismatch"})", EventType::fail, std::nullopt, "mismatch"},
      {R"({"id":9,"type":"info"})", EventType::info, std::nullopt, "unexplained"},
  };
  for (const auto& [line, type, value, error] : table) {
    const auto parsed = parse_answer(line);
    const auto* answer = std::get_if<AdapterResponse>(&parsed);
    ASSERT_NE(answer, nullptr) << line;
    EXPECT_EQ(answer->id, 9) << line;
    EXPECT_EQ(answer->type, type) << line;
    EXPECT_EQ(answer->value, value) << line;
    EXPECT_EQ(answer->error, error) << line;
  }
}

TEST(AdapterProtocol, SaysWhatIsWrongWithALine) {
  const struct {
    const char* line;
    const char* wrong;
  } answers[] = {
      {"", "expected a JSON object"},
      {"hello", "expected a JSON object"},
      {"[9]", "expected a JSON object"},
      {R"({"type":"ok"})", "\"id\" must be an integer"},
      {R"({"id":"9","type":"ok"})", "\"id\" must be an integer"},
      {R"({"id":9,"type":"yes"})", "\"type\" must be ok, fail or info"},
  };
  for (const auto& [line, wrong] : answers) EXPECT_EQ(std::get<std::string>(parse_answer(line)), wrong) << line;
  const struct {
    const char* line;
    const char* wrong;
  } introductions[] = {
      {"redis adapter 1.0", "expected a JSON object"},
      {"{}", "missing field \"protocol\""},
      {R"({"protocol":2,"operations":["read"],"reads":["local"]})",
       "the adapter uses protocol version 2, but ordeal requires version 1"},
      {R"({"protocol":1})", "\"operations\" must list at least one operation"},
      {R"({"protocol":1,"operations":["read"]})", "\"reads\" must list at least one read mode"},
  };
  for (const auto& [line, wrong] : introductions) EXPECT_EQ(std::get<std::string>(parse_abilities(line)), wrong);
}

TEST(AdapterProtocol, SaysWhatAPlanMisses) {
  const AdapterAbilities able{.operations = {"read", "write"}, .reads = {"linearizable"}};
  const workloads::RegisterSpec no_cas{.cas_share = 0};
  EXPECT_EQ(what_is_missing(able, no_cas), "");
  EXPECT_EQ(what_is_missing(able, workloads::SetSpec{}), "");
  EXPECT_EQ(what_is_missing(able, workloads::RegisterSpec{}),
            "workload register needs the operation cas, but the adapter supports only read, write");
  EXPECT_EQ(what_is_missing(able, workloads::CounterSpec{}),
            "workload counter needs the operation increment, but the adapter supports only read, write");
  EXPECT_EQ(what_is_missing(able, workloads::RegisterSpec{.read = "lease", .cas_share = 0}),
            "the run needs the read mode lease, but the adapter supports only linearizable");
  const AdapterAbilities stale{.operations = {"read", "write"}, .reads = {"local"}};
  EXPECT_EQ(what_is_missing(stale, workloads::RegisterSpec{.read = "local", .cas_share = 0}),
            "the run needs the read mode linearizable, but the adapter supports only local");
}

TEST(AdapterProtocol, AQueueNeedsNoRegisterWhereTheAdapterKnowsQueues) {
  const AdapterAbilities able{.operations = {"enqueue", "dequeue", "drain"}, .reads = {}};
  EXPECT_EQ(what_is_missing(able, workloads::QueueSpec{}), "");
  EXPECT_EQ(what_is_missing(able, workloads::SetSpec{}),
            "workload set needs the operation read, but the adapter supports only enqueue, dequeue, drain");
  const AdapterAbilities half{.operations = {"enqueue", "dequeue"}, .reads = {}};
  EXPECT_EQ(what_is_missing(half, workloads::QueueSpec{}),
            "workload queue needs the operation read, but the adapter supports only enqueue, dequeue");
}

}  // namespace
}  // namespace ordeal::harness
