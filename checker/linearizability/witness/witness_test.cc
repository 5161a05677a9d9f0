// The texts of witnesses for violations of every model; and that what a witness claims is true.

#include "checker/linearizability/witness/witness.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "checker/formats/history_reader.h"
#include "checker/linearizability/witness/second_opinion.h"
#include "checker/testing/generator.h"
#include "checker/testing/histories.h"
#include "checker/testing/model_histories.h"

namespace ordeal::checker {
namespace {

std::optional<Witness> witness_of(const std::string& history, ModelName model) {
  return check_linearizable(history_of(history), {.model = model}).finding.witness;
}

struct Case {
  ModelName model;
  std::string history;
  std::string explanation;
  std::vector<std::string> last_states;
  std::string blocks;
  std::vector<std::uint64_t> order;
};

TEST(Witness, SaysInWordsWhatIsWrong) {
  const std::vector<Case> cases = {
      {ModelName::register_,
       "0 invoke write 1; 0 ok write; 1 invoke write 2; 1 ok write; 2 invoke read; 2 ok read 1",
       "Stale read: process 2 read 1 (events 4 to 5), but process 1 had already overwritten that value with 2 before "
       "this read began. First, process 0's write of 1 (events 0 to 1) completed. Then process 1's write of 2 (events "
       "2 to 3) began and completed. Process 2's read began after that, and no other operation could have restored 1 "
       "before it completed at event 5.",
       {"the register could be 2; in that state, a read cannot return 1"},
       "The value 1 must precede the value 2, because process 0's write of 1 completed (event 1) before process 1's "
       "write of 2 began (event 2). But the value 2 must also precede the value 1, because process 1's write of 2 "
       "completed (event 3) before process 2's read of 1 began (event 4). The two orders conflict: each value was "
       "written only once.",
       {0, 2}},
      {ModelName::register_,
       "0 invoke write 1; 1 invoke write 2; 2 invoke read; 2 ok read 1; 2 invoke read; 2 ok read 2; 2 invoke read; 2 "
       "ok read 1",
       "Stale read: process 2 read 1 (events 6 to 7), but process 2 had already observed the newer value 2 before this "
       "read began. First, process 0's write of 1 (invoked at event 0, indeterminate) took effect, as process 2's read "
       "of 1 (events 2 to 3) shows. Then process 2's read of 2 (events 4 to 5) began and completed. Process 2's read "
       "began after that, and no other operation could have restored 1 before it completed at event 7.",
       {"the register could be 2; in that state, a read cannot return 1"},
       "The value 1 must precede the value 2, because process 2's read of 1 completed (event 3) before process 2's "
       "read of 2 began (event 4). But the value 2 must also precede the value 1, because process 2's read of 2 "
       "completed (event 5) before process 2's read of 1 began (event 6). The two orders conflict: each value was "
       "written only once.",
       {0, 2, 1, 4}},
      {ModelName::register_,
       "0 invoke write 1; 0 ok write; 2 invoke read; 2 ok read nil",
       "Stale read: process 2 read nil (events 2 to 3), but process 0 had already overwritten that value with 1 before "
       "this read began. The initial value was nil. Then process 0's write of 1 (events 0 to 1) began and completed. "
       "Process 2's read began after that, and no other operation could have restored nil before it completed at event "
       "3.",
       {"the register could be 1; in that state, a read cannot return nil"},
       "The value nil comes first, because it is the initial value. But the value 1 must also precede the value nil, "
       "because process 0's write of 1 completed (event 1) before process 2's read of nil began (event 2). The two "
       "orders conflict: no operation writes nil.",
       {0}},
      {ModelName::register_,
       "0 invoke write 1; 0 ok write; 7 invoke write 4; 1 invoke read; 1 ok read 9",
       "Unexpected value: process 1 read 9 (events 3 to 4), but no operation had written 9 by then.",
       {"the register could be 1 (process 7's write of 4 may still take effect); in that state, a read cannot return 9",
        "the register could be 4 (if process 7's write of 4 took effect); in that state, a read cannot return 9"},
       "",
       {}},
      {ModelName::register_,
       "0 invoke write 1; 1 invoke write 2; 0 ok write; 1 ok write; 2 invoke read; 3 invoke read; 2 ok read 1; 3 ok "
       "read 2",
       "Linearizability violation: process 3's read of 2 (events 5 to 7) is impossible under the register model. The "
       "history is linearizable until this operation completes at event 7. Just before that, the register could be 1; "
       "in that state, a read cannot return 2. The value 1 must precede the value 2, because process 0's write of 1 "
       "completed (event 2) before process 3's read of 2 began (event 5). But the value 2 must also precede the value "
       "1, because process 1's write of 2 completed (event 3) before process 2's read of 1 began (event 4). The two "
       "orders conflict: each value was written only once.",
       {"the register could be 1; in that state, a read cannot return 2"},
       "The value 1 must precede the value 2, because process 0's write of 1 completed (event 2) before process 3's "
       "read of 2 began (event 5). But the value 2 must also precede the value 1, because process 1's write of 2 "
       "completed (event 3) before process 2's read of 1 began (event 4). The two orders conflict: each value was "
       "written only once.",
       {1, 0, 4}},
      {ModelName::cas_register,
       "0 invoke cas [1 2]; 0 ok cas",
       "Unexpected value: process 0's cas from 1 to 2 (events 0 to 1) succeeded, so it observed 1, but no operation "
       "had written 1 by then.",
       {"the register could be nil; in that state, a cas that expects 1 cannot succeed"},
       "",
       {}},
      {ModelName::cas_register,
       "0 invoke write 1; 0 ok write; 1 invoke cas [1 2]; 2 invoke cas [1 3]; 1 ok cas; 2 ok cas",
       "Lost update: process 2's cas from 1 to 3 (events 3 to 5) succeeded, so it observed 1, but process 1's cas from "
       "1 to 2 (events 2 to 4) also succeeded. The value 1 was present only once, so only one of them could have "
       "replaced it.",
       {"the register could be 2; in that state, a cas that expects 1 cannot succeed"},
       "",
       {0, 2}},
      {ModelName::cas_register,
       "0 invoke write 1; 0 ok write; 1 invoke cas [1 2]; 1 ok cas; 2 invoke read; 2 ok read 1",
       "Stale read: process 2 read 1 (events 4 to 5), but process 1 had already overwritten that value with 2 before "
       "this read began. First, process 0's write of 1 (events 0 to 1) completed. Then process 1's cas from 1 to 2 "
       "(events 2 to 3) began and completed. Process 2's read began after that, and no other operation could have "
       "restored 1 before it completed at event 5.",
       {"the register could be 2; in that state, a read cannot return 1"},
       "The value 1 must precede the value 2, because process 0's write of 1 completed (event 1) before process 1's "
       "cas from 1 to 2 began (event 2). But the value 2 must also precede the value 1, because process 1's cas from 1 "
       "to 2 completed (event 3) before process 2's read of 1 began (event 4). The two orders conflict: each value was "
       "written only once.",
       {0, 2}},
      {ModelName::cas_register,
       "0 invoke write 1; 0 ok write; 1 invoke cas [1 2]; 1 fail cas [1 2] mismatch",
       "Linearizability violation: process 1's failed cas from 1 to 2 (events 2 to 3) is impossible under the "
       "cas-register model. The history is linearizable until this operation completes at event 3. Just before that, "
       "the register could be 1; in that state, a cas that expects 1 cannot fail with a mismatch. No order of the 2 "
       "relevant operations satisfies both the model and real-time order.",
       {"the register could be 1; in that state, a cas that expects 1 cannot fail with a mismatch"},
       "",
       {0}},
      {ModelName::mutex,
       "0 invoke acquire; 0 ok acquire; 1 invoke acquire; 1 ok acquire",
       "Lock acquired while held: process 1's acquire (events 2 to 3) is impossible under the mutex model. The history "
       "is linearizable until this operation completes at event 3. Just before that, the lock could be held; a lock "
       "that is held cannot be acquired. No order of the 2 relevant operations satisfies both the model and real-time "
       "order.",
       {"the lock could be held; a lock that is held cannot be acquired"},
       "",
       {0}},
      {ModelName::mutex,
       "0 invoke release; 0 ok release",
       "Linearizability violation: process 0's release (events 0 to 1) is impossible under the mutex model. The "
       "history is linearizable until this operation completes at event 1. Just before that, the lock could be free; a "
       "lock that is free cannot be released.",
       {"the lock could be free; a lock that is free cannot be released"},
       "",
       {}},
      {ModelName::mutex,
       "0 invoke acquire; 0 ok acquire; 0 invoke release; 0 info release; 1 invoke acquire; 1 ok acquire; 2 invoke "
       "acquire; 2 ok acquire",
       "Lock acquired while held: process 2's acquire (events 6 to 7) is impossible under the mutex model. The history "
       "is linearizable until this operation completes at event 7. Just before that, the lock could be held; a lock "
       "that is held cannot be acquired. No order of the 4 relevant operations satisfies both the model and real-time "
       "order.",
       {"the lock could be held; a lock that is held cannot be acquired"},
       "",
       {0, 2, 4}},
      {ModelName::owned_mutex,
       "0 invoke acquire; 0 ok acquire; 1 invoke release; 1 ok release",
       "Linearizability violation: process 1's release (events 2 to 3) is impossible under the owned-mutex model. The "
       "history is linearizable until this operation completes at event 3. Just before that, the lock could be held by "
       "0; a lock that is held by 0 cannot be released by anyone else.",
       {"the lock could be held by 0; a lock that is held by 0 cannot be released by anyone else"},
       "",
       {}},
      {ModelName::kv_append,
       "0 invoke append a; 0 ok append; 1 invoke append b; 1 ok append; 2 invoke get; 2 ok get ba",
       "Linearizability violation: process 2's get of \"ba\" (events 4 to 5) is impossible under the kv-append model. "
       "The history is linearizable until this operation completes at event 5. Just before that, the value could be "
       "\"ab\"; in that state, a get cannot return \"ba\". No order of the 3 relevant operations satisfies both the "
       "model and real-time order.",
       {"the value could be \"ab\"; in that state, a get cannot return \"ba\""},
       "",
       {0, 2}},
      {ModelName::kv_append,
       "0 invoke put a; 0 ok put; 1 invoke append b; 1 ok append; 2 invoke get; 2 ok get a",
       "Linearizability violation: process 2's get of \"a\" (events 4 to 5) is impossible under the kv-append model. "
       "The history is linearizable until this operation completes at event 5. Just before that, the value could be "
       "\"ab\"; in that state, a get cannot return \"a\". No order of the 3 relevant operations satisfies both the "
       "model and real-time order.",
       {"the value could be \"ab\"; in that state, a get cannot return \"a\""},
       "",
       {0, 2}},
      {ModelName::kv_append,
       "0 invoke append a; 1 invoke append b; 0 ok append; 1 ok append; 2 invoke get; 2 ok get ab; 2 invoke get; 2 ok "
       "get ba",
       "Linearizability violation: process 2's get of \"ba\" (events 6 to 7) is impossible under the kv-append model. "
       "The history is linearizable until this operation completes at event 7. Just before that, the value could be "
       "\"ab\"; in that state, a get cannot return \"ba\". No order of the 4 relevant operations satisfies both the "
       "model and real-time order.",
       {"the value could be \"ab\"; in that state, a get cannot return \"ba\""},
       "",
       {0, 1, 4}},
      {ModelName::kv,
       "0 invoke put 1; 0 ok put; 1 invoke delete; 1 ok delete; 2 invoke get; 2 ok get 1",
       "Stale read: process 2 read 1 (events 4 to 5), but process 1 had already deleted that value before this read "
       "began. First, process 0's put of 1 (events 0 to 1) completed. Then process 1's delete (events 2 to 3) began "
       "and completed. Process 2's read began after that, and no other operation could have restored 1 before it "
       "completed at event 5.",
       {"the value could be nil; in that state, a get cannot return 1"},
       "",
       {0, 2}},
      {ModelName::kv,
       "0 invoke put 1; 0 ok put; 1 invoke get; 1 ok get nil",
       "Stale read: process 1 read nil (events 2 to 3), but process 0 had already overwritten that value with 1 before "
       "this read began. The initial value was nil. Then process 0's put of 1 (events 0 to 1) began and completed. "
       "Process 1's read began after that, and no other operation could have restored nil before it completed at event "
       "3.",
       {"the value could be 1; in that state, a get cannot return nil"},
       "The value nil comes first, because it is the initial value. But the value 1 must also precede the value nil, "
       "because process 0's put of 1 completed (event 1) before process 1's get of nil began (event 2). The two orders "
       "conflict: no operation writes nil.",
       {0}},
      {ModelName::list_append,
       "0 invoke append 1; 0 ok append; 1 invoke append 2; 1 ok append; 2 invoke read; 2 ok read [2 1]",
       "Linearizability violation: process 2's read of [2, 1] (events 4 to 5) is impossible under the list-append "
       "model. The history is linearizable until this operation completes at event 5. Just before that, the list could "
       "be [1, 2]; in that state, a read cannot return [2, 1]. No order of the 3 relevant operations satisfies both "
       "the model and real-time order.",
       {"the list could be [1, 2]; in that state, a read cannot return [2, 1]"},
       "",
       {0, 2}},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.history);
    const std::optional<Witness> witness = witness_of(c.history, c.model);
    ASSERT_TRUE(witness.has_value());
    EXPECT_EQ(witness->explanation, c.explanation);
    EXPECT_EQ(witness->last_states, c.last_states);
    EXPECT_EQ(witness->blocks ? witness->blocks->sentence : "", c.blocks);
    EXPECT_EQ(witness->order, c.order);
    EXPECT_EQ(witness->confirmed, true);
    EXPECT_EQ(witness->begins, "");
    EXPECT_LE(witness->blocks ? witness->blocks->operations.size() : 0, 4U);
  }
}

constexpr std::uint64_t plenty = 20'000'000;
constexpr std::size_t few = 24;  // operations
constexpr ModelName models[] = {ModelName::register_,  ModelName::cas_register, ModelName::kv,
                                ModelName::mutex,      ModelName::owned_mutex,  ModelName::kv_append,
                                ModelName::list_append};

// Whether the object can be in `state` after the events before `position`, without the operation `refused`.
bool possible(KeyHistory& key, std::uint32_t position, std::uint32_t refused, const std::string& state) {
  std::vector<PreparedOperation> operations = prefix(key.prepared, position);
  std::erase_if(operations, [&](const PreparedOperation& operation) { return operation.source == refused; });
  // A state that results only from steps is not among the known ones yet.
  if (key.model->name == ModelName::kv_append || key.model->name == ModelName::list_append) {
    key.known_states.id_of(parse_value(state.substr(state.find("be ") + 3)));
  }
  for (StateId id = 0; id < key.known_states.size(); ++id) {
    if (state != fmt::format("the {} could be {}", key.model->noun, state_text(*key.model, key.known_states[id])))
      continue;
    operations.push_back({.called = position + 1, .returned = position + 2, .needs = id});
    if (operations.size() <= few) return *second_opinion(key.problem(operations), plenty);
    Budget budget({}, {}, std::size_t{4} << 30);
    return search(key.problem(operations), budget).answer == SearchResult::Answer::linearizable;
  }
  return false;
}

void expect_possible_states(History history, const LinearizableOptions& options, const Witness& witness) {
  std::erase_if(history, [&](const Event& event) { return event.key != witness.key; });
  const std::vector<Operation> operations = pair_operations(history);
  KeyHistory key = prepare(operations, options);
  const auto found = std::find(key.event_indices.begin(), key.event_indices.end(), witness.completion.index);
  const auto position = static_cast<std::uint32_t>(found - key.event_indices.begin());
  const std::uint32_t refused = key.prepared[returning_at(key, position)].source;
  for (const LastState& state : witness.states) {
    ASSERT_TRUE(possible(key, position, refused, state.state)) << state.state;
  }
}

TEST(Witness, OfAnyModelIsConfirmedAndItsStatesWerePossible) {
  std::mt19937_64 random(31);
  for (const ModelName model : models) {
    SCOPED_TRACE(to_string(model));
    const LinearizableOptions options{.model = model};
    std::size_t violations = 0, states = 0;
    for (int round = 0; round < 3'000; ++round) {
      const History history = model_history(random, {.model = model, .most_operations = 12, .wrong_percent = 100});
      const std::optional<Witness> witness = check_linearizable(history, options).finding.witness;
      if (!witness) continue;
      ++violations;
      ASSERT_EQ(witness->confirmed, true);
      ASSERT_FALSE(witness->explanation.empty());
      ASSERT_LE(witness->last_states.size(), 5U);
      if (!model_of(model).keys_are_independent) continue;
      ASSERT_NO_FATAL_FAILURE(expect_possible_states(history, options, *witness));
      states += witness->states.size();
    }
    EXPECT_GT(violations, 300U);
    EXPECT_GT(states, model_of(model).keys_are_independent ? 300U : 0U);
  }
}

// For a long history, the witness tries all orders of the last operations only, after one order of the others.
TEST(Witness, OfALongHistorySaysOnlyStatesThatWerePossible) {
  std::size_t states = 0, several = 0;
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    SCOPED_TRACE(seed);
    const History history = generated_history({.operations = 1'200,
                                               .processes = 3 + seed % 8,
                                               .cas_percent = 20,
                                               .values = 5,
                                               .info_percent = seed % 3 == 0 ? 2U : 0U,
                                               .plant = Plant::stale_read,
                                               .plant_at = 600},
                                              seed);
    LinearizableOptions options;
    const std::optional<Witness> witness = check_linearizable(history, options).finding.witness;
    if (!witness) continue;
    ASSERT_NO_FATAL_FAILURE(expect_possible_states(history, options, *witness));
    states += witness->states.size();
    several += witness->states.size() > 1 ? 1 : 0;
  }
  EXPECT_GT(states, 30U);
  EXPECT_GT(several, 10U);
}

// For models that step from state to state, a long history cannot be searched again and again for what matters.
TEST(Witness, OfHundredsOfOperationsIsSmallAndConfirmedForModelsThatStep) {
  std::mt19937_64 random(41);
  for (const ModelName model : {ModelName::kv_append, ModelName::list_append, ModelName::kv_revisions}) {
    SCOPED_TRACE(to_string(model));
    const LinearizableOptions options{.model = model};
    std::size_t violations = 0, confirmed = 0, few_operations = 0;
    for (int round = 0; round < 300; ++round) {
      const History history = model_history(
          random, {.model = model, .most_operations = 400, .values = 0, .puts = false, .info_percent = 5});
      const std::optional<Witness> witness = check_linearizable(history, options).finding.witness;
      if (!witness) continue;
      ++violations;
      ASSERT_NE(witness->confirmed, false);
      confirmed += witness->confirmed == true ? 1 : 0;
      few_operations += witness->operations_in_all <= few ? 1 : 0;
    }
    EXPECT_GT(violations, 100U);
    EXPECT_GE(100 * confirmed, 95 * violations);
    EXPECT_GE(100 * few_operations, 95 * violations);
  }
}

// If the witness listed all values, it would be hundreds of times as long as the history.
TEST(Witness, OfLongListsIsMadeOfTheLastOperations) {
  History history;
  List list;
  const auto add = [&](EventType type, const char* f, Value value) {
    history.push_back({.index = history.size(), .type = type, .f = f, .value = std::move(value)});
  };
  for (int element = 0; element < 1000; ++element) {
    add(EventType::invoke, "append", element);
    add(EventType::ok, "append", element);
    list.push_back(element);
    add(EventType::invoke, "read", {});
    if (element == 999) list.pop_back();
    add(EventType::ok, "read", list);
  }
  const LinearizableResult result = check_linearizable(history, {.model = ModelName::list_append});
  const std::optional<Witness>& witness = result.finding.witness;
  ASSERT_TRUE(witness.has_value());
  EXPECT_EQ(witness->confirmed, true);
  EXPECT_EQ(witness->operations_in_all, 3U);
  EXPECT_LT(witness->explanation.size(), 2000U);  // one list alone has 4000 characters
}

TEST(Witness, PutsTheNameOfItsAnomalyFirstInTheSummary) {
  const std::pair<std::string, std::string> cases[] = {
      {"1 invoke read; 1 ok read nil", "stale read, "},
      {"1 invoke write 2; 1 ok write; 1 invoke cas [1 3]; 1 ok cas", "stale read in a cas, "},
      {"1 invoke write 2; 1 fail write; 1 invoke read; 1 ok read 2", "dirty read, "},
      {"1 invoke cas [1 2]; 2 invoke cas [1 3]; 1 ok cas; 2 ok cas", "lost update, "},
      {"1 invoke read; 1 ok read 9", "unexpected value, "},
      {"1 invoke cas [1 2]; 1 fail cas [1 2] mismatch", ""},
  };
  for (const auto& [events, anomaly] : cases) {
    const History history = history_of("0 invoke write 1; 0 ok write; " + events);
    EXPECT_THAT(check_linearizable(history, {.model = ModelName::cas_register}).finding.summary,
                testing::StartsWith(anomaly + "not linearizable: process "));
  }
}

TEST(Witness, ExplainsAStaleReadWithTheOverwriteThatItLists) {
  const std::optional<Witness> witness = witness_of(
      "0 invoke write 1; 0 ok write; 1 invoke cas [1 2]; 1 ok cas; 2 invoke write 3; 2 ok write; "
      "3 invoke read; 3 ok read 1",
      ModelName::cas_register);
  ASSERT_TRUE(witness.has_value());
  for (const Process process : {1, 2}) {
    EXPECT_EQ(witness->explanation.find(fmt::format("process {}", process)) != std::string::npos,
              std::ranges::count(witness->operations, process, &Event::process) > 0)
        << witness->explanation;
  }
}

TEST(Witness, TakesAChainOfCasForOneBlock) {
  const std::optional<Witness> witness = witness_of(
      "1 invoke write 38; 16 invoke write 40; 1 ok write; 2 invoke cas [38 41]; 3 invoke read; 2 ok cas; 3 ok read 40;"
      "4 invoke read; 4 ok read 41",
      ModelName::cas_register);
  ASSERT_TRUE(witness.has_value() && witness->blocks.has_value());
  EXPECT_EQ(witness->blocks->sentence,
            "The cas chain (38 then 41) must precede the value 40, because process 1's write of 38 completed (event 2) "
            "before process 3's read of 40 began (event 4). But the value 40 must also precede the cas chain (38 then "
            "41), because process 3's read of 40 completed (event 6) before process 4's read of 41 began (event 7). "
            "The two orders conflict: each value was written only once, and a cas replaces its value atomically.");
  EXPECT_EQ(witness->blocks->operations, (std::vector<std::uint64_t>{0, 4, 7}));
}

TEST(Witness, SaysHowMuchOfTheHistoryItTakes) {
  const std::optional<Witness> witness = witness_of(
      "0 invoke write 1; 0 ok write; 3 invoke read; 3 ok read 1; 1 invoke write 2; 1 ok write; 2 invoke read; 2 ok "
      "read 1; 2 invoke write 7; 2 ok write",
      ModelName::register_);
  ASSERT_TRUE(witness.has_value());
  EXPECT_EQ(witness->completion.index, 7U);
  EXPECT_EQ(witness->prefix_operations, 4U);
  EXPECT_EQ(witness->operations_in_all, 3U);
}

TEST(Witness, OfALongLockHistoryBeginsWhereTheLockWasSeen) {
  std::string text;
  for (int i = 0; i < 500; ++i) text += "1 invoke acquire; 1 ok acquire; 1 invoke release; 1 ok release;";
  const std::optional<Witness> witness =
      witness_of(text + "1 invoke acquire; 1 ok acquire; 2 invoke acquire; 2 ok acquire", ModelName::mutex);
  ASSERT_TRUE(witness.has_value());
  EXPECT_EQ(witness->confirmed, true);
  EXPECT_EQ(witness->operations_in_all, 2U);
  EXPECT_EQ(witness->begins, "the lock being free, as process 1's acquire (events 2000 to 2001) shows");
  EXPECT_THAT(witness->explanation, testing::HasSubstr("The relevant operations begin with the lock being free"));
}

}  // namespace
}  // namespace ordeal::checker
