#include "harness/report/text/evidence_text.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>

#include "harness/record/events/operations.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

std::string exchange_text(const Exchange& exchange) {
  using namespace std::chrono_literals;
  return fmt::format("{:%Y-%m-%dT%H:%M:%S}.{:06}Z to {}, took {}\n> {}\n{}< {}\n", fmt::gmtime(exchange.sent_unix / 1s),
                     exchange.sent_unix % 1s / 1us, exchange.node,
                     duration_text(exchange.ended_unix - exchange.sent_unix), exchange.request,
                     exchange.trace.empty() ? "" : exchange.trace + "\n", exchange.response);
}

std::string exchanges_text(const OperationExchanges& operation) {
  constexpr std::size_t shown_before_last = 5;
  if (operation.exchanges.empty()) return "No request was sent.\n";
  const std::size_t before_last = operation.exchanges.size() - 1, shown = std::min(before_last, shown_before_last);
  std::string text;
  for (std::size_t i = 0; i < shown; ++i) text += exchange_text(operation.exchanges[i]);
  if (before_last > shown)
    text +=
        fmt::format("[{}; see exchanges.jsonl]\n", counted(before_last - shown + operation.omitted, "more request"));
  return text + exchange_text(operation.exchanges.back());
}

OperationTranscript transcript_of(const OperationExchanges& operation, const Results& results) {
  std::string what = operation.f;
  bool is_impossible = false;
  for (const checker::Finding& finding : results.findings) {
    if (!finding.witness) continue;
    is_impossible = is_impossible || finding.witness->call.index == operation.events.front();
    for (const PairedOperation& paired : paired_operations(finding.witness->operations)) {
      if (paired.first().index != operation.events.front()) continue;
      what = call_text(paired) + (paired.completion != nullptr ? " → " + outcome_text(paired) : "");
    }
  }
  return {fmt::format("{}: {} (events {} to {})", process_text(operation.process), what, operation.events.front(),
                      operation.events.back()),
          is_impossible, exchanges_text(operation)};
}

}  // namespace

std::vector<OperationTranscript> transcripts_of(std::vector<OperationExchanges> operations, const Results& results,
                                                std::size_t count) {
  // Other failing keys would bury the witness that the report explains.
  for (const checker::Finding& other : results.other_keys) {
    if (!other.witness) continue;
    std::erase_if(operations, [&](const OperationExchanges& one) {
      return other.witness->call.index == one.events.front() ||
             std::ranges::count(other.witness->operations, one.events.front(), &checker::Event::index) > 0;
    });
  }
  operations.resize(std::min(operations.size(), count));
  std::ranges::sort(operations, {}, &OperationExchanges::events);
  std::vector<OperationTranscript> transcripts;
  for (const OperationExchanges& operation : operations) transcripts.push_back(transcript_of(operation, results));
  return transcripts;
}

std::string start_title(const NodeStart& start) {
  return fmt::format("{}, {} at {}{}", start.node, start.upgraded ? "started as the upgrade" : "started",
                     duration_text(start.time), start.version.empty() ? "" : ", version " + start.version);
}

std::string start_text(const NodeStart& start) {
  std::string text;
  for (const auto& [name, value] : start.environment) text += fmt::format("{}={}\n", name, value);
  return text + start.command;
}

}  // namespace ordeal::harness
