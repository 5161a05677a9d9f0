#include "checker/sessions/repeated_values.h"

#include "checker/testing/small_histories.h"

#include <gtest/gtest.h>

#include <random>
#include <vector>

namespace ordeal::checker {
namespace {

struct Step {
  bool writes;
  std::int64_t value;  // 0: nil, with which the register begins
};
using Program = std::vector<std::vector<Step>>;  // what each process did

// What the register holds, and in which round that was written. The first operations of all processes overlap, then the
// second ones do, and so on. Nobody can see what is written only in a later round.
struct Held {
  std::int64_t value = 0;
  std::size_t round = 0;
};

// The slow twin: runs the processes in every order.
bool some_order_explains(const Program& program, std::vector<std::size_t>& done, const Held& held) {
  bool all = true;
  for (std::size_t i = 0; i < program.size(); ++i) {
    if (done[i] == program[i].size()) continue;
    all = false;
    const Step& step = program[i][done[i]];
    if (!step.writes && (step.value != held.value || held.round > done[i])) continue;
    const Held next = step.writes ? Held{step.value, done[i]} : held;
    ++done[i];
    const bool found = some_order_explains(program, done, next);
    --done[i];
    if (found) return true;
  }
  return all;
}

RegisterOperations operations_of(const Program& program) {
  RegisterOperations operations;
  for (std::size_t process = 0; process < program.size(); ++process) {
    for (std::size_t round = 0; round < program[process].size(); ++round) {
      const Step& step = program[process][round];
      const std::uint64_t call = round * 20 + process;
      const Atom value = step.value == 0 ? Atom() : Atom::integer(step.value);
      operations.push_back({.place = {.call = call, .completion = call + 10},
                            .process = static_cast<Process>(process),
                            .found = step.writes ? Atom::absent() : value,
                            .left = step.writes ? value : Atom::absent()});
    }
  }
  return operations;
}

TEST(RepeatedValues, HaveAnOrderExactlyWhenRunningTheProcessesInSomeOrderExplainsThem) {
  std::mt19937 random(7);
  const Demands sequential = session_promise_named("sequential")->demands;
  int explained = 0;
  const int rounds = small_histories(20'000);
  for (int i = 0; i < rounds; ++i) {
    Program program(2 + random() % 2);
    for (auto& process : program) {
      for (std::size_t left = 1 + random() % 3; left > 0; --left) {
        const bool writes = random() % 2 == 0;
        process.push_back({writes, static_cast<std::int64_t>(writes ? 1 + random() % 2 : random() % 3)});
      }
    }
    std::vector<std::size_t> done(program.size());
    const bool is_explained = some_order_explains(program, done, {});
    explained += is_explained ? 1 : 0;
    ASSERT_EQ(some_match_has_order(operations_of(program), Atom(), sequential), is_explained) << "program " << i;
  }
  EXPECT_GT(explained, rounds / 10);
  EXPECT_LT(explained, rounds * 9 / 10);
}

}  // namespace
}  // namespace ordeal::checker
