#include "workloads/mixed.h"

#include <gmock/gmock.h>

#include <map>
#include <set>

namespace ordeal::workloads {
namespace {

using checker::EventType;
using checker::List;
using testing::Contains;
using testing::ElementsAre;

checker::Event event_of(const Operation& operation, checker::Process process = 1) {
  checker::Event event{.process = process, .type = EventType::ok, .f = operation.f, .value = operation.value};
  if (!operation.key.empty()) event.key = operation.key;
  return event;
}

// The functions that are judged by each check.
std::map<std::string, std::set<std::string>> mixed_result(Generator& generator, bool answered) {
  std::map<std::string, std::set<std::string>> functions;
  for (int i = 0; i < 5000; ++i) {
    const Operation operation = generator.next(i % 10);
    functions[std::string(check_of_event(event_of(operation)))].insert(operation.f);
    if (answered) generator.returned(event_of(operation, i % 10));
  }
  return functions;
}

TEST(Mixed, JudgesRegistersAndCountersEachForItself) {
  const std::unique_ptr<Generator> generator = MixedSpec().generator(1);
  const auto functions = mixed_result(*generator, true);
  EXPECT_EQ(functions.size(), 2U);
  EXPECT_EQ(functions.at("linearizable"), (std::set<std::string>{"cas", "read", "write"}));
  EXPECT_EQ(functions.at("counter"), (std::set<std::string>{"increment", "read"}));
  for (const std::string& key : generator->take_retired_keys()) EXPECT_THAT(key, testing::StartsWith("register."));
  std::set<std::string> read_at_the_end;
  for (const Operation& read : generator->final_reads()) read_at_the_end.emplace(check_of_event(event_of(read)));
  EXPECT_THAT(read_at_the_end, ElementsAre("counter", "linearizable"));
}

TEST(Mixed, CanHaveMostOtherWorkloads) {
  const MixedSpec spec{.register_share = 0,
                       .counter_share = 0,
                       .set_share = 1,
                       .queue_share = 1,
                       .lock_share = 1,
                       .txn_share = 1,
                       .list_append_share = 1,
                       .bank_share = 1,
                       .long_fork_share = 1,
                       .causal_reverse_share = 1,
                       .monotonic_share = 1};
  EXPECT_THAT(spec.checks(),
              ElementsAre("set", "queue", "lock", "txn", "bank", "long-fork", "causal-reverse", "monotonic"));
  EXPECT_THAT(spec.requests(), Contains("cas-all"));
  const auto functions = mixed_result(*spec.generator(1), false);
  EXPECT_EQ(functions.size(), 8U);
  EXPECT_EQ(functions.at("bank"), (std::set<std::string>{"read", "transfer"}));
  EXPECT_EQ(functions.at("txn"), (std::set<std::string>{"txn"}));
  EXPECT_EQ(functions.at("monotonic"), (std::set<std::string>{"inc", "read"}));
}

TEST(Mixed, ReadersOnlyReadRegisters) {
  const std::unique_ptr<Generator> generator = MixedSpec{.readers = 3}.generator(1);
  for (int i = 0; i < 500; ++i) {
    const Operation operation = generator->next(i % 3);
    EXPECT_EQ(operation.f, "read");
    EXPECT_EQ(check_of_event(event_of(operation)), "linearizable");
  }
  EXPECT_TRUE((MixedSpec{.register_share = 0, .readers = 1}.mistake(10)));
}

TEST(Mixed, AKeyOfASingleWorkloadNamesNoCheck) {
  for (const char* key : {"12", "3.41", "register", "counters.1"}) {
    EXPECT_EQ(check_of_event(event_of({"read", key, checker::Nil{}})), "") << key;
  }
  EXPECT_EQ(check_of_event(event_of({"txn", "", List{checker::Value(List{"w", "4", 1})}})), "");
  EXPECT_EQ(check_of_event(event_of({"change", "", checker::Map{{"4", 1}}})), "");
}

}  // namespace
}  // namespace ordeal::workloads
