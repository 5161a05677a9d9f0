#include "harness/record/directory/exchanges_file.h"

#include <gmock/gmock.h>

#include <fstream>

#include "harness/record/events/exchange_log.h"
#include "harness/record/redaction/secrets.h"
#include "harness/record/results/results.h"
#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

OperationExchanges traced_read(std::uint64_t call, const std::string& response = "HTTP 200") {
  OperationExchanges operation{.events = {call, call + 1}, .process = 3, .f = "read"};
  const std::chrono::hours sent{500'000};
  add_exchange(operation, {"n2", sent, sent + std::chrono::nanoseconds(call), "GET /7", response, "sent GET"});
  return operation;
}

TEST(Exchanges, OfTheStartAndTheEndOfALongRunAreKept) {
  ExchangeLog log(32 << 10);
  for (std::uint64_t call = 0; call <= 100'000; call += 2) log.add(traced_read(call));
  EXPECT_THAT(log.find({0, 50'000, 100'001}), testing::ElementsAre(traced_read(0), traced_read(100'000)));
}

TEST(Exchanges, OfOneOperationAreBoundedAndIncludeTheLast) {
  OperationExchanges operation;
  for (int i = 1; i <= 300; ++i) add_exchange(operation, {.response = std::string(10'000, '0') + std::to_string(i)});
  EXPECT_EQ(operation.exchanges.size(), 256U);
  EXPECT_EQ(operation.omitted, 44U);
  EXPECT_THAT(operation.exchanges.back().response,
              AllOf(testing::EndsWith("0300"), testing::SizeIs(testing::Lt(2100U))));
}

TEST(Exchanges, AreSavedRedactedForWitnessesAndCitedEventsOfFailedChecksOnly) {
  const TemporaryDirectory run;
  ExchangeLog log;
  for (std::uint64_t call = 0; call < 10; call += 2) log.add(traced_read(call, "captured-later\n\xff"));
  add_secret("captured-later");
  Results results;
  results.findings.push_back({.check = "set", .summary = "see event 0"});
  save_exchanges(run.path(), results, log);
  EXPECT_TRUE(std::filesystem::is_empty(run.path()));

  results.findings.push_back({"watch", checker::Verdict::unavailable, "stalled (see events 2 to 3)"});
  results.findings.push_back({"txn", checker::Verdict::invalid});
  results.findings.back().witness = checker::Witness{.call = {.index = 8}, .operations = {{.index = 5}}};
  save_exchanges(run.path(), results, log);
  std::ofstream(run.path() / "exchanges.jsonl", std::ios::app) << "{}\n[1]\n{\"events\":[";
  const std::string shown = "**************\n\\xff";
  EXPECT_THAT(load_exchanges(run.path()),
              testing::ElementsAre(traced_read(8, shown), traced_read(4, shown), traced_read(2, shown)));
}

}  // namespace
}  // namespace ordeal::harness
