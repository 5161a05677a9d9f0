#include "harness/report/html/evidence_html.h"

#include <algorithm>

#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

bool lacks_witness_operation(const std::vector<OperationExchanges>& operations, const Results& results) {
  const auto is_missing = [&](const checker::Event& event) {
    return event.type == checker::EventType::invoke &&
           std::ranges::none_of(operations, [&](const auto& one) { return one.events.front() == event.index; });
  };
  return std::ranges::any_of(results.findings, [&](const checker::Finding& finding) {
    return finding.witness && std::ranges::any_of(finding.witness->operations, is_missing);
  });
}

}  // namespace

Markup exchanges_section(const std::vector<OperationExchanges>& operations, const Results& results) {
  constexpr std::size_t max_operations = 30, max_open = 6, max_characters = 150'000;
  const std::vector<OperationTranscript> transcripts = transcripts_of(operations, results, max_operations);
  if (transcripts.empty()) return {};
  TemplateList list;
  for (const auto& [title, is_impossible, text] : transcripts) {
    list.push_back({{"title", title},
                    {"impossible", is_impossible},
                    {"open", is_impossible || transcripts.size() <= max_open},
                    {"text", elided(text, max_characters / transcripts.size())}});
  }
  return render("evidence.html#exchanges", {{"operations", list},
                                            {"stored", counted(operations.size(), "operation")},
                                            {"incomplete", lacks_witness_operation(operations, results)}});
}

Markup configuration_section(const std::vector<NodeStart>& starts) {
  constexpr std::size_t max_bytes = 150'000;
  if (starts.empty()) return {};
  Markup shown;
  std::size_t left = starts.size();
  for (const NodeStart& start : starts) {
    if (shown.str().size() > max_bytes) break;
    TemplateList files;
    for (const auto& [path, text] : start.files) files.push_back({{"path", path}, {"text", text}});
    shown += render("evidence.html#start",
                    {{"title", start_title(start)}, {"command", start_text(start)}, {"files", files}});
    --left;
  }
  return render("evidence.html#configuration",
                {{"starts", shown}, {"rest", left > 0 ? counted(left, "more start") : ""}});
}

}  // namespace ordeal::harness
