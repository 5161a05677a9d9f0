#include "checker/queue/queue_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "checker/history.h"
#include "checker/testing/histories.h"
#include "checker/testing/judged.h"
#include "checker/testing/small_histories.h"

namespace ordeal::checker {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

Finding queue_result(const History& history, QueuePromise promise = QueuePromise::fifo) {
  return judged(QueueCheck(promise), history);
}

struct QueueCase {
  std::string history;
  Verdict verdict, total;
  std::string said;  // a part of the summary or of the witness
};

constexpr Verdict valid = Verdict::valid, invalid = Verdict::invalid, unknown = Verdict::unknown,
                  idle = Verdict::not_exercised;

TEST(QueueCheck, JudgesWhatCameOutAndWhen) {
  const std::string three = "0 invoke enqueue 3; 0 ok enqueue 3; ", four = "0 invoke enqueue 4; 0 ok enqueue 4; ";
  const std::vector<QueueCase> cases = {
      {"", idle, idle, "no enqueue was acknowledged"},
      {"0 invoke enqueue 3; 0 ok enqueue 3", idle, idle, "no dequeue succeeded"},
      {three + four + "1 invoke dequeue; 1 ok dequeue 3", valid, valid, "1 still queued"},
      {three + "1 invoke dequeue; 1 ok dequeue 3; 1 invoke dequeue; 1 ok dequeue", valid, valid, "1 value dequeued"},
      // Lost.
      {three + "1 invoke dequeue; 1 ok dequeue", invalid, invalid,
       "Lost value: 3 was enqueued to the queue and never dequeued. Process 1's dequeue (events 2 to 3) found the "
       "queue empty, but it held a value throughout that operation: 3, from process 0's enqueue (events 0 to 1), which "
       "was never dequeued."},
      {three + four + "1 invoke dequeue; 1 ok dequeue 4", invalid, valid,
       "Process 0's enqueue (events 0 to 1) added 3 to the queue before process 0's enqueue (events 2 to 3) began to "
       "add 4. But process 1's dequeue (events 4 to 5) returned 4, and 3 was never dequeued."},
      // A dequeue without an answer may have taken the value; but only one value, and only after its call.
      {three + "1 invoke dequeue; 1 info dequeue; 2 invoke dequeue; 2 ok dequeue", valid, valid,
       "removed by indeterminate"},
      {three + "2 invoke dequeue; 2 ok dequeue; 1 invoke dequeue", invalid, valid, "while it held 3"},
      {three + four + "2 invoke dequeue; 2 ok dequeue 4; 1 invoke dequeue", invalid, valid, "before 3"},
      {three + four + "1 invoke dequeue; 2 invoke dequeue; 2 ok dequeue", invalid, invalid,
       "1 indeterminate dequeue may have removed a value by then, but 2 values are missing."},
      {three + four + "1 invoke drain; 2 invoke dequeue; 2 ok dequeue", valid, valid, "removed by indeterminate"},
      // Reordered.
      {three + four + "1 invoke dequeue; 1 ok dequeue 4; 2 invoke dequeue; 2 ok dequeue 3", invalid, valid,
       "FIFO order violated: 4 was dequeued from the queue before 3, which had been enqueued earlier"},
      {three + four + "1 invoke dequeue; 2 invoke dequeue; 1 ok dequeue 4; 2 ok dequeue 3", valid, valid, "in order"},
      {three + four + "1 invoke drain; 1 ok drain [4 3]", invalid, valid, "4 was dequeued from the queue before 3"},
      {three + four + "1 invoke drain; 1 ok drain [3 4]", valid, valid, "2 values dequeued from 1 queue"},
      {three + four + "1 invoke drain; 1 ok drain [3]", invalid, invalid,
       "lost value: 4 was enqueued to the queue and never dequeued"},
      // Empty although it was not: 3 left only after 4 had come.
      {three + four +
           "1 invoke dequeue; 2 invoke dequeue; 2 ok dequeue 3; 1 ok dequeue; 2 invoke dequeue; 2 ok dequeue 4",
       invalid, valid, "the queue was reported empty while it held 4"},
      {three + "1 invoke dequeue; " + four +
           "2 invoke dequeue; 2 ok dequeue 3; 1 ok dequeue; 2 invoke dequeue; "
           "2 ok dequeue 4",
       invalid, valid, "although it held a value the whole time"},
      // Values that were never enqueued, and values that came out twice.
      {"1 invoke dequeue; 1 ok dequeue 3", invalid, invalid, "no enqueue of that value had been invoked by then"},
      {"1 invoke dequeue; 1 ok dequeue 3; 0 invoke enqueue 3; 0 ok enqueue 3", invalid, invalid,
       "no enqueue of that value had been invoked by then"},
      {"0 invoke enqueue 3; 1 invoke dequeue; 1 ok dequeue 3; 0 fail enqueue 3", invalid, invalid,
       "although process 0's enqueue (events 0 to 3) failed"},
      {"0 invoke enqueue 3; 0 info enqueue 3; 1 invoke dequeue; 1 ok dequeue 3; 2 invoke dequeue; 2 ok dequeue 3",
       invalid, idle, "duplicate delivery: 3 was dequeued from the queue twice"},
      // The same value is enqueued again.
      {"0 invoke enqueue 3; 0 fail enqueue 3; " + three + "1 invoke dequeue; 1 ok dequeue 3", valid, valid, "in order"},
      {"0 invoke enqueue 3; 0 info enqueue 3; 1 invoke enqueue 3; 1 ok enqueue 3; 2 invoke dequeue; 2 ok dequeue 3",
       unknown, unknown, "3 was enqueued to the queue twice, at events 0 and 2"},
  };
  for (const QueueCase& c : cases) {
    SCOPED_TRACE(c.history);
    const History history = history_of(c.history);
    const Finding finding = queue_result(history);
    EXPECT_EQ(finding.verdict, c.verdict) << finding.summary;
    EXPECT_EQ(finding.witness.has_value(), c.verdict == invalid);
    EXPECT_THAT(finding.summary + (finding.witness ? "\n" + finding.witness->explanation : ""), HasSubstr(c.said));
    EXPECT_EQ(queue_result(history, QueuePromise::total).verdict, c.total);
  }
}

TEST(QueueCheck, NamesTheAnomaliesThatFollowTheFirstInTheSameQueue) {
  const auto dequeue = [](const std::string& value) { return "; 1 invoke dequeue; 1 ok dequeue " + value; };
  const std::string stale = "0 invoke enqueue 3; 0 ok enqueue 3" + dequeue("nil") + dequeue("3");
  const std::pair<std::string, std::vector<std::string>> cases[] = {
      {stale, {"not-empty"}},
      {stale + dequeue("3"), {"not-empty", "duplicate"}},
      {stale + "; 0 invoke enqueue 4; 0 ok enqueue 4" + dequeue("nil"), {"not-empty", "lost"}}};
  for (const auto& [text, expected] : cases) {
    QueueCheck check;
    for (const Event& event : history_of(text)) check.observe(event);
    std::vector<std::string> names;
    for (const NamedViolation& violation : check.anomalies()) names.push_back(violation.anomaly);
    EXPECT_EQ(names, expected) << text;
  }
}

TEST(QueueCheck, RefusesWhatNoQueueIsToldOrSays) {
  EXPECT_THROW(queue_result(history_of("0 invoke enqueue")), MalformedHistory);
  EXPECT_THROW(queue_result(history_of("0 invoke drain; 0 ok drain 3")), MalformedHistory);
  QueueCheck check;
  EXPECT_NO_THROW(check.begin_with(List()));
  EXPECT_THROW(check.begin_with(3), std::invalid_argument);
}

TEST(QueueCheck, KnowsADuplicateAtOnceAndALossWhenTheQueueIsDrained) {
  const auto seen = [](const std::string& text) {
    QueueCheck check;
    for (const Event& event : history_of(text)) check.observe(event);
    return check.violation().value_or("");
  };
  const std::string three = "0 invoke enqueue 3; 0 ok enqueue 3; 1 invoke dequeue; 1 ok dequeue";
  EXPECT_EQ(seen(three + " 3"), "");
  EXPECT_EQ(seen(three + " 3; 1 invoke dequeue; 1 ok dequeue 3"),
            "duplicate delivery: 3 was dequeued from the queue twice");
  EXPECT_EQ(seen(three + "; 1 invoke drain; 1 ok drain []"),
            "lost value: 3 was enqueued to the queue and never dequeued");
}

TEST(QueueCheck, TheWitnessHoldsWhatContradictsEachOtherAndNothingElse) {
  History history = history_of(
      "0 invoke enqueue 1; 0 ok enqueue 1; 0 invoke enqueue 3; 0 ok enqueue 3; 0 invoke enqueue 4; 0 ok enqueue 4; "
      "1 invoke dequeue; 1 ok dequeue 1; 1 invoke dequeue; 1 ok dequeue 4; 0 invoke enqueue 5; 0 ok enqueue 5");
  for (Event& event : history) event.key = "7";
  const Finding finding = queue_result(history);
  EXPECT_EQ(finding.summary, "lost value: 3 was enqueued to queue 7 and never dequeued");
  ASSERT_TRUE(finding.witness);
  EXPECT_THAT(indexes_in(*finding.witness), ElementsAre(2, 3, 4, 5, 8, 9));
  EXPECT_EQ(finding.witness->completion.index, 9U);
  EXPECT_EQ(finding.witness->key, "7");
}

// --- The reference implementation: tries every order that the calls and returns allow.

struct Part {  // an operation, or one dequeue of a drain
  bool enqueues = false, answered = false;
  Value value;
  std::size_t called = 0, returned = Operation::never;
  std::size_t after = Operation::never;  // the previous part of the same drain
};

std::vector<Part> parts_of(const History& history) {
  std::vector<Part> parts;
  for (const Operation& operation : pair_operations(history)) {
    if (operation.outcome == EventType::fail) continue;
    Part part{.enqueues = operation.call->f == "enqueue",
              .answered = operation.outcome == EventType::ok,
              .value = operation.call->value,
              .called = operation.called};
    if (part.answered) part.returned = operation.returned;
    if (part.answered && !part.enqueues) part.value = operation.completion->value;
    if (operation.call->f != "drain") {
      parts.push_back(part);
      continue;
    }
    List values = part.answered ? *part.value.get_if<List>() : List(3);
    if (part.answered) values.emplace_back();  // and then the queue was empty
    for (std::size_t i = 0; i < values.size(); ++i) {
      part.value = values[i];
      part.after = i == 0 ? Operation::never : parts.size() - 1;
      parts.push_back(part);
    }
  }
  return parts;
}

struct ReferenceQueue {
  const std::vector<Part>& parts;
  std::vector<bool> done;
  std::deque<Value> queue;

  bool is_next(std::size_t candidate) const {
    const Part& part = parts[candidate];
    if (part.after != Operation::never && !done[part.after]) return false;
    for (std::size_t other = 0; other < parts.size(); ++other) {
      if (parts[other].answered && !done[other] && parts[other].returned < part.called) return false;
    }
    return true;
  }

  bool finishes() {
    bool all = true;
    for (std::size_t i = 0; i < parts.size(); ++i) {
      const Part& part = parts[i];
      if (done[i]) continue;
      all = all && !part.answered;
      if (!is_next(i) || !fits(part)) continue;
      const std::deque<Value> before = queue;
      if (part.enqueues) {
        queue.push_back(part.value);
      } else if (!queue.empty()) {
        queue.pop_front();
      }
      done[i] = true;
      const bool good = finishes();
      done[i] = false;
      queue = before;
      if (good) return true;
    }
    return all;
  }

  bool fits(const Part& part) const {
    return part.enqueues || !part.answered || (queue.empty() ? Value() : queue.front()) == part.value;
  }
};

bool is_linearizable(const History& history) {
  const std::vector<Part> parts = parts_of(history);
  return ReferenceQueue{parts, std::vector<bool>(parts.size()), {}}.finishes();
}

// Clients of a queue that mostly answers correctly, and now and then does not.
class RandomHistory {
 public:
  RandomHistory(std::mt19937_64& random, bool drains) : random_(random), drains_(drains), open_(1 + draw(random, 4)) {}

  History draw_all(std::size_t operations) {
    while (next_process_ < static_cast<Process>(operations) || draw(random_, 3) != 0) {
      std::optional<Event>& one = open_[draw(random_, open_.size())];
      if (!one && next_process_ == static_cast<Process>(operations)) continue;
      one ? end(one) : begin(one);
    }
    return std::move(history_);
  }

 private:
  void begin(std::optional<Event>& one) {
    one = Event{.process = next_process_++, .f = draw(random_, 2) == 0 ? "enqueue" : "dequeue"};
    if (drains_ && draw(random_, 6) == 0) one->f = "drain";
    if (one->f == "enqueue") one->value = ++last_value_;
    record(*one, EventType::invoke);
  }

  void end(std::optional<Event>& one) {
    const std::uint64_t dice = draw(random_, 10);
    const EventType type = dice == 0 ? EventType::fail : dice == 1 ? EventType::info : EventType::ok;
    const bool acts = type == EventType::ok || (type == EventType::info && draw(random_, 2) == 0);
    if (one->f == "enqueue") {
      const auto place = draw(random_, 4) == 0 ? queue_.begin() : queue_.end();
      if (acts) queue_.insert(place, one->value);
    } else {
      List taken;
      while (acts && !queue_.empty() && (one->f == "drain" || taken.empty())) {
        taken.push_back(queue_.front());
        if (draw(random_, 6) != 0) queue_.pop_front();
        if (taken.size() == 3) break;
      }
      if (type == EventType::ok) one->value = one->f == "drain" ? Value(taken) : taken.empty() ? Value() : taken[0];
      if (type == EventType::ok && one->f == "dequeue" && draw(random_, 5) == 0) one->value = Value();
    }
    record(*one, type);
    one.reset();
  }

  void record(Event event, EventType type) {
    event.type = type;
    event.index = history_.size();
    history_.push_back(std::move(event));
  }

  std::mt19937_64& random_;
  const bool drains_;
  History history_;
  std::vector<std::optional<Event>> open_;
  std::deque<Value> queue_;
  Process next_process_ = 0;
  std::int64_t last_value_ = 0;
};

TEST(QueueCheck, AgreesWithEveryOrderOfRandomHistories) {
  std::mt19937_64 random(7);
  int broken = 0;
  const int rounds = small_histories(100'000);
  for (int round = 0; round < rounds; ++round) {
    const History history = RandomHistory(random, false).draw_all(3 + draw(random, 5));
    const bool holds = is_linearizable(history);
    broken += holds ? 0 : 1;
    const Finding finding = queue_result(history);
    ASSERT_EQ(finding.verdict != invalid, holds) << "round " << round << ": " << finding.summary << "\n"
                                                 << json_lines_of(history);
  }
  EXPECT_GT(broken, rounds / 10);
  EXPECT_LT(broken, rounds * 9 / 10);
}

TEST(QueueCheck, NeverAccusesADrainThatCanBeAndSeldomMissesOneThatCannot) {
  std::mt19937_64 random(8);
  int found = 0, missed = 0;
  for (int round = 0; round < small_histories(20'000); ++round) {
    const History history = RandomHistory(random, true).draw_all(3 + draw(random, 4));
    const bool holds = is_linearizable(history);
    QueueCheck check;
    const Finding finding = judged(check, history);
    const bool accused = finding.verdict == invalid;
    ASSERT_FALSE(accused && holds) << "round " << round << ": " << finding.summary << "\n" << json_lines_of(history);
    ASSERT_TRUE(accused || !check.violation()) << "round " << round << "\n" << json_lines_of(history);
    found += accused ? 1 : 0;
    missed += !accused && !holds ? 1 : 0;
  }
  EXPECT_GT(found, 100 * missed);
}

}  // namespace
}  // namespace ordeal::checker
