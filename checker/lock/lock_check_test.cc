#include "checker/lock/lock_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "checker/history.h"
#include "checker/testing/histories.h"
#include "checker/testing/judged.h"
#include "checker/testing/object_events.h"
#include "checker/testing/small_histories.h"

#include "checker/testing/first_anomaly.h"

namespace ordeal::checker {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

struct LockCase {
  std::string about;
  std::string history;
  Verdict verdict;
  std::string says;  // a part of the summary
};

// As history_of(), but "1 invoke acquire leased" stands for an acquire with a lease.
History lock_history(const std::string& text) {
  History history = history_of(text);
  for (Event& event : history) {
    if (event.value == Value("leased")) event.value = Map{{"lease", 9}};
  }
  return history;
}

TEST(LockCheck, KnowsWhoHoldsALockForCertain) {
  const std::vector<LockCase> cases{
      {"nothing happened", "", Verdict::not_exercised, "no acquire succeeded"},
      {"one after the other",
       "1 invoke acquire; 1 ok acquire 5; 1 invoke release; 1 ok release; 2 invoke acquire; "
       "2 ok acquire 6",
       Verdict::valid, "fencing tokens increased over 2 acquires of 1 lock, and each lock had one holder at a time"},
      {"the next one gets it as soon as the release was called",
       "1 invoke acquire; 1 ok acquire 5; 2 invoke acquire; 1 invoke release; 2 ok acquire 6; 1 ok release",
       Verdict::valid, "2 acquires"},
      {"a release without an answer may have been one",
       "1 invoke acquire; 1 ok acquire 5; 1 invoke release; 1 info release; 2 invoke acquire; 2 ok acquire 6",
       Verdict::valid, "2 acquires"},
      {"an acquire without an answer need not have been one",
       "1 invoke acquire; 1 info acquire; 2 invoke acquire; 2 ok acquire 6", Verdict::valid, "1 acquire of"},
      {"two hold it", "1 invoke acquire; 1 ok acquire 5; 2 invoke acquire; 2 ok acquire 6", Verdict::invalid,
       "the lock was held by two processes at the same time: by process 1 with token 5, and by process 2 with token 6"},
      {"two hold it, since a release failed",
       "1 invoke acquire; 1 ok acquire 5; 1 invoke release; 2 invoke acquire; 2 ok acquire 6; 1 fail release",
       Verdict::invalid, "held by two processes at the same time"},
      {"two hold it, since a release had failed",
       "1 invoke acquire; 1 ok acquire 5; 1 invoke release; 1 fail release; 2 invoke acquire; 2 ok acquire 6",
       Verdict::invalid, "held by two processes at the same time"},
      {"one holds it twice", "1 invoke acquire; 1 ok acquire 5; 1 invoke acquire; 1 ok acquire 6", Verdict::invalid,
       "held twice at the same time: by process 1 with token 5, and by process 1 with token 6"},
      {"a token is given twice", "1 invoke lock; 1 ok lock 5; 1 invoke unlock; 1 ok unlock; 2 invoke lock; 2 ok lock 5",
       Verdict::invalid, "the lock granted token 5 to process 2 after granting token 5 to process 1"},
      {"a token is lower than the one before",
       "1 invoke acquire; 1 ok acquire 5; 1 invoke release; 1 ok release; 2 invoke acquire; 2 ok acquire 4",
       Verdict::invalid, "the lock granted token 4 to process 2 after granting token 5 to process 1"},
      {"a lower token that is told late",
       "2 invoke acquire; 1 invoke acquire; 1 ok acquire 5; 1 invoke release; 1 ok release; 2 ok acquire 4",
       Verdict::invalid, "the lock granted token 4 to process 2"},
      {"a release by somebody else", "1 invoke acquire; 1 ok acquire 5; 2 invoke release; 2 ok release",
       Verdict::invalid, "released by process 2, which did not hold it; the last holder was process 1, with token 5"},
      {"somebody held it when the history began", "2 invoke release; 2 ok release; 1 invoke acquire; 1 ok acquire 5",
       Verdict::valid, "1 acquire of"},
      {"two can not have held it then", "2 invoke release; 2 ok release; 1 invoke release; 1 ok release",
       Verdict::invalid, "released by process 1, which did not hold it"},
      {"a read sees the last token or a higher one",
       "3 invoke read; 3 ok read; 1 invoke acquire; 1 ok acquire 5; 3 invoke read; 3 ok read 5; 3 invoke read; "
       "3 ok read 6",
       Verdict::valid, "1 acquire of"},
      {"a read sees a token of the past", "1 invoke acquire; 1 ok acquire 5; 3 invoke read; 3 ok read 4",
       Verdict::invalid, "process 3 read token 4 from the lock after process 1 had been granted token 5"},
      {"a read sees a lock that nobody ever got", "1 invoke acquire; 1 ok acquire 5; 3 invoke read; 3 ok read",
       Verdict::invalid, "read no token"},
      {"a lease ends, and then two hold it",
       "1 invoke acquire leased; 1 ok acquire 5; 2 invoke acquire leased; 2 ok acquire 6; 1 invoke release; "
       "1 fail release",
       Verdict::valid, "1 acquire took over an expired lease before its holder released the lock"},
      {"a lower token with leases", "1 invoke acquire leased; 1 ok acquire 5; 2 invoke acquire leased; 2 ok acquire 4",
       Verdict::invalid, "the lock granted token 4 to process 2 after granting token 5 to process 1"},
      {"with leases a low token may be told late",
       "1 invoke acquire leased; 2 invoke acquire leased; 2 ok acquire 6; 1 ok acquire 5", Verdict::valid,
       "2 acquires"},
      {"but no two are the same", "1 invoke acquire leased; 2 invoke acquire leased; 2 ok acquire 6; 1 ok acquire 6",
       Verdict::invalid, "granted token 6 to process 1 after granting token 6 to process 2"},
  };
  for (const LockCase& c : cases) {
    SCOPED_TRACE(c.about);
    expect_finding(judged(LockCheck(), lock_history(c.history)), c.verdict, c.says);
  }
}

TEST(LockCheck, TheWitnessNamesBothHoldersAndHoldsNothingElse) {
  const Finding finding = judged(
      LockCheck(),
      history_of(
          "1 invoke acquire; 7 invoke acquire; 1 ok acquire 5; 7 fail acquire; 1 invoke release; 1 fail release; "
          "2 invoke acquire; 2 ok acquire 6"));
  ASSERT_TRUE(finding.witness);
  EXPECT_THAT(indexes_in(*finding.witness), ElementsAre(0, 2, 4, 5, 6, 7));
  EXPECT_EQ(finding.witness->completion.index, 7U);
  EXPECT_EQ(finding.witness->explanation,
            "Mutual exclusion violated: the lock was held by two processes at the same time: by process 1 with token "
            "5, and by process 2 with token 6. First came process 1's acquire (events 0 to 2), then process 1's "
            "release (events 4 to 5). Then process 2's acquire (events 6 to 7) acquired the lock while process 1 still "
            "held it: the holder's release failed.");
}

TEST(LockCheck, KnowsAViolationAsSoonAsTheAcquireHasReturned) {
  const History history = history_of("1 invoke acquire; 1 ok acquire 5; 2 invoke acquire; 2 ok acquire 6");
  LockCheck check;
  for (std::size_t at = 0; at < 3; ++at) check.observe(history[at]);
  EXPECT_FALSE(check.violation());
  check.observe(history[3]);
  EXPECT_TRUE(check.violation());
  EXPECT_EQ(first_anomaly(check), "overlap");
}

TEST(LockCheck, JudgesEachLockByItself) {
  History history = history_of("1 invoke acquire; 1 ok acquire 1; 2 invoke acquire; 2 ok acquire 1");
  for (Event& event : history) event.key = std::to_string(event.process);
  EXPECT_EQ(judged(LockCheck(), history).verdict, Verdict::valid);
}

TEST(LockCheck, FindsTokensInTheMapsOfOthers) {
  History history = history_of("1 invoke acquire; 1 ok acquire; 2 invoke acquire; 2 ok acquire");
  history[1].value = Map{{"client", "a"}, {"fence", 5}};
  history[3].value = Map{{"token", 6}};
  EXPECT_THAT(judged(LockCheck(), history).summary,
              HasSubstr("by process 1 with token 5, and by process 2 with token 6"));
}

TEST(LockCheck, RefusesAnswersThatAreNoTokens) {
  EXPECT_THROW(judged(LockCheck(), history_of("1 invoke acquire; 1 ok acquire")), MalformedHistory);
  EXPECT_THROW(judged(LockCheck(), history_of("1 invoke acquire; 1 ok acquire 5; 1 invoke read; 1 ok read [1]")),
               MalformedHistory);
}

// --- The reference implementation: a lock that performs one operation after the other, in every order.

struct Twin {
  std::vector<Operation> operations;
  bool is_leased = false;

  struct State {
    std::optional<Process> holder;
    std::int64_t token = 0;
  };

  // The next state; nullopt: the lock would have refused the operation.
  std::optional<State> after(const State& state, const Operation& operation) const {
    const std::string& f = operation.call->f;
    const Process process = operation.call->process;
    const bool is_answered = operation.outcome == ok;
    const std::int64_t* reported = is_answered ? operation.completion->value.get_if<std::int64_t>() : nullptr;
    if (f == "read") return reported == nullptr || *reported >= state.token ? std::optional(state) : std::nullopt;
    if (f == "release") {
      if (!is_leased && state.holder != process) return std::nullopt;
      return State{std::nullopt, state.token};
    }
    if (!is_leased && state.holder) return std::nullopt;
    if (reported != nullptr && *reported <= state.token) return std::nullopt;
    return State{process, reported == nullptr ? state.token : *reported};
  }

  bool explains(const State& state, std::vector<bool>& done) const {
    bool all_done = true;
    std::size_t first_return = Operation::never;  // of the operations that must still take effect
    for (std::size_t i = 0; i < operations.size(); ++i) {
      if (done[i] || operations[i].outcome != ok) continue;
      all_done = false;
      first_return = std::min(first_return, operations[i].returned);
    }
    if (all_done) return true;
    for (std::size_t i = 0; i < operations.size(); ++i) {
      if (done[i] || operations[i].outcome == fail || operations[i].called > first_return) continue;
      const std::optional<State> next = after(state, operations[i]);
      if (!next) continue;
      done[i] = true;
      if (explains(*next, done)) return true;
      done[i] = false;
    }
    return false;
  }

  bool explains() const {
    std::vector<std::optional<Process>> holders{std::nullopt};
    for (const Operation& operation : operations) holders.emplace_back(operation.call->process);
    return std::ranges::any_of(holders, [&](const std::optional<Process>& holder) {
      std::vector<bool> done(operations.size());
      return explains({.holder = holder, .token = 0}, done);
    });
  }
};

// A few processes that acquire, release and read; mostly they get the answers of a correct lock.
History random_lock_history(std::mt19937_64& engine, bool is_leased) {
  struct Client {
    Process process;
    std::string f;  // empty: idle
    bool holds = false;
  };
  std::vector<Client> clients{{0, ""}, {1, ""}, {2, ""}};
  Process next_process = 3;
  std::int64_t token = 0;
  const std::uint64_t most = 2 + draw(engine, 6);
  std::uint64_t operations = 0;
  // The check must know that there are leases before the first release.
  History history = is_leased ? lock_history("9 invoke acquire leased; 9 fail acquire leased") : History();
  for (int step = 0; step < 20; ++step) {
    Client& client = clients[draw(engine, clients.size())];
    Event event{.index = history.size(), .process = client.process, .type = call, .f = client.f};
    if (client.f.empty()) {
      if (operations++ == most) break;
      const bool is_usual = draw(engine, 8) != 0;
      client.f = draw(engine, 5) == 0 ? "read" : client.holds == is_usual ? "release" : "acquire";
      event.f = client.f;
      if (is_leased && event.f == "acquire") event.value = Map{{"lease", 9}};
      history.push_back(event);
      continue;
    }
    const bool is_held = std::ranges::any_of(clients, &Client::holds);
    const std::uint64_t die = draw(engine, 12);
    event.type = die == 0 ? info : die < 3 || (client.f == "acquire" && is_held && die < 9) ? fail : ok;
    if (event.type == ok && client.f != "release") {
      const std::int64_t news = client.f == "acquire" ? 1 : 0;
      event.value = std::max<std::int64_t>(1, token + news - (draw(engine, 6) == 0 ? 1 : 0));
      token = std::max(token, *event.value.get_if<std::int64_t>());
    }
    if (event.type != fail && client.f != "read") client.holds = client.f == "acquire";
    if (event.type == info) client = {next_process++, ""};
    client.f.clear();
    history.push_back(event);
  }
  return history;
}

TEST(LockCheck, AgreesWithItsSlowTwinOnRandomHistories) {
  std::mt19937_64 engine(11);
  const int rounds = small_histories(60'000);
  for (const bool is_leased : {false, true}) {
    int broken = 0;
    for (int round = 0; round < rounds; ++round) {
      const History history = random_lock_history(engine, is_leased);
      const Twin twin{.operations = pair_operations(history), .is_leased = is_leased};
      const bool is_broken = !twin.explains();
      broken += is_broken ? 1 : 0;
      ASSERT_EQ(judged(LockCheck(), history).verdict == Verdict::invalid, is_broken)
          << "leases " << is_leased << " round " << round;
    }
    EXPECT_GT(broken, rounds / 30);
    EXPECT_LT(broken, rounds * 9 / 10);
  }
}

}  // namespace
}  // namespace ordeal::checker
