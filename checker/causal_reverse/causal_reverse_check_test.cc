#include "checker/causal_reverse/causal_reverse_check.h"

#include <gmock/gmock.h>

#include <random>
#include <set>

#include "checker/testing/histories.h"
#include "checker/testing/judged.h"
#include "checker/testing/small_histories.h"

namespace ordeal::checker {
namespace {

Finding finding_of(const History& history) {
  return judged(CausalReverseCheck(), history);
}

TEST(CausalReverse, IsAWriteThatWasSeenWithoutAnEarlierOne) {
  struct Case {
    std::string about, history;
    Verdict verdict;
    std::string says;
  };
  const std::string one_then_two = "0 invoke write 1; 0 ok write 1; 1 invoke write 2; 1 ok write 2; ";
  const std::string together = "0 invoke write 1; 1 invoke write 2; 0 ok write 1; 1 ok write 2; ";
  const std::string unanswered = "0 invoke write 1; 0 info write 1; 1 invoke write 2; 1 ok write 2; ";
  const Case cases[] = {
      {"no element", "0 invoke read; 0 ok read []", Verdict::not_exercised, "no read returned an element"},
      {"both", one_then_two + "2 invoke read; 2 ok read [1 2]", Verdict::valid, "1 read of 2 written elements"},
      {"the past", one_then_two + "2 invoke read; 2 ok read [1]", Verdict::valid, ""},
      {"only the later one", one_then_two + "2 invoke read; 2 ok read [2]", Verdict::invalid,
       "a read returned 2 without 1"},
      {"later, while it was written", "0 invoke write 1; 0 ok write 1; 1 invoke write 2; 2 invoke read; 2 ok read [2]",
       Verdict::invalid, "a read returned 2 without 1"},
      {"one of two at the same time", together + "2 invoke read; 2 ok read [2]", Verdict::valid, ""},
      {"an earlier one that may not exist", unanswered + "2 invoke read; 2 ok read [2]", Verdict::valid, ""},
      {"one that failed", "0 invoke write 1; 0 fail write 1; 1 invoke read; 1 ok read [1]", Verdict::invalid,
       "a read returned 1, although its write failed"},
      {"one that fails later", "0 invoke write 1; 1 invoke read; 1 ok read [1]; 0 fail write 1", Verdict::invalid,
       "a read returned 1, although its write failed"},
      {"one that failed, and was written again meanwhile",
       "0 invoke write 1; 1 invoke write 1; 0 fail write 1; 1 ok write 1; 2 invoke read; 2 ok read [1]", Verdict::valid,
       ""},
      {"a read before its write", "1 invoke read; 1 ok read [1]; 0 invoke write 1; 0 ok write 1", Verdict::invalid,
       "a read returned 1, which no client had written"},
  };
  for (const Case& one : cases) {
    SCOPED_TRACE(one.about);
    expect_finding(finding_of(history_of(one.history)), one.verdict, one.says);
  }
}

TEST(CausalReverse, ShowsTheReadWithBothWrites) {
  const Finding finding = finding_of(
      history_of("0 invoke write 1; 0 ok write 1; 1 invoke write 2; 1 ok write 2; 2 invoke read; 2 ok read [2]"));
  EXPECT_EQ(finding.witness->operations.size(), 6U);
  EXPECT_EQ(finding.witness->explanation,
            "Causal reverse: a read returned 2 without 1, although the write of 1 had completed before the write of 2 "
            "began. See process 2's read (events 4 to 5). The earlier write is process 0's write (events 0 to 1), and "
            "the later write is process 1's write (events 2 to 3).");
}

TEST(CausalReverse, CannotSpanTwoTables) {
  History history =
      history_of("0 invoke write 1; 0 ok write 1; 1 invoke write 2; 1 ok write 2; 1 invoke read; 1 ok read [2]");
  for (Event& event : history) event.key = event.process == 0 ? "a" : "b";
  EXPECT_EQ(finding_of(history).verdict, Verdict::valid);
}

// The slow twin: looks at every pair of writes for every read.
bool has_reverse(const History& history) {
  struct Write {
    std::uint64_t call, end = UINT64_MAX;
  };
  std::map<std::int64_t, Write> writes;
  for (const Event& event : history) {
    if (event.f != "write") continue;
    const std::int64_t element = *event.value.get_if<std::int64_t>();
    event.type == EventType::invoke ? void(writes[element] = {event.index}) : void(writes[element].end = event.index);
  }
  for (const Event& event : history) {
    if (event.f != "read" || event.type != EventType::ok) continue;
    const List& seen = *event.value.get_if<List>();
    for (const auto& [one, earlier] : writes) {
      for (const auto& [other, later] : writes) {
        const bool misses =
            std::ranges::find(seen, Value(other)) != seen.end() && std::ranges::find(seen, Value(one)) == seen.end();
        if (misses && earlier.end < later.call) return true;
      }
    }
  }
  return false;
}

TEST(CausalReverse, IsFoundExactlyWhereSomeReadMissesAnEarlierWrite) {
  std::mt19937 random(7);
  int reversed = 0;
  const int rounds = small_histories(20'000);
  for (int i = 0; i < rounds; ++i) {
    History history;
    std::map<Process, Event> open;
    std::int64_t written = 0;
    for (int step = 0; step < 14; ++step) {
      const auto process = static_cast<Process>(random() % 3);
      Event event{.index = history.size(), .process = process};
      if (const auto call = open.find(process); call != open.end()) {
        event = call->second;
        event.index = history.size();
        event.type = EventType::ok;
        if (event.f == "read") {
          List seen;
          for (std::int64_t element = 1; element <= written; ++element) {
            if (random() % 4 != 0) seen.emplace_back(element);
          }
          event.value = std::move(seen);
        }
        open.erase(call);
      } else {
        event.f = random() % 3 == 0 ? "read" : "write";
        if (event.f == "write") event.value = ++written;
        open[process] = event;
      }
      history.push_back(std::move(event));
    }
    const bool is_wrong = has_reverse(history);
    reversed += is_wrong ? 1 : 0;
    ASSERT_EQ(finding_of(history).verdict == Verdict::invalid, is_wrong) << "history " << i;
  }
  EXPECT_GT(reversed, rounds / 10);
  EXPECT_LT(reversed, rounds * 9 / 10);
}

}  // namespace
}  // namespace ordeal::checker
