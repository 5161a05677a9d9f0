// `ordeal check` on small files, as a user runs it: the exit code and the decisive sentence.

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

namespace {

namespace fs = std::filesystem;

struct FinishedCheck {
  int exit_code = -1;
  std::string out;  // standard output and errors
};

struct Case {
  std::string about, flags, events;
  int exit_code;
  std::string said;
};

class OrdealCheck : public testing::Test {
 protected:
  void SetUp() override {
    std::string name = (fs::temp_directory_path() / "ordeal-check-XXXXXX").string();
    ASSERT_NE(::mkdtemp(name.data()), nullptr);
    folder_ = name;
  }
  void TearDown() override { fs::remove_all(folder_); }

  // `flags` are words that need no quotes in a shell, or that stand in quotes.
  FinishedCheck check(const std::string& name, const std::string& text, const std::string& flags) {
    fs::create_directories((folder_ / name).parent_path());
    std::ofstream(folder_ / name, std::ios::binary) << text;
    const std::string command = fmt::format("{} check {} '{}' 2>&1", ORDEAL_PROGRAM, flags, (folder_ / name).string());
    FILE* pipe = ::popen(command.c_str(), "r");
    FinishedCheck finished;
    std::array<char, 4096> piece{};
    while (const std::size_t size = std::fread(piece.data(), 1, piece.size(), pipe)) {
      finished.out.append(piece.data(), size);
    }
    const int status = ::pclose(pipe);
    finished.exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    // Joins the lines, because a sentence may be wrapped anywhere.
    std::string one_line;
    for (const char c : finished.out) {
      const bool blank = c == ' ' || c == '\n';
      if (!blank || one_line.empty() || one_line.back() != ' ') one_line += blank ? ' ' : c;
    }
    finished.out = std::move(one_line);
    return finished;
  }

  void expect_each(const std::vector<Case>& cases) {
    for (const Case& c : cases) {
      SCOPED_TRACE(c.about);
      const FinishedCheck finished = check("log", c.events, c.flags);
      EXPECT_EQ(finished.exit_code, c.exit_code) << finished.out;
      EXPECT_NE(finished.out.find(c.said), std::string::npos) << finished.out;
    }
  }

  fs::path folder_;
};

// Writes "0 invoke write 1" as a line of EDN. Values are in EDN already.
std::string edn(const std::string& events) {
  std::string text;
  std::size_t at = 0;
  while (at < events.size()) {
    const std::size_t end = std::min(events.find("; ", at), events.size());
    const std::string event = events.substr(at, end - at);
    const std::size_t type = event.find(' '), f = event.find(' ', type + 1), value = event.find(' ', f + 1);
    text += fmt::format("{{:process {}, :type :{}, :f :{}, :value {}}}\n", event.substr(0, type),
                        event.substr(type + 1, f - type - 1), event.substr(f + 1, value - f - 1),
                        value == std::string::npos ? "nil" : event.substr(value + 1));
    at = end + 2;
  }
  return text;
}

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
      {"an old read, which is no fork", "",
       "0 invoke txn [[:w 0 1]]; 0 ok txn [[:w 0 1]]; 1 invoke txn [[:r 0 nil] [:r 1 nil]]; "
       "1 ok txn [[:r 0 nil] [:r 1 nil]]",
       0, "assumed long-fork, because transactions write each register once"},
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
       "1 invoke read; 1 ok read #{7}; 0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read #{1 7}", 0,
       "initially containing the elements read at event 1"},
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

// Porcupine's operations, one after the other: a request and a response for each.
std::string porcupine(const std::vector<std::pair<std::string, std::string>>& operations) {
  std::string text;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    text += fmt::format(R"({{"ClientId":0,"Input":{{{}}},"Call":{},"Output":{{{}}},"Return":{}}})"
                        "\n",
                        operations[i].first, 2 * i + 1, operations[i].second, 2 * i + 2);
  }
  return text;
}

TEST_F(OrdealCheck, UnderstandsOrNamesEveryOutcomeInOtherProgramsLogs) {
  // Puts a, puts b with the given response, and gets with the given response.
  const auto log = [](const std::string& first, const std::string& second, const std::string& get) {
    return porcupine(
        {{R"("Op":"put","Value":"a")", first}, {R"("Op":"put","Value":"b")", second}, {R"("Op":"get")", get}});
  };
  const std::string a = R"("Value":"a")", b = R"("Value":"b")", table = "client,op,value,start,end,";
  const std::string coded = porcupine({{R"("Op":1,"Value":"a")", ""}, {R"("Op":0)", a}});
  const std::string sessions = R"([[{"events":[{"Write":{"variable":0,"version":1}}],"committed":true},
    {"events":[{"Read":{"variable":0,"version":null}}],"committed":true}]])";
  const std::vector<Case> cases = {
      {"false, without effect", "", log(R"("Ok":true)", R"("Ok":false)", a), 0, "valid"},
      {"false, with effect", "", log(R"("Ok":true)", R"("Ok":false)", b), 2, "--field outcome=Output.Ok:false=fail"},
      {"false, declared to be a failure", "--field outcome=Output.Ok:false=fail", log("", R"("Ok":false)", b), 1,
       "failed, and a failed"},
      {"a definite error", "", log(R"("Err":"OK")", R"("Err":"ErrVersion")", b), 1, "failed, and a failed"},
      {"an indefinite error", "", log(R"("Err":"OK")", R"("Err":"ErrMaybe")", b), 0, "valid"},
      {"a missing key", "", log("", "", R"("Value":"","Err":"ErrNoKey")"), 1, "get of nil"},
      {"found is false after a timeout", "", log("", "", R"("Found":false,"Err":"timeout")"), 0, "valid"},
      {"an unknown field", "", log(R"("Code":0)", R"("Code":7)", a), 254, "--field outcome=Output.Code:0=ok,7=info"},
      {"that field, declared", "--field outcome=Output.Code:0=ok,7=info", log(R"("Code":0)", R"("Code":7)", a), 0,
       "valid"},
      {"that field, ignored", "--field ignore=Output.Code", log(R"("Code":0)", R"("Code":7)", a), 1,
       "cannot be linearized"},
      {"a misspelled field", "--field outcome=Output.Oc", log("", "", a), 254, "no record has this field"},
      {"numbered operations", "", coded, 254, "--field op=Input.Op:0=get,1=put,2=append"},
      {"numbered operations, declared", "--field op=Input.Op:0=get,1=put", coded, 0, "valid"},
      {"a cas in two fields", "",
       porcupine({{R"("Op":"put","Value":"a")", ""}, {R"("Op":"cas","From":"a","To":"b")", ""}, {R"("Op":"get")", b}}),
       0, "valid"},
      {"a result that is a status", "", table + "result\n0,put,a,1,2,ok\n1,get,a,3,4,ok\n", 0, "initially nil"},
      {"a flag that could explain a violation", "",
       table + "good\n0,put,a,1,2,true\n0,put,b,3,4,false\n0,get,a,5,6,true\n", 254, "--field ignore=good"},
      {"clients with names", "", table + "err\nbob,put,a,1,2,OK\nbob,put,b,3,4,OK\neve,get,a,5,6,OK\n", 1,
       "Stale read: client eve read"},
      {"a table without rows", "", table + "err\n", 2, "contains no operations"},
      {"our own fields with a result", "", R"({"process":0,"type":"invoke","f":"write","value":1}
{"process":0,"type":"ok","f":"write","value":1}
{"process":0,"type":"invoke","f":"read"}
{"process":0,"type":"ok","f":"read","result":1})",
       0, "valid"},
      {"dbcop's sessions", "", sessions, 1, "not strong-session-serializable"},
      {"dbcop has no times", "--consistency-model strict-serializable", sessions, 254, "has no times"},
      {"Porcupine's visualization", "", R"({"Partitions":[{"History":[{"ClientId":0}],"PartialLinearizations":[]}]})",
       254, "Porcupine's visualization"},
  };
  expect_each(cases);
}

TEST_F(OrdealCheck, IsNeverValidAfterDiscardingDataThatCouldMatter) {
  const std::string put = R"({"client":0,"op":"put","value":"a","start":1,"end":2})";
  const std::string conditional = porcupine({{R"("Op":"put","Value":"a","IfAbsent":true)", ""}});
  const auto swap = [](const char* to) { return fmt::format(R"("Op":"cas","From":"a","To":"{}")", to); };
  expect_each({
      {"an unknown argument", "", conditional, 2, "not checked 1 value: the field Input.IfAbsent was not read"},
      {"in JSON", "--json", conditional, 2, R"("not_checked":[{"item":"value","count":1,)"},
      {"ignored on request", "--field ignore=Input.IfAbsent", conditional, 0, "valid"},
      {"bookkeeping", "", porcupine({{R"("Op":"put","Value":"a","Seq":4,"IfAbsent":false)", ""}}), 0, "valid"},
      {"a conditional put", "", porcupine({{R"("Op":"put","Value":"a","Old":"b")", ""}}), 2, "1 condition"},
      {"the result of an append", "", porcupine({{R"("Op":"append","Value":"a")", R"("Value":"b")"}}), 2, "1 result"},
      {"a torn line", "", put + "\nvalue\":\"b\"}\n", 2, "damaged line"},
      {"a second list", "", fmt::format(R"({{"a":[{0}],"b":[{0}]}})", put), 2, "second list"},
      {"a record without a client", "", put + R"({"value":"b","start":3,"end":4})", 2, "neither a client"},
      {"a named process", "", "0 :invoke :write 1\n0 :ok :write 1\nc1 :invoke :read nil\n", 2,
       "1 operation: the process"},
      {"no values", "", "client,op,call_ns,return_ns\n1,put,1,2\n1,get,3,4\n", 2, "no read or write has a value"},
      {"an omitted false", "",
       porcupine({{R"("Op":"put","Value":"a")", ""}, {swap("b"), R"("Swapped":true)"}, {swap("c"), ""}}), 0, "valid"},
      {"times in a table", "",
       "client,type,op,value,time\n0,call,put,1,1\n0,ok,put,1,2\n0,call,get,,5\n0,ok,get,1,6\n"
       "1,call,put,2,3\n1,ok,put,2,4\n",
       2, "contradicts their timestamps"},
  });
}

TEST_F(OrdealCheck, ChecksTheVersionsOfVersionedPuts) {
  const auto put = [](const char* value, int version, const char* error) {
    return std::pair(fmt::format(R"("Op":"put","Value":"{}","Version":{})", value, version),
                     fmt::format(R"("Version":0,"Err":"{}")", error));
  };
  const auto get = [](const char* value, int version, const char* error = "OK") {
    return std::pair(std::string(R"("Op":"get","Version":0)"),
                     fmt::format(R"("Value":"{}","Version":{},"Err":"{}")", value, version, error));
  };
  const auto a = put("a", 0, "OK"), maybe = put("b", 1, "ErrMaybe");
  expect_each({
      {"correct errors", "",
       porcupine({get("", 0, "ErrNoKey"), put("x", 3, "ErrNoKey"), a, put("b", 0, "ErrVersion"), get("a", 1)}), 0,
       "versioned puts"},
      {"one version twice", "", porcupine({a, put("b", 0, "OK")}), 1, ""},
      {"a skipped version", "", porcupine({a, put("b", 2, "OK")}), 1, ""},
      {"a wrong version is read", "", porcupine({a, get("a", 2)}), 1, ""},
      {"reads without versions", "", porcupine({a, get("a", 0)}), 0, ""},
      {"a matching version is rejected", "", porcupine({a, put("b", 1, "ErrVersion")}), 1, ""},
      {"an existing key is missing", "", porcupine({a, put("b", 1, "ErrNoKey")}), 1, ""},
      {"a key is not created", "", porcupine({put("b", 0, "ErrNoKey")}), 1, ""},
      {"ErrMaybe with effect", "", porcupine({a, maybe, put("c", 1, "ErrMaybe"), put("d", 2, "OK")}), 0, ""},
      {"ErrMaybe without effect", "", porcupine({a, maybe, put("c", 1, "OK"), get("c", 2)}), 0, ""},
      {"ErrMaybe with a stale version", "", porcupine({a, put("c", 1, "OK"), maybe, get("b", 3)}), 1, ""},
  });
}

TEST_F(OrdealCheck, MergesOneFilePerClient) {
  // Each format holds one operation with its name, value, start and end.
  const std::vector<std::string> formats = {
      "op,value,start,end\n{0},{1},{2},{3}\n", "type,op,value,ts\ncall,{0},{1},{2}.5\nreturn,,{1},{3}.5\n",
      R"({{"process":0,"type":"invoke","f":"{0}","value":{1},"time":1700000000.{2}}}
         {{"process":0,"type":"ok","f":"{0}","value":{1},"time":1700000000.{3}}})",
      R"([{{"client":{2},"op":"{0}","value":{1},"start":{2},"end":{3}}}])",
      "{{:process 0 :type :invoke :f :{0} :value {1} :time {2}}}{{:process 0 :type :ok :f :{0} :value {1} :time {3}}}"};
  const std::string others = fmt::format("{0}/a {0}/b", folder_.string());
  for (const std::string& format : formats) {
    std::ofstream(folder_ / "a") << fmt::format(fmt::runtime(format), "write", 2, 3, 4);
    std::ofstream(folder_ / "b") << fmt::format(fmt::runtime(format), "write", 1, 1, 2);
    for (const int read : {1, 2}) {
      const FinishedCheck finished = check("c", fmt::format(fmt::runtime(format), "read", read, 5, 6), others);
      EXPECT_EQ(finished.exit_code, 2 - read) << format << finished.out;
      EXPECT_EQ(check(".", "", "").exit_code, 2 - read) << "the directory of " << format;
    }
  }
  EXPECT_EQ(check("c", edn("0 invoke read; 0 ok read 2"), others).exit_code, 254) << "no timestamps";
  EXPECT_EQ(check("c", "a note", others).exit_code, 254) << "not a history";
}

TEST_F(OrdealCheck, NoticesLinesOutOfOrderWhateverTheirTimeIsCalled) {
  constexpr std::string_view in_json = R"({{"process":{0},"type":"invoke","f":"{1}","value":{2},"{3}":{4}0}}
    {{"process":{0},"type":"ok","f":"{1}","value":{2},"{3}":{4}1}}
    )";
  constexpr std::string_view in_edn = R"({{:process {0} :type :invoke :f :{1} :value {2} :{3} {4}0}}
    {{:process {0} :type :ok :f :{1} :value {2} :{3} {4}1}}
    )";
  for (const std::string_view format : {in_json, in_edn}) {
    for (const char* name : {"time", "timestamp", "ts"}) {
      const auto operation = [&](int process, const char* f, int value, int time) {
        return fmt::format(fmt::runtime(format), process, f, value, name, time);
      };
      const std::string writes = operation(0, "write", 1, 1) + operation(0, "write", 2, 3);
      EXPECT_EQ(check("h", writes + operation(1, "read", 1, 2), "").exit_code, 2) << name << " in " << format;
      EXPECT_EQ(check("h", writes + operation(1, "read", 1, 4), "").exit_code, 1) << name << " in " << format;
    }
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

// Logs of clients that were put one behind the other.
TEST_F(OrdealCheck, LeavesOpenWhatDependsOnLinesThatContradictTheirTimes) {
  const std::string logs =
      R"({"process":0,"type":"invoke","f":"write","value":1,"time":100}
{"process":0,"type":"ok","f":"write","value":1,"time":200}
{"process":0,"type":"invoke","f":"write","value":2,"time":500}
{"process":0,"type":"ok","f":"write","value":2,"time":600}
{"process":1,"type":"invoke","f":"read","time":300}
{"process":1,"type":"ok","f":"read","value":1,"time":400}
)";
  const FinishedCheck finished = check("history.jsonl", logs, "");
  EXPECT_EQ(finished.exit_code, 2) << finished.out;
  EXPECT_NE(finished.out.find("event 5 completed before event 2 was invoked"), std::string::npos) << finished.out;
  const std::string hidden =
      R"({"process":0,"type":"invoke","f":"write","value":1,"time":100}
{"process":0,"type":"ok","f":"write","value":1,"time":200}
{"process":1,"type":"invoke","f":"read","time":700}
{"process":1,"type":"ok","f":"read","value":1,"time":800}
{"process":2,"type":"invoke","f":"write","value":2,"time":500}
{"process":2,"type":"ok","f":"write","value":2,"time":600}
)";
  EXPECT_EQ(check("history.jsonl", hidden, "").exit_code, 2) << "a read that is old only by the times";
  // Here the verdict is the same either way.
  const std::string harmless =
      R"({"process":0,"type":"invoke","f":"write","value":1,"time":100}
{"process":0,"type":"ok","f":"write","value":1,"time":200}
{"process":1,"type":"invoke","f":"read","time":700}
{"process":1,"type":"ok","f":"read","value":1,"time":800}
{"process":2,"type":"invoke","f":"read","time":500}
{"process":2,"type":"ok","f":"read","value":1,"time":600}
)";
  EXPECT_EQ(check("history.jsonl", harmless, "").exit_code, 0);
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
