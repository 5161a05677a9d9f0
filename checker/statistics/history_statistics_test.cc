#include "checker/statistics/history_statistics.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <random>

#include "checker/formats/history_stream.h"
#include "checker/formats/history_writer.h"

namespace ordeal::checker {
namespace {

using namespace std::chrono_literals;

std::string statistics_text(const HistoryStatistics& all) {
  std::string text;
  for (const auto& [f, counts] : all.outcomes())
    text += fmt::format("{} {}/{}/{}, ", f, counts.ok, counts.fail, counts.info);
  for (const auto& [error, count] : all.errors()) text += fmt::format("{} {}, ", error, count);
  if (const auto& one = all.first_inversion()) text += fmt::format("{} before {}, ", one->second, one->first);
  return text + fmt::format("median {}, stall {}, open {}, faults {}", all.latencies().quantile(0.5).count(),
                            all.longest_stall().count(), all.open_invocations().size(), all.fault_events().size());
}

TEST(HistoryStatistics, CountsUnpairedEventsAndFindsInvertedTimesForAnyProcessNumber) {
  for (const Process first : {0, 4095, 1'000'000'000}) {
    HistoryStatistics statistics;
    const auto add = [&](Process process, EventType type, const char* f, auto time, const char* error = "") {
      statistics.observe({.index = statistics.events(),
                          .time = time,
                          .process = first + process,
                          .type = type,
                          .f = f,
                          .error = error});
    };
    add(0, EventType::invoke, "write", 500ns);
    add(0, EventType::ok, "write", 600ns);
    add(1, EventType::invoke, "read", 300ns);
    add(1, EventType::ok, "read", 340ns);
    add(1, EventType::fail, "cas", 700ns, "mismatch");
    add(0, EventType::invoke, "write", 800ns);
    add(0, EventType::invoke, "read", 900ns);
    EXPECT_EQ(statistics_text(statistics),
              "cas 0/1/0, read 1/0/1, write 1/0/1, mismatch 1, 2 before 1, median 40, stall 300, open 1, faults 0");
  }
}

// Includes lines for each of the JSON readers.
Event random_timed_event(std::uint64_t index, std::mt19937_64& engine) {
  Event event{.index = index,
              .time = std::chrono::nanoseconds(1'000'000 + index * 100 + engine() % 1000),
              .process = static_cast<Process>(engine() % 5),
              .type = static_cast<EventType>(engine() % 4),
              .f = engine() % 2 == 0 ? "write" : "add",
              .key = "7",
              .value = 41,
              .node = "n1",
              .error = std::array{"", "", "timeout", "mismatch", "a \"quoted\" error"}[engine() % 5]};
  if (engine() % 10 == 0) {
    event.f = "txn";
    event.key.reset();
    event.value = List{Value(List{"w", 1, 2})};
  } else if (engine() % 50 == 0) {
    event.process = nemesis_process;
    event.value = Map{{"phase", "injected"}};
  }
  return event;
}

TEST(HistoryStatistics, AreTheSameForEveryFormatHoweverTheHistoryWasReadBefore) {
  const std::function<void(HistoryStream&)> readings[] = {
      [](HistoryStream&) {},
      [](HistoryStream& history) {
        history.next();
        history.rewind();
        while (!history.next().empty()) {
        }
      },
      [](HistoryStream& history) { history.fetch([](const CompactEvent& one) { return one.index % 7 == 0; }, 1500); },
      [](HistoryStream& history) {
        Vocabulary vocabulary;
        history.rewind_in_full();
        while (history.next_transaction(vocabulary) != nullptr || history.next_in_full()) {
        }
      }};
  for (const WrittenFormat format : {WrittenFormat::json_lines, WrittenFormat::binary}) {
    std::mt19937_64 engine(7);
    HistoryStatistics expected;
    TextSink file;
    const auto writer = make_history_writer(format, file, false);
    for (std::uint64_t index = 0; index < 4000; ++index) {
      const Event event = random_timed_event(index, engine);
      expected.observe(event);
      writer->write(event);
    }
    writer->finish();
    for (const auto& read : readings) {
      TextBytes bytes(file.text);
      const auto history = open_history(bytes, "h");
      read(*history);
      EXPECT_EQ(statistics_text(history->statistics()), statistics_text(expected))
          << history->format() << &read - readings;
    }
  }
}

}  // namespace
}  // namespace ordeal::checker
