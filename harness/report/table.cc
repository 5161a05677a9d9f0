#include "harness/report/table.h"

#include <algorithm>

#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {

void ReportTable::add(std::vector<Cell> cells, const char* row_style) {
  rows.push_back({std::move(cells), row_style});
}

Markup ReportTable::html() const {
  constexpr std::size_t most_rows = 300;  // nobody reads more, and the report of a long run must open quickly
  if (rows.empty()) return {};
  TemplateList header;
  for (const Column& column : columns) header.push_back({{"name", column.name}, {"style", column.style}});
  Markup body;
  std::size_t count = 0;
  for (const Row& row : rows) {
    if (!rest_in.empty() && row.style != "sum" && ++count > most_rows) continue;
    Markup cells;
    for (std::size_t at = 0; at < row.cells.size(); ++at) {
      cells +=
          render("page.html#cell", {{"content", row.cells[at].markup + elided(row.cells[at].text, 400)},
                                    {"style", columns.at(at).style},
                                    {"unit", style == "list" && columns[at].style == "number" ? columns[at].name : ""},
                                    {"span", row.cells.size() == 1 ? columns.size() : Markup()}});
    }
    body += render("page.html#row", {{"style", row.style}, {"cells", cells}}) + "\n";
  }
  return render("page.html#table", {{"style", style},
                                    {"caption", caption},
                                    {"columns", header},
                                    {"rows", body},
                                    {"rest_in", count > most_rows ? rest_in : ""},
                                    {"shown", most_rows},
                                    {"total", grouped(count)}});
}

std::string ReportTable::text(std::size_t indent) const {
  std::vector<std::string> lines(rows.size() + 1);
  for (std::size_t at = 0; at < columns.size(); ++at) {
    const std::string margin(at == 0 ? indent : 0, ' ');
    std::vector<std::string> cells{for_terminal(columns[at].name)};
    for (const Row& row : rows) cells.push_back(margin + elided(for_terminal(row.cells.at(at).text), 40));
    const std::size_t width = std::max(columns[at].width, columns_of(std::ranges::max(cells, {}, columns_of)));
    const auto aligned = columns[at].style == "number" ? right_aligned : left_aligned;
    for (std::size_t line = 0; line < lines.size(); ++line) lines[line] += aligned(cells[line], width) + "  ";
  }
  std::string result;
  for (const std::string& line : lines) result += "\n" + line.substr(0, line.find_last_not_of(' ') + 1);
  return result.substr(1);
}

ReportTable operation_table(const Results& results) {
  ReportTable table{.caption = "Operations by outcome", .rest_in = "results.json"};
  table.columns = {{"operations", "", 18},
                   {"total", "number", 12},
                   {"ok", "number", 12},
                   {"fail", "number", 10},
                   {"info", "number", 10}};
  const auto add = [&](const std::string& name, const OutcomeCounts& counts, const char* style) {
    table.add({name, grouped(counts.total()), grouped(counts.ok), grouped(counts.fail), grouped(counts.info)}, style);
  };
  for (const auto& [f, counts] : results.operations) add(f, counts, "");
  if (results.operations.size() != 1) add("all", all_operations(results), "sum");
  return table;
}

ReportTable fault_count_table(const Results& results) {
  ReportTable table{.caption = "Faults by kind", .rest_in = "results.json"};
  table.columns = {{"faults", "", 32}, {"injected", "number", 12}, {"with effect", "number", 12}, {"", "number", 16}};
  for (const auto& [fault, counts] : results.faults) {
    const auto [injected, with_effect] = counts;
    const std::string note = with_effect < injected ? grouped(injected - with_effect) + " had no effect" : "";
    table.add({fault, grouped(injected), grouped(with_effect), note}, with_effect == 0 ? "weak" : "");
  }
  return table;
}

}  // namespace ordeal::harness
