#include "harness/cluster/adapter/adapter_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <string>
#include <vector>

#include "harness/cluster/adapter/adapter_program.h"

namespace ordeal::harness {
namespace {

using ::testing::HasSubstr;

// Each promise that the adapter broke, and how.
std::vector<std::string> broken_by(const std::vector<std::string>& command) {
  std::vector<std::string> broken;
  for (const AdapterTrial& trial : check_adapter(command, [](const AdapterTrial&) {})) {
    if (!trial.broken.empty()) broken.push_back(trial.promise + ": " + trial.broken);
  }
  return broken;
}

TEST(AdapterCheck, FindsNothingInACorrectAdapter) {
  EXPECT_THAT(broken_by({"python3", TEST_ADAPTER}), ::testing::IsEmpty());
}

TEST(AdapterCheck, FindsNothingInTheAdaptersThatShip) {
  for (const char* adapter : {"redis.py", "zookeeper.py", "nats.py", "ovsdb.py", "postgresql.py"}) {
    EXPECT_THAT(broken_by({"python3", std::string(SHIPPED_ADAPTERS "/") + adapter}), ::testing::IsEmpty()) << adapter;
  }
}

TEST(AdapterCheck, FindsEachMistakeAndSaysIt) {
  const struct {
    const char* mistake;
    const char* message;
  } table[] = {
      {"alone", "with ok, although the node refuses connections"},  // "alone" never asks the node
      {"trusting", "with ok, although the node refuses connections"},
      {"suspicious", "but the node sent nothing: the node refuses connections"},
      {"twice", "a second time"},
      {"one-at-a-time",
       "while 40 requests waited for an unresponsive node, 20 requests for another node did not complete"},
      {"knows-all", "\"frobnicate\" must have the type fail"},
      {"fragile", "tolerates malformed input: the adapter exited (exit status 1)"},
      {"immortal", "the adapter was still running 5 s after its standard input was closed with 5 requests pending"},
      {"short-lived", "completes the handshake and writes no unsolicited output: the adapter exited (exit status 4)"},
      {"future", "the adapter uses protocol version 99, but ordeal requires version 1"},
      {"chatty", "invalid handshake: expected a JSON object: starting up..."},
  };
  // All at once, since most of a trial is waiting.
  std::vector<std::future<std::vector<std::string>>> broken;
  for (const auto& one : table) {
    broken.push_back(std::async(std::launch::async, [mistake = std::string(one.mistake)] {
      return broken_by({"python3", TEST_ADAPTER, mistake});
    }));
  }
  for (std::size_t i = 0; i < broken.size(); ++i) {
    EXPECT_THAT(broken[i].get(), ::testing::Contains(HasSubstr(table[i].message))) << table[i].mistake;
  }
}

TEST(AdapterCheck, AProgramThatIsNotThereIsAnErrorOfItsOwn) {
  EXPECT_THROW(broken_by({"/nowhere/adapter"}), AdapterError);
}

}  // namespace
}  // namespace ordeal::harness
