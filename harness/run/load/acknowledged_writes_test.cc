#include "harness/run/load/acknowledged_writes.h"

#include <gtest/gtest.h>

namespace ordeal::harness {
namespace {

TEST(AcknowledgedWrites, AreMissedByAFinalReadOnlyIfNoOutcomeOfTheIndeterminateWritesExplainsIt) {
  using checker::List;
  using checker::Map;
  using checker::Value;
  using enum checker::EventType;
  const auto txn = [](const char* f, const Value& value) { return Value(List{Value(List{f, "k", value})}); };
  const auto transfer = [](int amount) { return Value(Map{{"from", 1}, {"to", 0}, {"amount", amount}}); };
  const auto balance = [](int amount) { return Value(Map{{"0", amount}}); };
  const struct {
    std::string check, f;
    List written;  // ok, ok, info and fail, one after the other
    List possible, impossible;
  } table[] = {
      {"linearizable", "write", {1, 2, 3, 4}, {2, 3}, {Value(), 1, 4, "2?"}},
      {"watch", "change", {Map{{"k", 1}}, Map{{"k", 2}}, Map{{"k", Value()}}, Map{{"k", 4}}}, {2, Value()}, {1, 4}},
      {"long-fork",
       "txn",
       {txn("w", 1), txn("w", 2), txn("w", 3), txn("w", 4)},
       {txn("r", 2), txn("r", 3)},
       {txn("r", {}), txn("r", 1)}},
      {"causal-reverse", "write", {1, 2, 3, 4}, {List{1, 2}, List{1, 2, 3}}, {List(), List{2, 3}}},
      {"set", "add", {1, 2, 3, 4}, {List{1, 2}, List{1, 2, 3}}, {List(), List{2, 3}}},
      {"list-append", "append", {1, 2, 3, 4}, {List{1, 2}, List{1, 2, 3}}, {Value(), List{1}}},
      {"monotonic", "inc", {1, 2, Map(), Map()}, {2, 3}, {0, 1}},
      {"bank",
       "transfer",
       {transfer(1), transfer(2), transfer(4), transfer(8)},
       {balance(103), balance(107)},
       {balance(100), balance(111)}}};
  for (const auto& row : table) {
    SCOPED_TRACE(row.check);
    AcknowledgedWrites writes({row.check}, {.registers = {"sequential"}});
    const auto key = row.f == "txn" || row.f == "transfer" ? std::nullopt : std::optional<std::string>("k");
    std::uint64_t index = 0;
    for (const checker::EventType type : {invoke, ok, invoke, ok, invoke, info, invoke, fail}) {
      writes.observe({.index = index, .type = type, .f = row.f, .key = key, .value = row.written[index / 2]});
      ++index;
    }
    for (const Value& value : row.possible) EXPECT_EQ(writes.missing_from({.key = key, .value = value}), "");
    for (const Value& value : row.impossible)
      EXPECT_NE(writes.missing_from({.key = key, .value = value}), "") << to_string(value);
  }
}

TEST(AcknowledgedWrites, OfALinearizableRegisterAreFollowedUntilAnUnknownOperationChangesIt) {
  using enum checker::EventType;
  AcknowledgedWrites writes({"linearizable"}, {}, /*is_linearizable=*/true);
  std::uint64_t index = 0;
  const auto perform = [&](const char* f, int value, checker::EventType outcome) {
    for (const auto type : {invoke, outcome})
      writes.observe({.index = index++, .type = type, .f = f, .key = "k", .value = value});
  };
  perform("write", 1, ok);
  perform("write", 2, ok);
  EXPECT_TRUE(writes.keys_that_reject_writes().empty());
  perform("write", 3, fail);
  EXPECT_EQ(writes.keys_that_reject_writes(), std::vector<std::string>{"k"});
  for (const int value : {1, 2, 3})
    EXPECT_EQ(writes.missing_from({.key = "k", .value = value}).empty(), value != 1) << value;
  perform("add", 1, ok);
  EXPECT_EQ(writes.missing_from({.key = "k", .value = 1}), "");
}

TEST(AcknowledgedWrites, ThatOverlapMayTakeEffectInEitherOrder) {
  AcknowledgedWrites writes({"linearizable"}, {.registers = {"sequential"}});
  std::uint64_t index = 0;
  for (const auto type : {checker::EventType::invoke, checker::EventType::ok}) {
    for (const int one : {1, 2})
      writes.observe({.index = index++, .process = one, .type = type, .f = "write", .key = "k", .value = one});
  }
  for (const int value : {1, 2}) EXPECT_EQ(writes.missing_from({.key = "k", .value = value}), "");
}

}  // namespace
}  // namespace ordeal::harness
