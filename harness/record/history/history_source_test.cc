#include "harness/record/history/history_source.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <random>

#include "checker/formats/json/json_lines.h"
#include "harness/record/testing/recorded_history.h"
#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

using checker::CompactEvent;
using checker::Event;
using checker::EventType;
using checker::History;

// Calls and returns of some keys, with events of the nemesis in between.
History some_history(std::uint64_t events) {
  std::mt19937_64 engine(7);
  History history;
  for (std::uint64_t i = 0; i < events; ++i) {
    Event event;
    event.index = i;
    event.process = engine() % 10 == 0 ? checker::nemesis_process : static_cast<checker::Process>(engine() % 5);
    event.type = event.process < 0 ? EventType::info : engine() % 2 == 0 ? EventType::invoke : EventType::ok;
    event.f = event.process < 0 ? "stage" : "write";
    if (event.process >= 0) event.key = std::to_string(engine() % 7);
    event.value = static_cast<std::int64_t>(engine() % 100);
    history.push_back(std::move(event));
  }
  return history;
}

std::vector<std::vector<std::uint64_t>> contents(checker::EventSource& source) {
  std::vector<std::vector<std::uint64_t>> all;
  for (auto batch = source.next(); !batch.empty(); batch = source.next()) {
    for (const CompactEvent& event : batch) {
      all.push_back({event.index, static_cast<std::uint64_t>(event.process), event.key, event.f,
                     static_cast<std::uint64_t>(event.type)});
    }
  }
  return all;
}

// The source in memory is the reference.
TEST(RunHistory, GivesWhatASourceInMemoryGivesAgainAndAgain) {
  const TemporaryDirectory folder;
  const History history = some_history(20'000);
  const auto file = folder.path() / "history.jsonl";
  std::ofstream out(file);
  for (const Event& event : history) out << checker::write_json_line(event) << "\n";
  out.close();

  RunHistory run(file);
  checker::HistoryStream& source = run.events;
  checker::HistorySource twin(history);
  const auto expected = contents(twin);
  EXPECT_EQ(contents(source), expected);
  source.rewind();
  EXPECT_EQ(contents(source), expected);
  EXPECT_TRUE(source.warnings().empty());
  const auto wanted = [](const CompactEvent& event) { return event.key == 3; };
  for (const std::uint64_t last : {0UL, 777UL, 15'000UL, 1'000'000UL}) {
    EXPECT_EQ(source.fetch(wanted, last), twin.fetch(wanted, last)) << last;
  }
  EXPECT_EQ(contents(source), expected) << "fetching rewinds";
  History read;
  for_each_event(file, [&](const Event& event) { read.push_back(event); });
  EXPECT_EQ(read, history);
}

TEST(RunHistory, WarnsOfALastLineThatWasCutShort) {
  const TemporaryDirectory folder;
  const auto file = folder.path() / "history.jsonl";
  std::ofstream(file) << checker::write_json_line(some_history(1).front()) << "\n{\"index\":1,";
  RunHistory run(file);
  checker::HistoryStream& source = run.events;
  EXPECT_EQ(contents(source).size(), 1U);
  EXPECT_EQ(source.warnings().size(), 1U);
  source.for_all([](const Event&) {});
  EXPECT_EQ(source.warnings().size(), 1U);
}

Event failed_read(std::uint64_t index, const std::string& error = "") {
  return {.index = index, .type = checker::EventType::fail, .f = "read", .error = error};
}

class GrowingHistory : public testing::Test {
 protected:
  void append(const std::string& text) { std::ofstream(file_, std::ios::app) << text; }
  void append(const Event& event) { append(checker::write_json_line(event) + "\n"); }

  const TemporaryDirectory folder_;
  const std::filesystem::path file_ = folder_.path() / "history.jsonl";
};

TEST_F(GrowingHistory, FollowsAFileThatGrowsByPartsOfLines) {
  append("");
  RunHistory tail(file_);
  EXPECT_TRUE(rest_of(tail).empty());
  append(failed_read(0));
  const std::string line = checker::write_json_line(failed_read(1)) + "\n";
  append(line.substr(0, 20));
  EXPECT_EQ(rest_of(tail), History{failed_read(0)});
  append(line.substr(20));
  append("\n  \n");
  append(failed_read(2));
  EXPECT_EQ(rest_of(tail), (History{failed_read(1), failed_read(2)}));
  EXPECT_TRUE(rest_of(tail).empty());
  EXPECT_TRUE(tail.events.warnings().empty());
  tail.events.rewind();
  EXPECT_EQ(rest_of(tail).size(), 3U);
}

TEST_F(GrowingHistory, GivesALongFileEventByEventAndALineThatIsLongerThanAPieceWhole) {
  History written;
  for (std::uint64_t i = 0; i < 5'000; ++i)
    written.push_back(failed_read(i, std::string(i == 100 ? 1'000'000 : 200, 'x')));
  for (const Event& one : written) append(one);
  RunHistory tail(file_);
  EXPECT_EQ(tail.events.next_complete(), written.front());
  tail.events.rewind();
  EXPECT_EQ(rest_of(tail), written);
}

TEST_F(GrowingHistory, NamesTheLineOfTheWholeFileThatIsNoneOfOurs) {
  for (std::uint64_t i = 0; i < 5'000; ++i) append(failed_read(i, std::string(200, 'x')));
  append("{\"index\":oops}\n");
  RunHistory tail(file_);
  EXPECT_THAT([&] { rest_of(tail); },
              ::testing::ThrowsMessage<checker::FormatError>(testing::StartsWith(file_.string() + ":5001:10: ")));
}

TEST_F(GrowingHistory, TellsALastLineThatWasCutShortFromOneThatOnlyLacksItsNewline) {
  append(failed_read(0));
  const std::string line = checker::write_json_line(failed_read(1));
  append(line);
  RunHistory whole(file_);
  EXPECT_EQ(rest_of(whole), History{failed_read(0)});
  EXPECT_EQ(whole.events.next_in_full(), failed_read(1));
  EXPECT_TRUE(whole.events.warnings().empty());

  append("\n" + line.substr(0, line.size() - 4));
  RunHistory cut(file_);
  EXPECT_EQ(rest_of(cut).size(), 2U);
  EXPECT_FALSE(cut.events.next_in_full());
  ASSERT_EQ(cut.events.warnings().size(), 1U);
  EXPECT_THAT(cut.events.warnings().front(),
              testing::HasSubstr("the file is truncated in its last line, 3; events read before the cut: 2"));
}

TEST_F(GrowingHistory, NamesAFileThatIsNotThere) {
  EXPECT_THROW(RunHistory(folder_.path() / "absent"), std::system_error);
}

}  // namespace
}  // namespace ordeal::harness
