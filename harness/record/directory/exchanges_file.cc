#include "harness/record/directory/exchanges_file.h"

#include <re2/re2.h>

#include <algorithm>
#include <fstream>

#include "harness/record/directory/run_directory.h"
#include "harness/record/events/exchange_log.h"
#include "harness/record/redaction/printable.h"
#include "harness/record/redaction/secrets.h"
#include "harness/record/results/evidence_json.h"
#include "harness/record/results/results.h"

namespace ordeal::harness {
namespace {

constexpr const char* exchanges_file_name = "exchanges.jsonl";

// In the order of their importance, with repetitions.
std::vector<std::uint64_t> events_in_findings(const Results& results) {
  constexpr std::size_t max_events = 1000;
  static const re2::RE2 citation(R"(\bevents? (\d{1,18}))");
  std::vector<std::uint64_t> events;
  const auto add_cited = [&](re2::StringPiece text) {
    for (std::uint64_t event = 0; re2::RE2::FindAndConsume(&text, citation, &event);) events.push_back(event);
  };
  std::vector<checker::Finding> findings = worst_first(results.findings);
  std::erase_if(findings, [](const checker::Finding& one) { return one.verdict == checker::Verdict::valid; });
  findings.insert(findings.end(), results.other_keys.begin(), results.other_keys.end());
  for (const checker::Finding& finding : findings) {
    if (finding.witness) {
      events.push_back(finding.witness->call.index);
      add_cited(finding.witness->explanation);
      for (const checker::Event& event : finding.witness->operations) events.push_back(event.index);
    }
    add_cited(finding.summary);
  }
  for (const checker::Finding& finding : findings) std::ranges::for_each(finding.details, add_cited);
  events.resize(std::min(events.size(), max_events));
  return events;
}

}  // namespace

void save_exchanges(const std::filesystem::path& run, const Results& results, ExchangeLog& log) {
  constexpr std::size_t max_bytes = 4 << 20;
  const std::vector<std::uint64_t> events = events_in_findings(results);
  if (events.empty()) return;
  std::vector<OperationExchanges> operations = log.find({events.begin(), events.end()});
  std::ranges::sort(operations, {}, [&](const auto& one) { return std::ranges::find_first_of(events, one.events); });
  std::string lines;
  for (OperationExchanges& operation : operations) {
    if (lines.size() > max_bytes) break;
    for (Exchange& exchange : operation.exchanges) {
      exchange.request = printable_lines(without_credentials(exchange.request));
      exchange.trace = printable_lines(without_credentials(exchange.trace));
      exchange.response = printable_lines(without_credentials(exchange.response, TextSyntax::prose));
    }
    lines += to_json_line(operation);
  }
  if (!lines.empty()) write_file(run / exchanges_file_name, lines);
}

std::vector<OperationExchanges> load_exchanges(const std::filesystem::path& run) {
  std::vector<OperationExchanges> operations;
  std::ifstream file(run / exchanges_file_name);
  for (std::string line; std::getline(file, line);) {
    auto operation = try_from_json<OperationExchanges>(line);
    if (operation && !operation->events.empty()) operations.push_back(std::move(*operation));
  }
  return operations;
}

}  // namespace ordeal::harness
