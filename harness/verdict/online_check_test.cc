#include "harness/verdict/online_check.h"

#include <gtest/gtest.h>

#include <fstream>
#include <thread>

#include "checker/formats/history_reader.h"
#include "harness/cluster/probes/reported_status.h"
#include "harness/record/testing/recorded_history.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::EventType;
using checker::List;
using checker::Value;

class OnlineCheckTest : public RecordingTest {
 protected:
  void operation(const char* f, const Value& argument, const Value& result) {
    recorder_.record({.process = 1, .type = EventType::invoke, .f = f, .key = "0", .value = argument});
    recorder_.record({.process = 1, .type = EventType::ok, .f = f, .key = "0", .value = result});
  }

  static checker::Finding await_violation(OnlineCheck& online, const std::vector<std::string>& retired_keys = {}) {
    while (!online.violation()) {
      online.look(retired_keys);
      std::this_thread::sleep_for(1ms);
    }
    return *online.violation();
  }

  // The finding of `check` after it has seen the whole history.
  checker::Finding violation_by(const std::string& check) {
    OnlineCheck online(recorder_, {.checks = {check}, .linearizable = {}});
    return await_violation(online, {"0"});
  }
};

TEST_F(OnlineCheckTest, SeesALostElement) {
  operation("add", 7, 7);
  operation("read", {}, List{});
  EXPECT_EQ(violation_by("set").summary, "lost write: element 7 was added to set 0 and is missing");
}

TEST_F(OnlineCheckTest, SeesAWrongReadOfAStepBesideAnotherModel) {
  operation("append", 7, 7);
  recorder_.record({.type = EventType::invoke, .f = "read", .key = "scenario-register.x"});
  recorder_.record({.type = EventType::ok, .f = "read", .key = "scenario-register.x", .value = 3});
  EXPECT_EQ(violation_by("list-append").check, "linearizable");
}

TEST_F(OnlineCheckTest, SeesAnIncrementThatCountsTwice) {
  operation("increment", 1, 2);
  EXPECT_EQ(violation_by("counter").check, "counter");
}

// A transaction breaks no promise by itself, only together with others.
TEST_F(OnlineCheckTest, SeesTransactionsThatNoOrderExplains) {
  const auto transaction = [&](const List& accesses) {
    operation("txn", List{Value(accesses)}, List{Value(accesses)});
  };
  for (int i = 1; i < 600; ++i) transaction({"w", "x", i});
  transaction({"r", "x", 7});
  EXPECT_NE(violation_by("txn").summary.find("not strict-serializable"), std::string::npos);
}

TEST_F(OnlineCheckTest, SeesABrokenPromiseThatIsWeakerThanLinearizability) {
  for (int i = 1; i < 600; ++i) operation("write", i, i);
  operation("read", {}, 7);
  OnlineCheck online(recorder_,
                     {.checks = {"linearizable"}, .linearizable = {}, .promised = {.registers = {"sequential"}}});
  EXPECT_EQ(await_violation(online).check, "sequential");
}

TEST_F(OnlineCheckTest, SeesTwoLeadersOfATerm) {
  recorder_.record(status_event("n1", 0, {{"role", "leader"}, {"term", 4}}));
  recorder_.record(status_event("n2", 0, {{"role", "leader"}, {"term", 4}}));
  EXPECT_EQ(violation_by("status").summary, "split brain: n1 and n2 were both leader in term 4");
}

TEST_F(OnlineCheckTest, SeesARegisterOutOfOrderWhileItsKeyIsStillInUse) {
  operation("write", 1, 1);
  operation("read", {}, 2);
  OnlineCheck online(recorder_, {.checks = {"linearizable"}, .linearizable = {}});
  EXPECT_EQ(await_violation(online).verdict, checker::Verdict::invalid);
  EXPECT_TRUE(online.violation()->witness) << online.violation()->summary;
}

TEST_F(OnlineCheckTest, SearchesARegisterWithAValueThatWasWrittenTwiceWhenItsKeyHasRetired) {
  operation("write", 1, 1);
  operation("write", 1, 1);
  operation("read", {}, 2);
  EXPECT_EQ(violation_by("linearizable").verdict, checker::Verdict::invalid);
}

TEST_F(OnlineCheckTest, SeesARegisterOutOfOrderAlsoWhenItKeepsNoEvents) {
  for (int i = 1; i < 50; ++i) operation("write", i, i);
  operation("read", {}, 7);
  OnlineCheck online(recorder_, {.checks = {"linearizable"}, .linearizable = {}, .most_events = 20});
  EXPECT_EQ(await_violation(online).summary, "not linearizable: key 0, at event 99");
}

TEST_F(OnlineCheckTest, HandsOnWhyItCannotReadTheHistory) {
  std::ofstream(recorder_.file(), std::ios::app) << "no event\n";
  OnlineCheck online(recorder_, {.checks = {"linearizable"}, .linearizable = {}});
  while (!online.failure()) {
    online.look({});
    std::this_thread::sleep_for(1ms);
  }
  EXPECT_THROW(std::rethrow_exception(online.failure()), checker::FormatError);
}

TEST_F(OnlineCheckTest, GoesOnWithTheOthersWhenACheckThrows) {
  operation("multiply", 7, 7);  // an operation that the register model does not know
  recorder_.record(status_event("n1", 0, {{"role", "leader"}, {"term", 4}}));
  recorder_.record(status_event("n2", 0, {{"role", "leader"}, {"term", 4}}));
  OnlineCheck online(recorder_, {.checks = {"linearizable", "status"}, .linearizable = {}});
  EXPECT_EQ(await_violation(online, {"0"}).check, "status");
  EXPECT_EQ(online.failure(), nullptr);
}

TEST_F(OnlineCheckTest, CountsTheOperationsThatItHasJudged) {
  operation("add", 7, 7);
  operation("read", {}, List{7});
  OnlineCheck online(recorder_, {.checks = {"set", "status"}, .linearizable = {}});
  online.look({});
  while (online.checked() < 2) std::this_thread::sleep_for(1ms);
  EXPECT_FALSE(online.violation());
}

}  // namespace
}  // namespace ordeal::harness
