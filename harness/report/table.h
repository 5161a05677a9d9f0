// A table that is built once and written as HTML or as aligned text. Pure; any thread.

#pragma once

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "harness/record/results/results.h"
#include "harness/report/html/markup.h"

namespace ordeal::harness {

// Each `style` is a class in style.css.
struct ReportTable {
  struct Column {
    std::string name;
    std::string style{};    // "number" aligns to the right, also in text
    std::size_t width = 0;  // the minimum in text
  };
  struct Cell {
    Cell(std::string value) : text(std::move(value)) {}
    Cell(const char* value) : text(value) {}
    Cell(Markup value) : markup(std::move(value)) {}
    std::string text;  // truncated if it is very long
    Markup markup;     // appears only in HTML
  };
  struct Row {
    std::vector<Cell> cells;  // one per column; in HTML, a single cell spans all columns
    std::string style;
  };

  std::string caption{};
  std::vector<Column> columns{};
  std::string style{};
  std::string rest_in{};  // if set, HTML shows only the first rows and the "sum", and refers to this file
  std::vector<Row> rows{};

  void add(std::vector<Cell> cells, const char* row_style = "");
  Markup html() const;                             // empty if there are no rows
  std::string text(std::size_t indent = 0) const;  // rows are indented below the header; no final newline
};

// The tables that both the terminal summary and report.html show.
ReportTable operation_table(const Results& results);
ReportTable fault_count_table(const Results& results);

}  // namespace ordeal::harness
