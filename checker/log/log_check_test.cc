#include "checker/log/log_check.h"

#include <gmock/gmock.h>

#include <set>

#include "checker/history.h"
#include "checker/testing/histories.h"
#include "checker/testing/judged.h"
#include "checker/testing/object_events.h"

namespace ordeal::checker {
namespace {

using LogLines = std::vector<Line>;
using OffsetsAndValues = std::vector<std::pair<std::int64_t, std::int64_t>>;

List log_records(const OffsetsAndValues& records) {
  List list;
  for (const auto& [offset, value] : records) list.emplace_back(List{offset, value});
  return list;
}

// These three use Jepsen's notation.
LogLines jepsen_send(std::int64_t offset, std::int64_t value, EventType type = ok) {
  const Value sent = List(1, List{"send", "x", value});
  return {{0, call, "send", sent},
          {0, type, "send", type == ok ? Value(List(1, List{"send", "x", List{offset, value}})) : sent}};
}
LogLines jepsen_poll(const OffsetsAndValues& records, Process process = 1) {
  return {{process, call, "poll", List(1, List(1, "poll"))},
          {process, ok, "poll", List(1, List{"poll", Map{{"x", log_records(records)}}})}};
}
LogLines with_failure(LogLines operation) {
  operation.back().type = fail;
  return operation;
}
LogLines jepsen_other(const char* f, const List& value) {
  return {{1, call, f, value}, {1, ok, f, value}};
}

Finding check_log_lines(const std::vector<LogLines>& operations) {
  LogLines lines;
  for (const LogLines& operation : operations) lines.insert(lines.end(), operation.begin(), operation.end());
  return judged(*log_check(UnseenRecords::checked), history_of(lines));
}

TEST(LogCheck, NamesEachAnomalyWithAtMostThreeOperationsAndAcceptsItsLegalTwin) {
  const LogLines a = jepsen_send(0, 10), b = jepsen_send(1, 11), c = jepsen_send(5, 12);
  const LogLines first = jepsen_poll({{0, 10}}), last = jepsen_poll({{5, 12}}),
                 all = jepsen_poll({{0, 10}, {1, 11}, {5, 12}}, 2);
  const List two_sends{List{"send", "x", 10}, List{"send", "x", 11}};
  const std::vector<std::tuple<std::vector<LogLines>, Verdict, std::string>> cases{
      {{a, b, c, all}, Verdict::valid, "3 of 3 records"},
      {{a, c, last}, Verdict::invalid, "lost record in log x: 10"},
      {{a, b, c, jepsen_poll({{1, 11}}), last}, Verdict::invalid, "although one reached offset 1"},
      {{jepsen_send(0, 10, info), c, last}, Verdict::valid, "1 of 2 records"},
      {{a, first, jepsen_send(0, 11), jepsen_poll({{0, 11}}, 2)}, Verdict::invalid, "offset 0 holds both 10 and 11"},
      {{a, jepsen_poll({{0, 10}, {1, 10}})}, Verdict::invalid, "duplicate record"},
      {{jepsen_send(0, 10, fail), first}, Verdict::invalid, "aborted read"},
      {{jepsen_send(0, 10, info), first}, Verdict::valid, "1 of 1"},
      {{first}, Verdict::invalid, "never sent"},
      {{a, b, c, first, last, all}, Verdict::invalid, "poll skip"},
      {{a, c, first, last}, Verdict::valid, "2 of 2"},
      {{a, b, c, first, jepsen_other("assign", {"x"}), last, all}, Verdict::invalid, "poll skip"},
      {{a, b, c, first, jepsen_other("assign", {"y"}), last, all}, Verdict::valid, "3 of 3"},
      {{a, b, c, jepsen_other("subscribe", {"x"}), first, last, all}, Verdict::valid, "3 of 3"},
      {{a, c, last, first}, Verdict::invalid, "nonmonotonic poll"},
      {{b, a, c, all}, Verdict::invalid, "nonmonotonic send"},
      {{a, b, jepsen_other("assign", {"x"}), first, jepsen_poll({})}, Verdict::invalid, "unseen record"},
      {{a, b, first, jepsen_other("assign", {"y"}), jepsen_poll({})}, Verdict::unknown, "no poll reached 1"},
      {{a, b, jepsen_other("assign", {"x"}), first, jepsen_other("assign", {7}), jepsen_poll({})},
       Verdict::valid,
       "1 of 2"},
      {{a, first, jepsen_poll({}), b}, Verdict::unknown, "no poll reached 1"},
      {{c, last, jepsen_other("txn", two_sends)}, Verdict::unknown, "Kafka transactions"},
      {{jepsen_other("send", two_sends), c, all}, Verdict::unknown, "Kafka transactions"},
      {{a, first, with_failure(jepsen_poll({})), first}, Verdict::invalid, "nonmonotonic poll"},
      {{a, with_failure(first), first}, Verdict::valid, "1 of 1"},
      {{a, b, c, first, with_failure(jepsen_poll({{1, 11}})), last, all}, Verdict::valid, "3 of 3"},
      {{a, c, with_failure(first), last}, Verdict::invalid, "lost record"},
      {{a, b, c, first, with_failure(jepsen_other("assign", {"y"})), last, all}, Verdict::invalid, "poll skip"},
      {{jepsen_send(-1, 11), a, c, all}, Verdict::invalid, "nonmonotonic send"},
      {{b, jepsen_send(-1, 10, info), jepsen_poll({{0, 10}, {1, 11}})}, Verdict::invalid, "nonmonotonic send"},
      {{jepsen_send(-1, 11, info), a, jepsen_poll({{0, 10}, {1, 11}})}, Verdict::valid, "2 of 2"},
      {{a, jepsen_send(-1, 11), c, all}, Verdict::valid, "3 of 3"},
      {{first, a}, Verdict::invalid, "before it was sent"},
      {{a, jepsen_send(0, 11), jepsen_other("txn", List(1, List(1, "poll")))},
       Verdict::invalid,
       "inconsistent offsets"},
      {{a, c, last, jepsen_other("txn", List(1, List(1, "poll")))}, Verdict::unknown, "Kafka transactions"},
      {{a, c, last, with_failure(jepsen_other("txn", List(1, two_sends.back())))}, Verdict::invalid, "lost record"},
      {{a, b, c, first, last, jepsen_other("stats", {})}, Verdict::invalid, "poll skip"},
      {{a}, Verdict::not_exercised, "0 of 1"}};
  for (const auto& [operations, verdict, says] : cases) {
    const Finding finding = check_log_lines(operations);
    expect_finding(finding, verdict, says);
    EXPECT_LE(finding.witness.value_or(Witness()).operations.size(), 6U) << says;
  }
}

TEST(LogCheck, RejectsAValueThatIsSentTwice) {
  EXPECT_THROW(check_log_lines({jepsen_send(0, 10), jepsen_send(1, 10)}), MalformedHistory);
}

// The reference: all pairs form one log, and each poll from offset 0 is a prefix of it.
bool polls_are_prefixes_of_one_log(const OffsetsAndValues& sent, const std::vector<OffsetsAndValues>& polls) {
  std::set log(sent.begin(), sent.end());
  for (const OffsetsAndValues& poll : polls) log.insert(poll.begin(), poll.end());
  std::set<std::int64_t> offsets, values;
  for (const auto& [offset, value] : log) {
    if (!offsets.insert(offset).second || !values.insert(value).second) return false;
  }
  return std::ranges::all_of(polls,
                             [&](const auto& poll) { return std::ranges::mismatch(poll, log).in1 == poll.end(); });
}

TEST(LogCheck, AgreesWithTheReferenceOnRandomHistories) {
  std::mt19937_64 random(1);
  const auto below = [&](std::uint64_t limit) { return static_cast<std::int64_t>(draw(random, limit)); };
  const auto record = [&](std::int64_t value) { return std::pair(below(15) == 0 ? below(8) : 2 * value, value); };
  int legal = 0;
  for (int round = 0; round < 2000; ++round) {
    LogLines lines;
    OffsetsAndValues sent;
    for (std::int64_t value = 0; value < 4; ++value) {
      const auto process = static_cast<Process>(value);
      lines.push_back({process, call, "send", value});
      if (below(3) > 0) lines.push_back({process, ok, "send", List{sent.emplace_back(record(value)).first, value}});
    }
    std::vector<OffsetsAndValues> polls(2);
    for (OffsetsAndValues& poll : polls) {
      for (std::int64_t value = 0, end = below(5); value < end; ++value) {
        if (below(8) > 0) poll.push_back(record(below(20) == 0 ? below(4) : value));
      }
      lines.insert(lines.end(), {{9, call, "poll", Map{{"from", 0}}}, {9, ok, "poll", log_records(poll)}});
    }
    const History history = history_of("x", lines);
    const bool is_legal = polls_are_prefixes_of_one_log(sent, polls);
    ASSERT_EQ(judged(*log_check(UnseenRecords::ignored), history).verdict != Verdict::invalid, is_legal)
        << json_lines_of(history);
    legal += is_legal ? 1 : 0;
  }
  EXPECT_THAT(legal, testing::AllOf(testing::Gt(400), testing::Lt(1600)));
}

// One operation of a history without concurrency. A send has one record, and a poll starts at `from`.
struct SerialLogOperation {
  bool is_send = false;
  std::int64_t from = 0;
  OffsetsAndValues records{};
  EventType outcome = ok;
};

// The reference executes the operations on a list.
bool matches_a_list(const std::vector<SerialLogOperation>& operations) {
  OffsetsAndValues list;
  for (const auto& [is_send, from, records, outcome] : operations) {
    if (outcome != ok) continue;
    if (is_send) list.emplace_back(std::ssize(list), records.front().second);
    if (records !=
        OffsetsAndValues(is_send ? list.end() - 1 : list.begin() + std::min(from, std::ssize(list)), list.end()))
      return false;
  }
  return true;
}

TEST(LogCheck, AgreesWithTheReferenceOnAPlantedViolationWhateverSurroundsIt) {
  std::mt19937_64 random(2);
  const auto below = [&](std::size_t limit) { return static_cast<std::int64_t>(draw(random, limit)); };
  for (int round = 0; round < 2000; ++round) {
    std::vector<SerialLogOperation> operations;
    OffsetsAndValues log;
    for (std::int64_t value = 0, end = 3 + below(6); value < end; ++value) {
      operations.push_back({true, 0, {log.emplace_back(value, 100 + value)}});
      const std::int64_t from = below(log.size());
      if (below(2) == 0)
        operations.push_back({false, from, {log.begin() + from, log.end()}, below(3) == 0 ? fail : ok});
    }
    const auto record = log.begin() + below(log.size() - 1);
    const std::int64_t planted = below(9);
    if (planted == 0) log.clear();
    if (planted == 1) log.erase(record);
    if (planted == 2) std::swap(record->second, log.back().second);
    if (planted == 3) std::swap(*record, log.back());
    if (planted == 4) log.push_back({99, record->second});
    if (planted == 5) operations.front().outcome = fail;
    if (planted == 6) operations.insert(operations.begin(), {false, 0, log});
    operations.push_back({false, 0, log});
    LogLines lines;
    for (const auto& [is_send, from, records, outcome] : operations) {
      const auto process = static_cast<Process>(below(3));
      const char* f = is_send ? "send" : "poll";
      lines.push_back({process, call, f, is_send ? Value(records.front().second) : Value(Map{{"from", from}})});
      lines.push_back({process, outcome, f, is_send ? log_records(records).front() : Value(log_records(records))});
    }
    if (planted > 0 && below(2) == 0)
      lines.push_back({7, call, "txn", List()});  // it might find records that seem lost
    const History history = history_of("x", lines);
    ASSERT_EQ(judged(*log_check(UnseenRecords::checked), history).verdict != Verdict::invalid,
              matches_a_list(operations))
        << json_lines_of(history);
  }
}

}  // namespace
}  // namespace ordeal::checker
