#include "checker/pipeline/guess.h"

#include <gtest/gtest.h>

#include "checker/testing/histories.h"

namespace ordeal::checker {
namespace {

std::string named(const JudgeGuess& guess) {
  return guess.judge == nullptr ? "" : std::string(guess.judge->name);
}

TEST(GuessedJudge, FollowsFromWhatTheEventsHold) {
  struct Case {
    std::string history;
    std::string judge;
    std::string why;
  };
  const std::vector<Case> cases = {
      {"", "cas-register", "cas-register, because no operation suggests another model"},
      {"0 invoke read; 0 ok read 0; 0 invoke write 1; 0 ok write 1", "cas-register",
       "cas-register, because the history has read, write or cas operations"},
      {"0 invoke put 1; 0 ok put; 0 invoke delete; 0 ok delete", "kv",
       "kv, because the history has get, put or delete operations"},
      {"0 invoke grant; 0 ok grant; 0 invoke read; 0 ok read 1", "lease",
       "lease, because the history grants, renews or revokes leases"},
      {"0 invoke acquire; 0 ok acquire", "mutex",
       "mutex, because the history has lock operations (--model owned-mutex also checks who releases the lock)"},
      {"0 invoke lock; 0 ok lock; 0 invoke unlock; 0 ok unlock", "mutex",
       "mutex, because the history has lock operations (--model owned-mutex also checks who releases the lock)"},
      {"0 invoke acquire; 0 ok acquire 5", "mutex",
       "mutex, because the history has lock operations (--model lock also requires increasing fencing tokens)"},
      {"0 invoke acquire; 0 ok acquire 5; 0 invoke read; 0 ok read 5", "lock",
       "lock, because the history acquires a lock and reads the last fencing token"},
      {"0 invoke append a; 0 ok append a; 1 invoke get; 1 ok get a", "kv-append",
       "kv-append, because the history appends to strings"},
      {"0 invoke append 1; 0 ok append 1; 1 invoke read; 1 ok read [1]", "list-append",
       "list-append, because the history appends to lists"},
      {"0 invoke txn; 0 ok txn", "multi-register",
       "multi-register, because transactions read and write several registers"},
      {"0 invoke write [[w x 1]]; 0 ok write [[w x 1]]", "txn", "txn, because transactions read and write registers"},
      {"0 invoke txn [[w x 1]]; 0 ok txn [[w x 1]]; 0 invoke txn [[w x 1]]; 0 ok txn [[w x 1]]", "multi-register",
       "multi-register, because transactions read and write registers, and the written values are not unique"},
      {"0 invoke write 1; 0 ok write 1; 0 invoke read; 0 ok read [1]", "set",
       "set, because the history writes single elements, and reads return lists"},
      {"0 invoke write 1; 0 ok write 1; 0 invoke read; 0 ok read [1 1]", "",
       "cannot detect the model, because reads return lists that repeat one value, which a set cannot contain; specify "
       "one with --model"},
      {"0 invoke txn [[w x 1]]; 1 invoke txn [[r x nil] [r y nil]]", "long-fork",
       "long-fork, because transactions write each register once and read several registers together"},
      {"0 invoke txn [[w x 2]]; 1 invoke txn [[r x nil] [r y nil]]", "txn",
       "txn, because transactions read and write registers"},
      {"0 invoke inc; 0 ok inc [12 1]", "monotonic", "monotonic, because the history has increments with timestamps"},
      {"0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read [1]", "set",
       "set, because the history has adds, and reads return lists"},
      {"0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read 1", "counter",
       "counter, because the history has adds, and reads return numbers"},
      {"0 invoke increment; 0 ok increment 1", "counter", "counter, because the history has increments"},
      {"0 invoke enqueue 1; 0 ok enqueue 1; 0 invoke dequeue; 0 ok dequeue 1", "queue",
       "queue, because the history has queue operations"},
      {"0 invoke enqueue 1; 0 ok enqueue 1; 0 invoke read; 0 ok read 1", "",
       "cannot detect the model, because no single model supports all operations in the history; specify one with "
       "--model"},
      {"0 invoke send 1; 0 ok send 1", "log", "log, because the history sends records to logs and polls them"},
      {"0 invoke read; 0 ok read [10 5]; 0 invoke transfer; 0 ok transfer", "bank",
       "bank, because the history has transfers between accounts"},
      {"0 invoke change; 0 ok change 3; 1 invoke watch; 1 ok watch [1]", "watch",
       "watch, because the history changes and watches keys"},
      {"0 invoke txn [[append x 1]]; 0 ok txn [[append x 1]]", "txn", "txn, because transactions append to lists"},
      {"0 invoke frob 1; 0 ok frob 1", "",
       "cannot detect the model, because no model supports the operation \"frob\"; `ordeal list models` shows the "
       "operations of each model, and --field op=FIELD:WORD=OPERATION renames one"},
      {"0 invoke add 1; 0 ok add 1; 0 invoke add 1; 0 ok add 1", "counter",
       "counter, because the history adds the same number more than once"},
      {"0 invoke acquire; 1 invoke read", "",
       "cannot detect the model, because no single model supports all operations in the history; specify one with "
       "--model"},
      {"0 invoke add 1; 1 invoke write 1", "",
       "cannot detect the model, because no single model supports all operations in the history; specify one with "
       "--model"},
      {"0 invoke read; 0 ok read [10 5]", "",
       "cannot detect the model, because the history has only reads of lists, which could come from a bank, a set or a "
       "register; specify one with --model"},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.history);
    const History history = history_of(c.history);
    HistorySource source(history);
    const JudgeGuess guess = guess_judge(source);
    EXPECT_EQ(named(guess), c.judge);
    EXPECT_EQ(guess.why, c.why);
  }
}

TEST(GuessedJudge, KnowsMapsOfRegistersByTheCallsThatAskForThem) {
  const auto answered = [](const std::string& f, const Value& argument, const Value& answer) {
    History history = history_of("1 invoke write 1; 0 invoke " + f + "; 0 ok " + f);
    history[0].value = history[1].value = argument;
    history[2].value = answer;
    HistorySource source(history);
    return named(guess_judge(source));
  };
  const Map asked{{"x", Nil()}}, held{{"x", 1}};
  EXPECT_EQ(answered("put", 1, Map{{"revision", 2}}), "kv-revisions");
  EXPECT_EQ(answered("put", 1, 1), "kv");
  EXPECT_EQ(answered("read", asked, held), "multi-register");
  EXPECT_EQ(answered("read", Nil(), held), "cas-register");  // because a register may hold maps
  EXPECT_EQ(answered("write", held, held), "cas-register");
}

TEST(GuessedJudge, LeavesTheSourceAtItsBegin) {
  const History history = history_of("0 invoke read; 0 ok read 1");
  HistorySource source(history);
  guess_judge(source);
  EXPECT_EQ(source.next().size(), 2U);
}

}  // namespace
}  // namespace ordeal::checker
