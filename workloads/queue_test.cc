#include "workloads/queue.h"

#include <gmock/gmock.h>

#include <set>
#include <utility>

#include "checker/queue/queue_check.h"
#include "checker/testing/judged.h"
#include "workloads/testing/played.h"

namespace ordeal::workloads {
namespace {

using checker::EventType;
using checker::Nil;
using testing::ElementsAre;
using testing::IsEmpty;

TEST(QueueWorkload, ChangesAQueueByCompareAndSetUntilItIsKnownWhatBecameOfIt) {
  const Outcome absent{EventType::ok, Nil{}, ""}, empty{EventType::ok, 0, ""}, one{EventType::ok, 12, ""},
      three{EventType::ok, 121031, ""}, full{EventType::ok, 10111213141516, ""}, done{EventType::ok, Nil{}, ""},
      other{EventType::fail, Nil{}, "mismatch"}, unknown{EventType::info, Nil{}, "timeout"},
      refused{EventType::fail, Nil{}, "refused"}, no_queue{EventType::ok, "text", ""};
  const Operation enqueues = enqueue("7", 45), dequeues = dequeue("7"), drains = drain("7");
  const std::tuple<Operation, std::vector<Outcome>, std::string> cases[] = {
      {enqueues, {}, "read nil"},
      {enqueues, {absent}, "cas [nil, 45]"},
      {enqueues, {empty}, "cas [0, 45]"},
      {enqueues, {three}, "cas [121031, 12103145]"},
      {enqueues, {three, done}, "ok 45"},
      {enqueues, {three, unknown}, "info timeout"},
      {enqueues, {three, other}, "read nil"},
      {enqueues, {three, other, refused}, "fail refused"},
      {enqueues, {full}, "fail full"},
      {enqueues, {no_queue}, "fail no-queue"},
      {dequeues, {absent}, "ok nil"},
      {dequeues, {empty}, "ok nil"},
      {dequeues, {one}, "cas [12, 0]"},
      {dequeues, {one, done}, "ok 12"},
      {dequeues, {three}, "cas [121031, 1031]"},
      {dequeues, {three, done}, "ok 12"},
      {dequeues, {three, other, one, done}, "ok 12"},
      {dequeues, {three, unknown}, "info timeout"},
      {drains, {absent}, "ok []"},
      {drains, {three}, "cas [121031, 0]"},
      {drains, {three, done}, "ok [12, 10, 31]"},
  };
  for (const auto& [operation, answers, expected] : cases)
    EXPECT_EQ(text(operation.steps(operation, answers)), expected);
}

checker::Finding queue_finding(Fault fault, std::uint64_t seed) {
  const checker::History history = played(*QueueSpec{.keys = 2}.generator(seed), fault, seed);
  return judged(checker::QueueCheck(), history);
}

TEST(QueueWorkload, FindsATargetThatForgetsAndOneThatAppliesAChangeAgain) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const checker::Finding correct = queue_finding(Fault::none, seed);
    EXPECT_EQ(correct.verdict, checker::Verdict::valid) << correct.summary;
    EXPECT_EQ(queue_finding(Fault::forgets, seed).verdict, checker::Verdict::invalid) << seed;
    EXPECT_EQ(queue_finding(Fault::applies_again, seed).verdict, checker::Verdict::invalid) << seed;
  }
}

TEST(QueueWorkload, EnqueuesEachValueOnceAndDrainsOldQueuesToo) {
  const auto generator = QueueSpec{.keys = 3}.generator(2);
  std::set<std::string> enqueued, drained;
  for (int i = 0; i < 20'000; ++i) {
    const Operation operation = generator->next(0);
    if (operation.f == "drain") drained.insert(operation.key);
    if (operation.f != "enqueue") continue;
    const std::int64_t value = *operation.value.get_if<std::int64_t>();
    EXPECT_TRUE(value >= 10 && value <= 99);
    EXPECT_TRUE(enqueued.insert(operation.key + " " + std::to_string(value)).second);
  }
  EXPECT_GT(drained.size(), 60U);
}

TEST(QueueWorkload, AtTheEndTheNewestQueuesAreDrained) {
  const auto generator = QueueSpec{.keys = 1, .enqueues_per_key = 2, .dequeue_share = 0, .drain_share = 0}.generator(1);
  EXPECT_THAT(generator->final_reads(), IsEmpty());
  for (int i = 0; i < 5; ++i) generator->next(0);
  std::vector<std::string> keys;
  for (const Operation& last : generator->final_reads()) keys.push_back(last.f + " " + last.key);
  EXPECT_THAT(keys, ElementsAre("drain 2", "drain 1", "drain 0"));
}

}  // namespace
}  // namespace ordeal::workloads
