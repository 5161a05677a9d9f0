#include "harness/report/html/witness_list.h"

#include <fmt/format.h>

#include "harness/report/html/report_tables.h"
#include "harness/report/model/operations.h"
#include "harness/report/text/quantities.h"
#include "harness/report/text/witness_text.h"

namespace ordeal::harness {

using checker::Event;

std::string witness_list(const checker::History& events, const checker::Witness& witness) {
  const auto when = [&](const Event& event) {
    return has_times(events) ? moment_text(event.time) : fmt::format("event {}", event.index);
  };
  std::string items;
  for (const PairedOperation& operation : paired_operations(events)) {
    const bool impossible = is_impossible(operation, witness);
    const std::string node = operation.node().empty() ? "" : " at " + shown(operation.node(), 40);
    items += fmt::format("<li{}><strong>{} → {}{}</strong><br/>{}{}, from {}{}</li>\n",
                         impossible ? " class=\"bad\"" : "", shown(call_text(operation), 100),
                         shown(answer_text(operation, witness), 100), impossible ? " ✗ impossible" : "",
                         process_text(operation.first().process), node, when(operation.first()),
                         operation.completion == nullptr ? " onward" : " to " + when(*operation.completion));
  }
  return "<ol class=\"narrow operations\">\n" + items + "</ol>\n";
}

std::string witness_table(const checker::History& events, const checker::Witness& witness) {
  std::string rows;
  for (const PairedOperation& operation : paired_operations(events)) {
    const Event& first = operation.first();
    const std::string returned = operation.completion == nullptr ? "never" : moment_text(operation.completion->time);
    rows += fmt::format("<tr{}><td>{}</td><td>{}</td><td>{}</td><td>{}</td><td>{}</td><td>{}</td></tr>\n",
                        is_impossible(operation, witness) ? " class=\"bad\"" : "", process_text(first.process),
                        shown(operation.node(), 40), shown(call_text(operation), 100),
                        shown(answer_text(operation, witness), 100), moment_text(first.time), returned);
  }
  return "<details class=\"wide\"><summary>Show as a table</summary>\n<table><thead><tr><th>process</th><th>node</th>"
         "<th>operation</th><th>outcome</th><th>invoked</th><th>completed</th></tr></thead><tbody>\n" +
         rows + "</tbody></table></details>\n";
}

}  // namespace ordeal::harness
