#include "checker/models/model.h"

#include <gmock/gmock.h>

#include "checker/testing/histories.h"

namespace ordeal::checker {
namespace {

TEST(Models, HaveNamesThatAreReadBack) {
  for (const ModelName name : {ModelName::register_, ModelName::cas_register, ModelName::mutex, ModelName::kv_append}) {
    EXPECT_EQ(model_named(to_string(name)), name);
  }
  EXPECT_EQ(model_named("queue"), std::nullopt);
}

TEST(Models, StepOrSayWhyNot) {
  struct Case {
    ModelName model;
    Value state;
    std::string operation;  // its call and its completion
    Value next;
    std::string refusal;
  };
  const std::vector<Case> cases = {
      {ModelName::register_, 2, "0 invoke read; 0 ok read 2", 2, ""},
      {ModelName::register_, 2, "0 invoke read; 0 ok read 0", {}, "in that state, a read cannot return 0"},
      {ModelName::register_, 2, "0 invoke write 5; 0 ok write", 5, ""},
      {ModelName::cas_register, 2, "0 invoke cas [2 3]; 0 ok cas", 3, ""},
      {ModelName::cas_register,
       2,
       "0 invoke cas [4 3]; 0 ok cas",
       {},
       "in that state, a cas that expects 4 cannot succeed"},
      {ModelName::cas_register, 2, "0 invoke cas [4 3]; 0 fail cas", 2, ""},
      {ModelName::cas_register,
       4,
       "0 invoke cas [4 3]; 0 fail cas",
       {},
       "in that state, a cas that expects 4 cannot fail with a mismatch"},
      {ModelName::mutex, {}, "0 invoke acquire; 0 ok acquire", -1, ""},
      {ModelName::mutex, -1, "0 invoke acquire; 0 ok acquire", {}, "a lock that is held cannot be acquired"},
      {ModelName::mutex, {}, "0 invoke release; 0 ok release", {}, "a lock that is free cannot be released"},
      {ModelName::mutex, {}, "0 invoke lock; 0 ok lock", -1, ""},
      {ModelName::mutex, {}, "0 invoke unlock; 0 ok unlock", {}, "a lock that is free cannot be released"},
      {ModelName::kv_append, "ab", "0 invoke append c; 0 ok append", "abc", ""},
      {ModelName::kv_append, "ab", "0 invoke put c; 0 ok put", "c", ""},
      {ModelName::kv_append, "ab", "0 invoke get; 0 ok get b", {}, "in that state, a get cannot return \"b\""},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(to_string(c.model) + ": " + c.operation);
    const History history = history_of(c.operation);
    const std::vector<Operation> operations = pair_operations(history);
    const Model& model = model_of(c.model);
    Vocabulary vocabulary;
    const FullEffect effect =
        full(model.effect(compact_operation(operations[0], vocabulary), vocabulary), model, vocabulary);
    const std::optional<Value> next = step(c.state, effect);
    EXPECT_EQ(next.has_value(), c.refusal.empty());
    if (next) {
      EXPECT_EQ(*next, c.next);
    } else {
      EXPECT_EQ(refusal(c.state, effect, operations[0]), c.refusal);
    }
  }
}

TEST(Models, RefuseWhatTheyDoNotKnowWithTheEventAndACure) {
  struct Case {
    ModelName model;
    std::string operation;
    std::string message;
  };
  const std::vector<Case> cases = {
      {ModelName::register_, "0 invoke cas [1 2]; 0 ok cas",
       "event 0: the model register does not support the operation \"cas\"; it supports read and write"},
      {ModelName::cas_register, "0 invoke cas 7; 0 ok cas",
       "event 0: the value of a cas is 7; it must be [expected, new]"},
      {ModelName::kv_append, "0 invoke append 7; 0 ok append",
       "event 0: the value of append is 7; with kv-append it must be a string"},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.message);
    const History history = history_of(c.operation);
    const std::vector<Operation> operations = pair_operations(history);
    Vocabulary vocabulary;
    EXPECT_THAT([&] { model_of(c.model).effect(compact_operation(operations[0], vocabulary), vocabulary); },
                testing::ThrowsMessage<MalformedHistory>(testing::StrEq(c.message)));
  }
}

}  // namespace
}  // namespace ordeal::checker
