// `ordeal check` on small files, as a user runs it: the exit code and the decisive sentence.

#include "harness/cli/testing/ordeal_check.h"

namespace ordeal::check_tests {
namespace {

TEST_F(OrdealCheck, DecidesAndSaysWhatDecided) {
  const std::vector<Case> cases = {
      // Registers with an initial value.
      {"a write was pending before the first read", "", "0 invoke write 5; 0 info write 5; 1 invoke read; 1 ok read 0",
       0, "initially 0 (inferred from the value observed at event 3)"},
      {"the same with a model that was named", "--model register",
       "0 invoke write 5; 0 info write 5; 1 invoke read; 1 ok read 0", 0, "initially 0 (inferred"},
      {"told otherwise", "--initial nil", "0 invoke write 5; 0 info write 5; 1 invoke read; 1 ok read 0", 1,
       "no operation had written 0 by then"},
      {"a failed write is no begin", "", "4 invoke read; 5 invoke write 9; 5 fail write 9; 4 ok read 9", 1,
       "process 5's write of 9 (events 1 to 2) failed, and a failed write must have no effect"},
      {"a later write is no reason", "", "0 invoke write 5; 0 ok write 5; 1 invoke read; 1 ok read 9; 0 invoke write 9",
       1, "but no operation had written 9 by then."},
      {"a map for each of several registers", "--initial '{x 0, y 5}'", "0 invoke write 1; 0 ok write 1", 254,
       "--initial: the initial value is the map"},
      {"no lock begins with 7", "--initial 7", "0 invoke acquire; 0 ok acquire", 254, "it must be free or held"},
      // Histories that prove nothing must not be called valid.
      {"nothing at all", "", "", 2, "the history contains no operations"},
      {"no answer", "", "0 invoke write 1; 1 invoke read", 2, "none of the 2 operations succeeded"},
      {"a set that nobody read", "", "0 invoke add 1; 0 ok add 1", 2, "could not be verified by a later read"},
      {"a log that nobody polled", "", "0 invoke send 1; 0 ok send 1", 2, "0 of 1 records were polled"},
      // An object that no model covers is named.
      {"reads of lists", "", "0 invoke read; 0 ok read [12 -2]", 254, "a bank, a set or a register"},

      // Registers that promise less.
      {"a read that is late", "--model sequential",
       "0 invoke write 1; 0 ok write 1; 0 invoke write 2; 0 ok write 2; 1 invoke read; 1 ok read 1", 0,
       "sequential holds: 3 operations on 1 key; stale read, not linearizable"},
      {"one that goes back", "--model sequential",
       "0 invoke write 1; 0 ok write 1; 0 invoke write 2; 0 ok write 2; 0 invoke read; 0 ok read 1", 1,
       "2 must precede 1, because process 0 wrote 2 (events 2 to 3) and then read 1 (events 4 to 5)."},
      {"none of that", "--model sequential", "0 invoke write 1; 0 ok write 1; 1 invoke read; 1 ok read 1", 0,
       "sequential holds, and so does a stronger model: linearizable: 2 operations"},
      // Queues.
      {"a queue", "",
       "0 invoke enqueue 3; 0 ok enqueue 3; 1 invoke dequeue; 1 ok dequeue 3; 1 invoke drain; 1 ok drain []", 0,
       "1 value dequeued from 1 queue, exactly once and in order"},
      {"a lost value", "", "0 invoke enqueue 3; 0 ok enqueue 3; 1 invoke dequeue; 1 ok dequeue", 1,
       "lost value: 3 was enqueued to the queue and never dequeued"},
      {"another order, and nobody said that there was one", "",
       "0 invoke enqueue 3; 0 ok enqueue 3; 0 invoke enqueue 4; 0 ok enqueue 4; 1 invoke drain; 1 ok drain [4 3]", 2,
       "depends on what the system guarantees"},
      {"another order of a queue", "--model queue",
       "0 invoke enqueue 3; 0 ok enqueue 3; 0 invoke enqueue 4; 0 ok enqueue 4; 1 invoke drain; 1 ok drain [4 3]", 1,
       "4 was dequeued from the queue before 3"},
      // Banks.
      {"a debt", "", "0 invoke read; 0 ok read {0 12, 1 -2}", 1, "account 1 has a balance of -2"},
      {"an allowed debt", "--negative-balances", "0 invoke read; 0 ok read {0 12, 1 -2}", 0,
       "the total of 2 accounts is 10 in 1 read; the expected total comes from the first read, at event 1"},
      {"a total that was told", "--total-amount 11", "0 invoke read; 0 ok read {0 12, 1 0}", 1,
       "sum to 12 instead of 11; the list of accounts comes from the first read"},
      {"no bank", "--total-amount 11", "0 invoke write 1; 0 ok write 1", 254, "apply only to the bank model"},
      // Transactions.
      {"a numeric key", "--model txn",
       "1 invoke txn [[:w 7 5]]; 1 fail txn [[:w 7 5]]; 0 invoke txn [[:r 7 nil]]; 0 ok txn [[:r 7 5]]", 1,
       "read 5 from key 7"},
      {"lists in transactions", "", "0 invoke txn [[:append 1 5]]; 0 ok txn [[:append 1 5]]", 0,
       "strict-serializable: 1 transaction on 1 object"},
      {"write skew", "",
       "0 invoke txn [[:append 1 5] [:r 2 nil]]; 1 invoke txn [[:append 2 5] [:r 1 nil]]; "
       "0 ok txn [[:append 1 5] [:r 2 []]]; 1 ok txn [[:append 2 5] [:r 1 []]]",
       1, "T1 must come before T2, because T1 read key 2 without 5, which T2 appended."},
      {"a long fork", "",
       "0 invoke txn [[:w 1 5]]; 1 invoke txn [[:w 2 5]]; 2 invoke txn [[:r 1 nil] [:r 2 nil]]; "
       "3 invoke txn [[:r 1 nil] [:r 2 nil]]; 0 ok txn [[:w 1 5]]; 1 ok txn [[:w 2 5]]; "
       "2 ok txn [[:r 1 5] [:r 2 nil]]; 3 ok txn [[:r 1 nil] [:r 2 5]]",
       1, "long fork: transactions observed writes in incompatible orders"},
      {"a causal reverse: the later of two writes is seen without the earlier one", "",
       "2 invoke txn [[:r 1 nil] [:r 2 nil]]; 0 invoke txn [[:w 1 5]]; 0 ok txn [[:w 1 5]]; "
       "1 invoke txn [[:w 2 5]]; 1 ok txn [[:w 2 5]]; 2 ok txn [[:r 1 nil] [:r 2 5]]",
       1, "T1 must come before T2, because T1 completed before T2 began."},
      {"write skew where no more was promised", "--consistency-model snapshot-isolation",
       "0 invoke txn [[:append 1 5] [:r 2 nil]]; 1 invoke txn [[:append 2 5] [:r 1 nil]]; "
       "0 ok txn [[:append 1 5] [:r 2 []]]; 1 ok txn [[:append 2 5] [:r 1 []]]",
       0, "strongest satisfied: strong-snapshot-isolation, because of G2-item"},
      {"Elle's other names", "--consistency-models PL-SI",
       "0 invoke txn [[:append 1 5]]; 0 ok txn [[:append 1 5]]; 1 invoke txn [[:r 1 nil]]; 1 ok txn [[:r 1 [5]]]", 0,
       "snapshot-isolation: 2 transactions"},
      {"a misspelt promise", "--consistency-model serialisable", "0 invoke txn [[:w 1 5]]; 0 ok txn [[:w 1 5]]", 254,
       "did you mean serializable?"},
      {"a promise about other things", "--consistency-model serializable", "0 invoke write 1; 0 ok write 1", 254,
       "apply only to transactions"},
      {"an order that the database told", "--transaction-order 1=2,3=1 --model rw-register",
       "0 invoke txn [[:w 1 5]]; 0 ok txn [[:w 1 5]]; 0 invoke txn [[:w 1 6]]; 0 ok txn [[:w 1 6]]", 1,
       "not strict-serializable"},
      // What Jepsen's tests long-fork, causal-reverse and monotonic record.
      {"keys that are written once, and read together", "",
       "0 invoke write [[:w 0 1]]; 1 invoke write [[:w 1 1]]; 2 invoke read [[:r 0 nil] [:r 1 nil]]; "
       "3 invoke read [[:r 1 nil] [:r 0 nil]]; 0 ok write [[:w 0 1]]; 1 ok write [[:w 1 1]]; "
       "2 ok read [[:r 0 1] [:r 1 nil]]; 3 ok read [[:r 1 1] [:r 0 nil]]",
       1, "not snapshot-isolation: G-nonadjacent-item (long fork"},
      {"an old read, if the model is only guessed", "",
       "0 invoke txn [[:w 0 1]]; 0 ok txn [[:w 0 1]]; 1 invoke txn [[:r 0 nil] [:r 1 nil]]; "
       "1 ok txn [[:r 0 nil] [:r 1 nil]]",
       2, "assumed long-fork, because transactions write each register once"},
      {"an old read, which is no fork", "--model long-fork",
       "0 invoke txn [[:w 0 1]]; 0 ok txn [[:w 0 1]]; 1 invoke txn [[:r 0 nil] [:r 1 nil]]; "
       "1 ok txn [[:r 0 nil] [:r 1 nil]]",
       0, "valid"},
      {"elements of a table that has a key", "",
       "0 invoke write [7 1]; 0 ok write [7 1]; 1 invoke write [7 2]; 1 ok write [7 2]; 2 invoke read [7 nil]; "
       "2 ok read [7 #{2}]",
       1,
       "The history also violates causal-reverse: table 7: causal reverse: a read returned 2 without 1, although the "
       "write of 1 had completed before the write of 2 began"},
      {"numbers with the times of FaunaDB", "",
       "0 invoke inc nil; 0 ok inc [\"2018-12-05T22:15:09\" 3]; 1 invoke read-at [nil nil]; "
       "1 ok read-at [\"2018-12-05T22:15:09.143\" 2]",
       1, "the value was 3 at timestamp 2018-12-05T22:15:09, but 2 at the later timestamp 2018-12-05T22:15:09.143"},
      {"rows with the times of CockroachDB", "",
       "0 invoke add 0; 0 ok add {:val 1, :sts 15441234567890123456789012N}; 1 invoke read; 1 ok read "
       "[{:val 2, :sts 15441234567890123456789013N}]",
       1, "1 was acknowledged, but is missing"},
      // Sets.
      {"elements that are written, and one is lost that others were written after", "",
       "0 invoke write 1; 0 ok write 1; 0 invoke write 2; 0 ok write 2; 0 invoke read; 0 ok read [2]", 1,
       "The history also violates causal-reverse: causal reverse: a read returned 2 without 1"},
      {"the newest one is missing, which a set forbids and a causal order allows", "",
       "0 invoke write 1; 0 ok write 1; 0 invoke write 2; 0 ok write 2; 0 invoke read; 0 ok read [1]", 2,
       "Lost write: element 2 was added to the set and is missing"},
      {"one value in all rows of a table is no set", "",
       "0 invoke write 1; 0 ok write 1; 0 invoke write 2; 0 ok write 2; 0 invoke read; 0 ok read [2 2 2]", 254,
       "lists that repeat one value"},
      {"a lost element", "", "0 invoke add 0; 0 ok add 0; 0 invoke add 1; 0 ok add 1; 0 invoke read; 0 ok read #{0}", 1,
       "Lost write: element 1 was added to the set and is missing. Process 0's add (events 2 to 3) was acknowledged. "
       "Then process 0's read (events 4 to 5) began, and did not return the element, nor did any later read. No read "
       "ever returned it."},
      {"an element that was seen, and is lost", "--model set",
       "0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read #{1}; 1 invoke read; 1 ok read #{}", 1,
       "It was last returned by process 1's read (events 2 to 3)."},
      {"a stale read, and nobody said what was promised", "",
       "0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read #{}; 1 invoke read; 1 ok read #{1}", 2,
       "depends on what the system guarantees"},
      {"a stale read of a linearizable set", "--model set",
       "0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read #{}; 1 invoke read; 1 ok read #{1}", 1,
       "Stale read: element 1"},
      {"a stale read of an eventually consistent set", "--model eventual-set",
       "0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read #{}; 1 invoke read; 1 ok read #{1}", 0, "nothing is lost"},
      {"an element of another type", "", "0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read #{1 \"1\"}", 1,
       "\"1\" is a string and 1 is a number"},
      {"a set that held something before", "",
       "1 invoke read; 1 ok read #{7}; 0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read #{1 7}", 2,
       "initially containing the elements read at event 1"},
      {"a set that held something before, as declared", "--initial [7]",
       "1 invoke read; 1 ok read #{7}; 0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read #{1 7}", 0, "valid"},
      // Answers as clients give them that were written without Jepsen in mind.
      {"a client that goes on after a timeout", "",
       "0 invoke write 1; 0 info write 1; 0 invoke read; 0 ok read nil; 0 invoke read; 0 ok read 1", 0, "valid"},
      {"a cas that is answered with false", "",
       "0 invoke write 1; 0 ok write 1; 1 invoke cas [3 2]; 1 ok cas false; 0 invoke read; 0 ok read 1", 0, "valid"},
      {"a lock that was not free", "",
       "0 invoke lock; 0 ok lock true; 1 invoke lock; 1 ok lock false; 0 invoke unlock; 0 ok unlock true", 0, "valid"},
      {"texts that grow, and are read", "",
       "0 invoke append \"a\"; 0 ok append \"a\"; 0 invoke append \"b\"; 0 ok append \"b\"; 1 invoke read; "
       "1 ok read \"a\"",
       1, "cannot be linearized"},
      {"keys that are lists", "",
       "0 invoke write [[1 2] 3]; 0 ok write [[1 2] 3]; 0 invoke write [[1 3] 4]; 0 ok write [[1 3] 4]; "
       "1 invoke read [[1 2] nil]; 1 ok read [[1 2] 3]",
       0, "linearizable: 3 operations on 2 keys"},
      // Counters.
      {"an add that does not count", "",
       "0 invoke add 1; 0 ok add 1; 0 invoke add 1; 0 ok add 1; 0 invoke read; 0 ok read 1", 1,
       "a read of the counter returned 1 when its value was at least 2"},
      {"a counter that is read too early, and nobody said what was promised", "",
       "0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read 0; 1 invoke read; 1 ok read 1", 2,
       "depends on what the system guarantees"},
      {"a counter that began with 10", "--initial 10", "0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read 11", 0,
       "initially 10"},
      // Locks.
      {"a lock held twice", "", "0 invoke lock \"bob\"; 0 ok lock \"bob\"; 1 invoke lock \"bob\"; 1 ok lock \"bob\"", 1,
       "a lock that is held cannot be acquired"},
      {"a lock that a process acquires again", "", "0 invoke acquire; 0 ok acquire; 0 invoke acquire; 0 ok acquire", 2,
       "but not --model reentrant-mutex"},
      {"fencing tokens that fall", "",
       "0 invoke acquire; 0 ok acquire {:fence 12}; 0 invoke release; 0 ok release; 1 invoke acquire; 1 ok acquire "
       "{:fence 9}",
       2, "It violates --model lock"},
      {"fencing tokens that rise", "",
       "0 invoke acquire; 0 ok acquire 9; 0 invoke release; 0 ok release; 1 invoke acquire; 1 ok acquire 12", 0,
       "valid"},
      // Maelstrom's errors.
      {"a key that disappears", "",
       "0 invoke write 2; 0 ok write 2; 1 invoke read; 1 fail read nil :error [:key-does-not-exist nil]", 1,
       "read of nil"},
      {"a key that is not yet written", "",
       "1 invoke read; 1 fail read nil :error [:key-does-not-exist nil]; 0 invoke write 2; 0 ok write 2", 0,
       "initially nil"},
      {"a key that a cas does not find", "",
       "0 invoke write 2; 0 ok write 2; 1 invoke cas [2 3]; 1 fail cas [2 3] :error [:key-does-not-exist nil]", 1,
       "mismatch"},
      {"a consumer that asks to go back", "",
       "0 invoke send [[:send 4 1]]; 0 ok send [[:send 4 [0 1]]]; 1 invoke poll [[:poll]]; 1 ok poll [[:poll {4 [[0 "
       "1]]}]]; 1 invoke assign [4] :seek-to-beginning? true; 1 ok assign [4]; 1 invoke poll [[:poll]]; 1 ok poll "
       "[[:poll {4 [[0 1]]}]]",
       0, "1 of 1 records"},
      {"a read of nil that is ignored on request", "--nil-reads ignored",
       "0 invoke write 3; 0 ok write 3; 1 invoke read; 1 ok read nil; 1 invoke read; 1 ok read 3", 0,
       "1 read of nil not checked"},
      {"a read that timed out", "",
       "0 invoke write 2; 0 ok write 2; 1 invoke read; 1 fail read nil :error :net-timeout", 0, "valid"},
      {"a cas that was rejected, possibly from stale data", "",
       "0 invoke write 2; 0 ok write 2; 1 invoke cas [2 3]; 1 fail cas [2 3] :error [:precondition-failed nil]", 0,
       "valid"},
      // Reads of nil, and initial values.
      {"an ignored read of nil", "", "0 invoke read; 0 ok read 0; 0 invoke read; 0 ok read nil", 0,
       "1 read of nil not checked"},
      {"a checked read of nil", "--nil-reads checked", "0 invoke read; 0 ok read 0; 0 invoke read; 0 ok read nil", 1,
       "read of nil"},
      {"a failed cas that cannot have written", "", "2 invoke cas [4 0]; 2 fail cas [4 0]; 0 invoke read; 0 ok read 0",
       0, "initially 0"},
      {"a failed cas that can have written", "",
       "1 invoke write 4; 2 invoke cas [4 0]; 2 fail cas [4 0]; 0 invoke read; 0 ok read 0", 1, "cannot be linearized"},
      // Violations that need no strong guarantee.
      {"a counter that shows a failed add", "--model eventual-counter",
       "3 invoke read; 4 invoke add 2; 4 fail add 2; 3 ok read 2; 4 invoke add 1; 4 ok add 1; 3 invoke read; 3 ok read "
       "1",
       1, "returned 2"},
      {"an old read before a final read that timed out", "--model eventual-counter",
       "0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read 0; 1 invoke read; 1 info read; 0 invoke read; 0 ok read 1",
       0, "matched 1 acknowledged add"},
      {"G0 on registers", "--model txn --consistency-model read-uncommitted",
       "0 invoke txn; 1 invoke txn; 0 ok txn [[:w :a 1] [:r :b 5] [:w :b 6]]; 1 ok txn [[:w :b 5] [:r :a 1] [:w :a 2]]",
       1, "G0"},
      {"G1c on registers is no G0", "--model txn --consistency-model read-uncommitted",
       "0 invoke txn; 1 invoke txn; 0 ok txn [[:w :a 1] [:r :b 5]]; 1 ok txn [[:w :b 5] [:r :a 1] [:w :a 2]]", 0,
       "G1c"},
      // Unique ids, and Adya's G2.
      {"distinct ids", "", "0 invoke generate; 0 ok generate 1; 1 invoke generate; 1 ok generate 2", 0,
       "all are distinct"},
      {"a repeated id", "", "0 invoke generate; 0 ok generate 1; 1 invoke generate; 1 ok generate 1", 1,
       "duplicate id: 1 was generated twice"},
      {"one insert of two", "",
       "0 invoke insert [7 [nil 1]]; 1 invoke insert [7 [2 nil]]; 0 ok insert [7 [nil 1]]; 1 fail insert [7 [2 nil]]",
       0, "at most one for each key"},
      {"both inserts", "",
       "0 invoke insert [7 [nil 1]]; 1 invoke insert [7 [2 nil]]; 0 ok insert [7 [nil 1]]; 1 ok insert [7 [2 nil]]", 1,
       "G2: two inserts for key 7"},
      {"a log of messages after a crash", "", "0 invoke crash; 0 info crash; 1 invoke send 1; 1 ok send 1", 2,
       "0 of 1 records were polled"},
      // Only completions.
      {"completions in a valid order", "", "0 ok write [1 1]; 0 ok write [2 5]; 0 ok read [1 1]", 0,
       "completions only"},
      {"completions that may have overlapped", "", "0 ok write 1; 0 ok write 2; 1 ok read 1", 2, "may have overlapped"},
      {"completions that no timing explains", "", "0 ok write 1; 0 ok write 2; 0 ok read 1", 1, "cannot be linearized"},
      // Registers that hold maps, and values that look alike.
      {"a register that holds maps", "",
       "0 invoke write {:value \"a\" :version 1}; 0 ok write {:value \"a\" :version 1}; 1 invoke read; "
       "1 ok read {:value \"a\" :version 2}",
       1, "the two values differ in version"},
      {"a wrapped value", "", "0 invoke write 3; 0 ok write 3; 1 invoke read; 1 ok read [\"row\" 3]", 1,
       "[\"row\", 3] is a list that contains 3"},
      {"a counter whose values are texts", "", "0 invoke add 1; 0 ok add 1; 0 invoke read; 0 ok read \"1\"", 0,
       "matched 1 acknowledged add"},
      {"a text for a number", "", "0 invoke write 12; 0 ok write 12; 1 invoke read; 1 ok read \"12\"", 1,
       "\"12\" is a string and 12 is a number"},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.about);
    const FinishedCheck finished = check("history.edn", c.events.empty() ? "" : edn(c.events), c.flags);
    EXPECT_EQ(finished.exit_code, c.exit_code) << finished.out;
    EXPECT_NE(finished.out.find(c.said), std::string::npos) << finished.out;
  }
}

using Exchange = std::pair<std::string, std::string>;

Exchange etcd_put(const char* value, int revision, const char* condition = "", int lease = 0) {
  return {fmt::format(R"("Type":"txn","Txn":{{"Conditions":[{}],"OperationsOnSuccess":[{{"Type":"put-operation",)"
                      R"("Put":{{"Key":"k","Value":{{"Value":"{}"}},"LeaseID":{}}}}}]}})",
                      condition, value, lease),
          fmt::format(R"("Txn":{{"Results":[{{}}]}},"Revision":{})", revision)};
}

TEST_F(OrdealCheck, ChecksEveryKindOfRequestInAReportOfEtcd) {
  const auto after_two_puts = [](std::vector<Exchange> more) {
    more.insert(more.begin(), {etcd_put("a", 2), etcd_put("b", 3)});
    return porcupine(more);
  };
  const auto get = [](const char* option, const char* value, int modified, int revision = 3, int count = 1) {
    return Exchange(
        fmt::format(R"("Type":"range","Range":{{"Start":"k","End":"l",{}}})", option),
        fmt::format(R"("Range":{{"KVs":[{{"Key":"k","Value":{{"Value":"{}"}},"ModRevision":{}}}],"Count":{}}},)"
                    R"("Revision":{})",
                    value, modified, count, revision));
  };
  const auto compact = [](int revision, const char* response = "") {
    return Exchange(fmt::format(R"("Type":"compact","Compact":{{"Revision":{}}})", revision), response);
  };
  const char* const old = R"("Revision":2)";
  const char* const timeout = R"("Error":"timeout")";
  const char* const compacted = R"("ClientError":"mvcc: required revision has been compacted")";
  const char* const future = R"("ClientError":"mvcc: required revision is a future revision")";
  const Exchange second = etcd_put("c", 4, R"({"Key":"k","ExpectedVersion":2})"), leased = etcd_put("c", 4, "", 7);
  const Exchange grant(R"("Type":"leaseGrant","LeaseGrant":{"LeaseID":7})", R"("Revision":3)");
  const std::string revoke = R"("Type":"leaseRevoke","LeaseRevoke":{"LeaseID":7})";
  expect_each({
      {"correct responses", "",
       after_two_puts({compact(2), get(old, "a", 2), compact(2, compacted), compact(9, future),
                       get(R"("KeysOnly":true)", "", 3), second}),
       0, "8 requests"},
      {"an old revision", "", after_two_puts({get(old, "b", 3)}), 1, R"(instead of "k" = "a")"},
      {"a stale revision", "", after_two_puts({get(old, "a", 2, 2)}), 1, "stale revision 2"},
      {"a count", "", after_two_puts({get(R"("Limit":1)", "b", 3, 3, 2)}), 1, "count 2 instead of 1"},
      {"a compacted revision", "", after_two_puts({compact(3), get(old, "a", 2)}), 1, "to be compacted"},
      {"no compaction", "", after_two_puts({compact(2, compacted)}), 1, "rejected as compacted"},
      {"an indeterminate compaction", "", after_two_puts({compact(3, timeout), compact(2, compacted)}), 0, ""},
      {"a past revision", "", after_two_puts({compact(3, future)}), 1, "rejected as a future"},
      {"a future compaction", "", after_two_puts({compact(4)}), 1, "can have created revision 4"},
      {"a version", "", after_two_puts({etcd_put("x", 4), {second.first, etcd_put("", 5).second}}), 1,
       "expected version 2"},
      {"a failure", "", after_two_puts({{second.first, R"("Txn":{"Failure":true},"Revision":3)"}}), 1,
       "conditions held"},
      {"an indeterminate revocation", "", after_two_puts({grant, leased, {revoke, timeout}, etcd_put("d", 6)}), 0, ""},
      {"a surviving key", "", after_two_puts({grant, leased, {revoke, R"("Revision":4)"}}), 1, "did not delete"},
      {"a revoked lease", "", after_two_puts({grant, {revoke, R"("Revision":3)"}, leased}), 1, "used lease 7"},
      {"an unknown option", "", after_two_puts({get(R"("CountOnly":true)", "", 0)}), 2, "not checked 1 request"},
  });
}

TEST_F(OrdealCheck, ChecksTheWatchesInAReportOfEtcd) {
  const auto event = [](int revision, const char* value, const char* more = "") {
    return fmt::format(
        R"({{"Events":[{{"Type":"put-operation","Key":"k","Value":{{"Value":"{}"}},"Revision":{}{}}}]}},)", value,
        revision, more);
  };
  const auto watch = [](const std::string& responses, int from = 2) {
    return fmt::format(R"({{"Request":{{"Key":"k","Revision":{},"WithPrevKV":true}},"Responses":[{}{{}}]}})", from,
                       responses);
  };
  std::ofstream(folder_ / "operations.json") << porcupine({etcd_put("a", 2), etcd_put("b", 3)});
  const std::string report = folder_ / "operations.json", progress = R"({"IsProgressNotify":true,"Revision":3},)";
  const std::string a = event(2, "a", R"(,"IsCreate":true)"), b = event(3, "b");
  expect_each({
      {"complete", report, watch(a + b + progress), 0, "2 watch events"},
      {"ended early", report, watch(a), 0, ""},
      {"started late", report, watch(b, 0), 0, ""},
      {"resumable", report, watch(b), 1, "missed"},
      {"bookmarkable", report, watch(a + progress), 1, "missed"},
      {"ordered", report, watch(b + a), 1, "after it had completed revision 3"},
      {"unique", report, watch(a + a), 1, "after it had completed revision 2"},
      {"too early", report, watch(a + b, 3), 1, "outside"},
      {"a wrong value", report, watch(a + event(3, "x")), 1, "instead of"},
      {"an invented event", report, watch(a + b + event(4, "x")), 1, "no recorded request"},
      {"creation", report, watch(event(2, "a")), 1, "IsCreate false"},
      {"a previous value", report, watch(a + event(3, "b", R"(,"PrevValue":{"ModRevision":2})")), 1, "previous value"},
      {"truncated", report, watch(a).substr(0, 30), 2, "is truncated"},
  });
}

TEST_F(OrdealCheck, CountsAHistoryThatIsHeldInMemoryAgainstTheLimit) {
  std::string table = "client,op,value,start,end\n";
  for (int i = 0; i < 300'000; ++i) table += "0,w,1,1,2\n";
  expect_each({{"3 MB of text", "--memory-limit 64", table, 254, "needs more than the memory limit of 64 MiB"}});
}

TEST_F(OrdealCheck, UsesTheWorkloadAndModelThatAStoreDirectoryRecords) {
  const std::string lost_update =
      edn("0 invoke txn; 0 ok txn [[:r 4 nil] [:w 4 1]]; 1 invoke txn; 1 ok txn [[:r 4 nil] [:w 4 2]]");
  const std::string late =
      edn("0 invoke broadcast 0; 0 ok broadcast 0; 1 invoke read; 1 ok read []; 1 invoke read; 1 ok read [0]");
  const std::string leftover = edn("0 invoke read; 0 ok read 4");
  EXPECT_EQ(check("lin-kv/20260301T100000.000Z/history.edn", leftover, "").exit_code, 1);
  EXPECT_EQ(check("lin-kv/20260301T100000.000Z/history.edn", leftover, "--initial 4").exit_code, 0);
  std::ofstream(folder_ / "jepsen.log") << "jepsen.core: Running test:\n{:args []\n :workload :broadcast}\n";
  EXPECT_EQ(check("history.edn", late, "").exit_code, 0);
  EXPECT_EQ(check("history.edn", late, "--model set").exit_code, 1);
  std::ofstream(folder_ / "jepsen.log")
      << "jepsen.core: Running test:\n{:workload :txn-rw-register\n :consistency-models\n (:read-committed)}\n";
  EXPECT_EQ(check("history.edn", lost_update, "").exit_code, 0);
  EXPECT_EQ(check("history.edn", lost_update, "--consistency-model serializable").exit_code, 1);
}

TEST_F(OrdealCheck, ChecksEachWorkloadOfAMixedRunByItself) {
  const auto mixed = [](int read) {
    return edn(fmt::format(
        R"(0 invoke add 1 :key "set.0"; 0 ok add 1 :key "set.0"; 0 invoke read nil :key "set.0"; )"
        R"(0 ok read [1] :key "set.0"; 1 invoke write 3 :key "register.0"; 1 ok write 3 :key "register.0"; )"
        R"(1 invoke read nil :key "register.0"; 1 ok read {} :key "register.0")",
        read));
  };
  const FinishedCheck valid = check("history.edn", mixed(3), "");
  EXPECT_EQ(valid.exit_code, 0) << valid.out;
  EXPECT_NE(valid.out.find("model set"), std::string::npos) << valid.out;
  EXPECT_EQ(check("history.edn", mixed(4), "").exit_code, 1);
}

TEST_F(OrdealCheck, ChecksTheStepsOfAScenarioApartFromItsLoad) {
  for (const int read : {3, 4}) {
    const std::string history =
        edn(fmt::format(":nemesis info run nil; 0 invoke add 1; 0 ok add 1; 0 invoke read nil; 0 ok read [1]; "
                        "1 invoke write 3 {0}; 1 ok write 3 {0}; 1 invoke read nil {0}; 1 ok read {1} {0}",
                        R"(:key "scenario-register.x")", read));
    for (const char* flags : {"", "--model set"})
      EXPECT_EQ(check("history.edn", history, flags).exit_code, read == 3 ? 0 : 1) << flags;
  }
}

TEST_F(OrdealCheck, SaysTheSameInJson) {
  const FinishedCheck finished =
      check("history.edn", edn("0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read #{}"), "--json");
  EXPECT_EQ(finished.exit_code, 1);
  for (const char* part : {R"("verdict":"invalid")", R"("model":"set")", R"("promise":"linearizable: )",
                           R"("initial":"empty")", R"("assumed":"set, because)", R"("culprit":3)"}) {
    EXPECT_NE(finished.out.find(part), std::string::npos) << part << finished.out;
  }
}

TEST_F(OrdealCheck, HasAFileOfCarriageReturnsAloneProveNothing) {
  EXPECT_EQ(check("history.jsonl", "\r\r\r", "").exit_code, 2);
}

}  // namespace
}  // namespace ordeal::check_tests
